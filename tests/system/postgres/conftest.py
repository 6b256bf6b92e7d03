"""One server for all tests that do it no harm, a schema for each, and servers and processes that end with their test."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import ponos.sync
import pytest

pytest.register_assert_rewrite("database", "ponos_testing.ledger", "ponos_testing.processes")

from database import Database
from ponos_testing.postgres import Postgres
from ponos_testing.processes import Process, starter


@pytest.fixture(scope="session")
def shared_server() -> Iterator[Postgres]:
    # Tests count what their own statements have read, and vacuum when they want to.
    with Postgres("autovacuum=off", "fsync=off", "max_prepared_transactions=2") as server:
        yield server


@pytest.fixture
def endings() -> Iterator[ExitStack]:
    with ExitStack() as endings:
        yield endings


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """An empty home folder, and none of libpq's variables."""
    for name in [name for name in os.environ if name.startswith("PG")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("PGSYSCONFDIR", str(tmp_path))
    return tmp_path


@pytest.fixture
def db(shared_server: Postgres, endings: ExitStack) -> Database:
    return endings.enter_context(closing(Database(shared_server)))


@pytest.fixture
def own_db(endings: ExitStack) -> Callable[..., Database]:
    """Makes a schema on a server of its own. A standby has the schema of its primary."""

    def own_db(*settings: str, primary: Database | None = None) -> Database:
        server = endings.enter_context(Postgres("fsync=off", *settings, primary=primary and primary.server))
        return endings.enter_context(closing(Database(server, primary and primary.schema)))

    return own_db


@pytest.fixture
def client(db: Database) -> Iterator[ponos.sync.Client]:
    with ponos.sync.open(db.url()) as client:
        yield client


@pytest.fixture
def start(tmp_path: Path, endings: ExitStack) -> Iterator[Callable[..., Process]]:
    with starter(tmp_path) as start:
        yield start
