"""Saved data of Postgres: dumps of its schema. As a program, it writes one to the file that it is given."""

import atexit
import itertools
import subprocess
import sys
from contextlib import ExitStack
from functools import cache
from pathlib import Path

import fixture

sys.path.append(str(Path(__file__).parents[1] / "postgres"))

from postgres_server import Postgres, programs

NUMBERS = itertools.count()


@cache
def server() -> Postgres:
    """One for all tests, because its start takes long."""
    endings = ExitStack()
    started = endings.enter_context(Postgres("fsync=off", "autovacuum=off"))
    atexit.register(endings.close)
    return started


def empty_schema() -> str:
    return f"{server().url}?schema=moved_{next(NUMBERS)}"


def dumps() -> list[str]:
    """The saved dumps of each format and each release, by their paths in this folder."""
    found = sorted(str(file.relative_to(fixture.HERE)) for file in fixture.HERE.rglob("*.dump"))
    assert found, f"{fixture.HERE} has no saved dump"
    return found


def empty_database() -> str:
    name = f"saved_{next(NUMBERS)}"
    server().sql(f"CREATE DATABASE {name}")
    return server().url.removesuffix("postgres") + name


def restore(dump: Path, url: str) -> None:
    subprocess.run([programs() / "pg_restore", "--single-transaction", "--dbname", url, dump], check=True)


def save(dump: Path) -> None:
    """A dump opens in later releases of Postgres, and not in earlier ones. So this needs the oldest that the tests use."""
    url = empty_database()
    fixture.fill(url, sys.executable)
    options = ["--format=custom", "--schema=ponos", "--file", dump]
    subprocess.run([programs() / "pg_dump", *options, url], check=True)


if __name__ == "__main__":
    save(Path(sys.argv[1]))
