"""Saved data of Postgres: dumps of its schema."""

import atexit
import itertools
import subprocess
import sys
from contextlib import ExitStack
from functools import cache
from pathlib import Path

import fixture
from ponos_testing.postgres import Postgres
from ponos_testing.programs import postgres_bin

NUMBERS = itertools.count()
REQUEST = """
    SELECT ponos.enqueue('durable', 'from_sql', jsonb_build_object('order', 7), scope => 'shop', task_id => 'from_sql')
"""


@cache
def server() -> Postgres:
    """One for all tests, because its start takes long."""
    endings = ExitStack()
    started = endings.enter_context(Postgres("fsync=off", "autovacuum=off"))
    atexit.register(endings.close)
    return started


def empty_schema() -> str:
    return f"{server().url}?schema=moved_{next(NUMBERS)}"


def empty_database() -> str:
    name = f"saved_{next(NUMBERS)}"
    server().sql(f"CREATE DATABASE {name}")
    return server().url.removesuffix("postgres") + name


def restore(dump: Path, url: str) -> None:
    subprocess.run([postgres_bin() / "pg_restore", "--single-transaction", "--dbname", url, dump], check=True)


def save(dump: Path) -> None:
    """A dump opens in later releases of Postgres, and not in earlier ones. So this needs the oldest that the tests use."""
    url = empty_database()
    fixture.fill(url, sys.executable)
    # No client runs, so the dump has this task as a request.
    server().sql(REQUEST, url)
    options = ["--format=custom", "--schema=ponos", "--file", dump]
    subprocess.run([postgres_bin() / "pg_dump", *options, url], check=True)
