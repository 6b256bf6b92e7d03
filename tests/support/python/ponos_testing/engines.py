"""The four engines, each with a count of what it stores."""

import sqlite3
import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest

from ponos_testing.postgres import Postgres
from ponos_testing.programs import find_program
from ponos_testing.redis import running_redis

#: The tables of objects, of garbage, of policies and of alarms. The others have counters and the sessions of clients.
COUNT_ROWS = "SELECT count(*) FROM {} WHERE tbl IN (1, 3, 6, 7) OR tbl >= 16"


@dataclass
class Engine:
    url: str
    #: Returns the number of rows or keys. An engine in memory cannot be looked into.
    count_stored: Callable[[], int] | None = None


def count_in_file(path: Path) -> int:
    with closing(sqlite3.connect(path)) as file:
        return int(file.execute(COUNT_ROWS.format("rows")).fetchone()[0])


@pytest.fixture(params=["memory", "sqlite", "postgres", "redis"])
def engine(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Engine]:
    if request.param == "memory":
        yield Engine(f"memory://{tmp_path.name}?timeout=60s")
    elif request.param == "sqlite":
        path = tmp_path / "ponos.db"
        yield Engine(f"sqlite://{path}?timeout=60s&sync=normal", lambda: count_in_file(path))
    elif request.param == "postgres":
        with Postgres() as server:
            yield Engine(
                f"{server.url}?timeout=60s&connect_timeout=60s",
                lambda: int(server.sql(COUNT_ROWS.format("ponos.rows"))),
            )
    else:
        with running_redis() as server:
            command = [find_program("redis-cli"), "-u", server.url, "DBSIZE"]
            yield Engine(server.patient_url, lambda: int(subprocess.check_output(command)))
