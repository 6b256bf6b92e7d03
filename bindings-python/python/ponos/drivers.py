"""Runs a `Statement` on a connection of the program. A driver is known by the modules of its classes, so none is a dependency."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from typing import Any

from .records import Statement


@dataclass(frozen=True)
class Runner:
    """Runs statements on one connection."""

    run: Callable[[Statement], Any]
    is_async: bool


def runner_of(connection: Any) -> Runner:
    """Raises `TypeError` if it is no connection of a known driver."""
    # Not `type`: the proxies of tracing libraries give the class of what they wrap.
    classes = connection.__class__.__mro__
    packages = {each.__module__.partition(".")[0] for each in classes}
    is_async = any(each.__name__.lower().startswith("async") for each in classes)
    if "sqlalchemy" in packages and hasattr(connection, "begin") and hasattr(connection, "execute"):
        return Runner(partial(_on_sqlalchemy, connection), is_async)
    if "asyncpg" in packages and hasattr(connection, "execute"):
        return Runner(lambda statement: connection.execute(statement.sql, statement.parameter), True)
    if "django" in packages and getattr(connection, "vendor", None) == "postgresql":
        return Runner(partial(_on_new_cursor, connection), False)
    if packages & {"psycopg", "psycopg2"}:
        # The program may be reading from its cursor, and a named one would only declare the statement.
        owner = connection.connection if hasattr(connection, "fetchone") else connection
        if hasattr(owner, "cursor"):
            return Runner(partial(_on_new_async_cursor if is_async else _on_new_cursor, owner), is_async)
    raise TypeError(
        "the connection must be one to Postgres of psycopg, psycopg2, asyncpg or Django, or a Session or Connection of "
        f"SQLAlchemy, not {classes[0].__module__}.{classes[0].__qualname__}"
    )


def _on_sqlalchemy(connection: Any, statement: Statement) -> Any:
    text = import_module("sqlalchemy").text(statement.sql.replace("$1", ":request"))
    return connection.execute(text, {"request": statement.parameter})


def _on_new_cursor(connection: Any, statement: Statement) -> None:
    with connection.cursor() as cursor:
        cursor.execute(_sql_for(cursor, statement), [statement.parameter])


async def _on_new_async_cursor(connection: Any, statement: Statement) -> None:
    async with connection.cursor() as cursor:
        await cursor.execute(_sql_for(cursor, statement), [statement.parameter])


def _sql_for(cursor: Any, statement: Statement) -> str:
    """The raw cursors of psycopg take the placeholders of Postgres."""
    is_raw = any(each.__name__.endswith("RawCursor") for each in cursor.__class__.__mro__)
    return statement.sql if is_raw else statement.sql.replace("$1", "%s")


def checked(statement: object) -> Statement:
    """Raises `TypeError` if it is no statement."""
    if not isinstance(statement, Statement):
        raise TypeError(f"the statement must be a ponos.Statement, not {type(statement).__name__}")
    return statement


async def submit(connection: Any, statement: Statement) -> str:
    """Runs a statement in the transaction of a connection, and returns the id of its task. Nothing happens until that commits.

    Args:
        connection: A connection of asyncpg, an async connection or cursor of psycopg, or an `AsyncSession` or `AsyncConnection` of SQLAlchemy.
        statement: What `Pool.enqueue_statement`, `Stream.publish_statement` or `Task.signal_statement` has returned.

    Errors: `TypeError` for any other connection; those of the driver.
    Cost: one round trip on that connection.
    """
    runner = runner_of(connection)
    if not runner.is_async:
        raise TypeError("this connection is not async: use ponos.sync.submit")
    await runner.run(checked(statement))
    return statement.task_id
