"""The check of released SQL notices what is gone or narrower on a real server, and allows what is added."""

from collections.abc import Iterator
from contextlib import nullcontext

import installed
import pytest
from listing import ROOT, lines_of
from ponos_testing.postgres import Postgres
from sql_api import Sql

pytestmark = pytest.mark.tier("ci")

RELEASED = (ROOT / "tests/records/api/0.3.0/sql.txt").read_text()
ONCE_ARGUMENTS = "task_id text, name text DEFAULT '', keep interval DEFAULT '30 days'"
COUNTS_COLUMNS = "scope, pool, kind, state, tasks"


class Trial:
    """A server on which each query sees a change that is then rolled back."""

    def __init__(self, server: Postgres, change: str) -> None:
        self.server = server
        self.change = change

    def sql(self, query: str) -> str:
        # The end of the session rolls back. psql 14 would print nothing if ROLLBACK came last.
        return self.server.sql(f"BEGIN; {self.change}; {query}")


@pytest.fixture(scope="module")
def server() -> Iterator[Postgres]:
    with installed.postgres() as started:
        yield started


def broken_by(change: str, server: Postgres) -> list[str]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(installed, "postgres", lambda: nullcontext(Trial(server, change)))
        return list(Sql(ROOT).broken(RELEASED))


def function(name: str, arguments: str, result: str = "boolean") -> str:
    return f"CREATE FUNCTION ponos.{name}({arguments}) RETURNS {result} RETURN NULL::{result}"


def once(arguments: str, result: str = "boolean") -> str:
    return f"DROP FUNCTION ponos.once; {function('once', arguments, result)}"


def counts(columns: str) -> str:
    return f"ALTER VIEW ponos.counts RENAME TO former; CREATE VIEW ponos.counts AS SELECT {columns} FROM ponos.former"


@pytest.mark.parametrize(
    ("change", "fact"),
    [
        ("DROP FUNCTION ponos.once", "function once returns boolean"),
        (once(ONCE_ARGUMENTS, "text"), "function once returns boolean"),
        (once(ONCE_ARGUMENTS.replace("task_id", "id")), "function once argument 01 task_id text"),
        (once(ONCE_ARGUMENTS.replace("id text", "id uuid")), "function once argument 01 task_id text"),
        (once(ONCE_ARGUMENTS.replace(" DEFAULT ''", "")), "function once takes 01 arguments"),
        (
            once(ONCE_ARGUMENTS.replace("30", "7")),
            "function once argument 03 keep defaults to '30 days'::interval",
        ),
        (once("task_id text, name text DEFAULT ''"), "function once argument 03 keep interval"),
        (
            once("task_id text, keep interval DEFAULT '30 days', name text DEFAULT ''"),
            "function once argument 02 name text",
        ),
        (function("once", "task_id text"), "function once has no overload"),
        (
            f"DROP FUNCTION ponos.retry_refused; {function('retry_refused', 'id bigint, reason text')}",
            "function retry_refused takes 01 arguments",
        ),
        ("DROP VIEW ponos.counts", "view counts column 01 scope text"),
        (counts("scope, pool, kind, state"), "view counts column 05 tasks bigint"),
        (counts("scope, pool, kind, state, tasks::integer"), "view counts column 05 tasks bigint"),
        (counts("pool, scope, kind, state, tasks"), "view counts column 01 scope text"),
    ],
)
def test_a_removal_or_narrowing_is_reported(server: Postgres, change: str, fact: str) -> None:
    assert fact in broken_by(change, server)


@pytest.mark.parametrize(
    "change",
    [
        function("added", ""),
        once(f"{ONCE_ARGUMENTS}, added text DEFAULT NULL"),
        once(ONCE_ARGUMENTS.replace("task_id text", "task_id text DEFAULT NULL")),
        counts(f"{COUNTS_COLUMNS}, 0 AS added"),
        "ALTER FUNCTION ponos.text_of RENAME TO internal",
    ],
)
def test_an_addition_or_an_internal_change_is_allowed(server: Postgres, change: str) -> None:
    assert broken_by(change, server) == []


def test_the_next_release_lists_all_that_is_released() -> None:
    """A new listing takes its names from the reference, whose form may change."""
    assert set(lines_of(RELEASED)) <= set(lines_of(Sql(ROOT).listing()))
