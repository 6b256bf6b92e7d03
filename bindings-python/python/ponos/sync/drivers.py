"""Runs a `Statement` on a connection that blocks."""

from __future__ import annotations

from typing import Any

from ..drivers import checked, runner_of
from ..records import Statement


def submit(connection: Any, statement: Statement) -> str:
    """Runs a statement in the transaction of a connection, and returns the id of its task. Nothing happens until that commits.

    Args:
        connection: A connection or cursor of psycopg or psycopg2, a `Session` or `Connection` of SQLAlchemy, or a connection of Django.
        statement: What `Pool.enqueue_statement`, `Stream.publish_statement` or `Task.signal_statement` has returned.

    Errors: `TypeError` for any other connection; those of the driver.
    Cost: one round trip on that connection.
    """
    runner = runner_of(connection)
    if runner.is_async:
        raise TypeError("this connection is async: use await ponos.submit")
    runner.run(checked(statement))
    return statement.task_id
