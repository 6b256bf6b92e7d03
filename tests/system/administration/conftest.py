"""Servers and processes that end with their test."""

from contextlib import ExitStack

import pytest

pytest.register_assert_rewrite("deployment", "on_postgres", "on_sqlite", "postgres_events", "sqlite_events")

from ponos_testing.processes import starter


@pytest.fixture
def endings():
    with ExitStack() as endings:
        yield endings


@pytest.fixture
def start(tmp_path, endings):
    with starter(tmp_path) as start:
        yield start
