"""The connections that Python accepts, and the code that runs around a statement."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator, Iterator
from contextlib import closing
from typing import Any

import ponos.sync
import psycopg
import psycopg2
import pytest
from shop import Shop
from sqlalchemy import NullPool, create_engine
from sqlalchemy.ext.asyncio import create_async_engine
from sqlalchemy.orm import scoped_session, sessionmaker

pytestmark = pytest.mark.tier("ci")


def add(x: int, y: int) -> int:
    return x + y


def ids(shop: Shop) -> list[str]:
    shop.wait_until_applied()
    return sorted(shop.sql("SELECT id FROM ponos.tasks"))


def test_each_other_form_of_a_connection_commits_and_rolls_back(shop: Shop) -> None:
    task = shop.app().task(add)
    engine = create_engine(shop.url.replace(":", "+psycopg:", 1), poolclass=NullPool)
    kept = []

    async def on_async_forms() -> None:
        awaited = create_async_engine(shop.url.replace(":", "+psycopg:", 1), poolclass=NullPool)
        async with awaited.connect() as alchemy, await psycopg.AsyncConnection.connect(shop.url) as plain:
            for owner, given in [(alchemy, alchemy), (plain, plain.cursor())]:
                await task.enqueue_in(given, 1, 2)
                await owner.rollback()
                kept.append((await task.enqueue_in(given, 1, 2)).id)
                await owner.commit()

    with (
        psycopg.connect(shop.url) as plain,
        psycopg.connect(shop.url, cursor_factory=psycopg.RawCursor) as raw,
        closing(psycopg2.connect(shop.url)) as old,
        engine.connect() as alchemy,
        closing(scoped_session(sessionmaker(engine))) as scoped,
        plain.cursor("named") as named,
    ):
        for owner, given in [(plain, named), (raw, raw), (old, old), (alchemy, alchemy), (scoped, scoped)]:
            task.enqueue_in(given, 1, 2)
            owner.rollback()
            kept.append(task.enqueue_in(given, 1, 2).id)
            owner.commit()
    asyncio.run(on_async_forms())
    assert ids(shop) == sorted(kept)


def test_a_cursor_keeps_its_rows(shop: Shop) -> None:
    cursor = shop.connect().execute("SELECT generate_series(1, 3)")
    added = [ponos.sync.submit(cursor, shop.pool.enqueue_statement("add", number)) for [number] in cursor]
    assert len(added) == 3
    assert ids(shop) == sorted(added)


def test_a_wrong_argument_is_refused_and_adds_nothing(shop: Shop, django_db: None) -> None:
    from django.db import connections

    task = shop.app().task(add)
    statement = shop.pool.enqueue_statement("add", None)
    connection = shop.connect()
    engine = create_engine(shop.url.replace(":", "+psycopg:", 1))
    with closing(sqlite3.connect(":memory:")) as file:
        for wrong in (
            None,
            4,
            shop.url,
            shop.client,
            engine,
            sessionmaker(engine),
            file,
            connections["file"],
        ):
            with pytest.raises(TypeError, match="the connection must be one to Postgres of psycopg"):
                task.enqueue_in(wrong, 1, 2)
    with pytest.raises(TypeError, match=r"must be a ponos.Statement, not str"):
        ponos.sync.submit(connection, statement.sql)
    with pytest.raises(TypeError, match=r"use ponos.sync.submit"):
        asyncio.run(ponos.submit(connection, statement))
    with pytest.raises(TypeError, match="missing a required argument"):
        task.enqueue_in(connection, 1)
    with pytest.raises(ponos.InvalidError, match="postgres://"):
        ponos.App("memory://", "shop").task(add).enqueue_in(connection, 1, 2)

    async def on_async_connection() -> None:
        async with await psycopg.AsyncConnection.connect(shop.url) as awaited:
            with pytest.raises(TypeError, match=r"use await ponos.submit"):
                ponos.sync.submit(awaited, statement)
            with pytest.warns(RuntimeWarning, match="enqueue_in' was never awaited"):
                task.enqueue_in(awaited, 1, 2)

    asyncio.run(on_async_connection())
    assert ids(shop) == []


def test_a_connection_that_blocks_is_used_at_once_on_an_event_loop(shop: Shop) -> None:
    task = shop.app().task(add)

    async def view() -> str:
        return task.enqueue_in(shop.connect(), 1, 2).id

    assert [asyncio.run(view())] == ids(shop)


def test_middleware_changes_and_refuses_a_task_in_a_transaction(shop: Shop) -> None:
    app = shop.app()
    task = app.task(priority=3)(add)
    connection = shop.connect()

    @app.middleware.around_enqueue
    def for_tenant(call: ponos.Enqueue) -> Iterator[None]:
        assert call.method == "enqueue"
        if call.payloads[0]["x"] < 0:
            raise PermissionError
        call.options["tenant"] = "ann"
        yield

    task.options(task_id="typed", version=2).enqueue_in(connection, 1, 2)
    ponos.sync.submit(connection, app.open_sync().pool.enqueue_statement("add", {"x": 1}, task_id="sync"))
    awaited = asyncio.run(app.open()).pool
    ponos.sync.submit(connection, awaited.enqueue_statement("add", {"x": 1}, task_id="async"))
    with pytest.raises(PermissionError):
        task.enqueue_in(connection, -1, 2)
    assert ids(shop) == ["t:ann.async", "t:ann.sync", "t:ann.typed"]
    assert shop.sql("SELECT priority FROM ponos.tasks") == [3, 3, 3]
    assert shop.pool.task("t:ann.typed").info().version == 2


def test_async_middleware_runs_around_the_insert_and_is_never_skipped(shop: Shop) -> None:
    app = shop.app()
    task = app.task(add)
    failures = []

    @app.middleware.around_enqueue
    async def note(call: ponos.Enqueue) -> AsyncIterator[None]:
        try:
            yield
        except psycopg.Error as error:
            failures.append(error)
            raise

    async def enqueue() -> None:
        async with await psycopg.AsyncConnection.connect(shop.url) as connection:
            await connection.set_read_only(True)
            with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
                await task.enqueue_in(connection, 1, 2)
        pool: Any = (await app.open()).pool
        with pytest.raises(TypeError, match="the middleware note cannot run around what is not awaited"):
            pool.enqueue_statement("add", None)

    asyncio.run(enqueue())
    assert len(failures) == 1
