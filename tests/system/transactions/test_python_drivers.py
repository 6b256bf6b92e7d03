"""The story on each driver of Python."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, closing, contextmanager, suppress
from dataclasses import dataclass
from datetime import date
from typing import Any

import asyncpg
import ponos.sync
import psycopg
import psycopg2
import pytest
import story
from opentelemetry import context, propagate
from ponos import otel
from ponos_testing.waiting import HANG_SECONDS
from shop import Shop
from sqlalchemy import NullPool, create_engine, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session

pytestmark = pytest.mark.tier("ci")

DAY = date.fromisoformat(story.DAY)


@dataclass
class Order:
    item: str


@dataclass
class Invoice:
    item: str
    day: date
    rows: int
    trace: str


@dataclass
class Driver:
    """The connection for Ponos, and the driver's own ways to run SQL and to begin a transaction and a savepoint."""

    connection: Any
    execute: Callable[[str], Any]
    transaction: Callable[[], Any]
    savepoint: Callable[[], Any]


class Undo(Exception):
    pass


def sql_of(item: str) -> list[str]:
    plain = f"SELECT ponos.enqueue('shop', 'receipt', jsonb_build_object('item', '{item}'))"
    return [f"INSERT INTO orders (item) VALUES ('{item}')", plain]


@pytest.fixture
def app(shop: Shop) -> Iterator[ponos.App[Any]]:
    token = context.attach(propagate.extract({"traceparent": story.TRACEPARENT}))
    yield otel.instrument(shop.app())
    context.detach(token)


@pytest.fixture
def invoice(app: ponos.App[Any]) -> Any:
    @app.task(priority=7)
    def invoice(item: str, day: date) -> Invoice:
        raise NotImplementedError("the story has the handler")

    return invoice


@contextmanager
def psycopg_connection(url: str) -> Iterator[Driver]:
    with psycopg.connect(url) as connection:
        yield Driver(connection, connection.execute, connection.transaction, connection.transaction)


@contextmanager
def psycopg2_cursor(url: str) -> Iterator[Driver]:
    @contextmanager
    def savepoint() -> Iterator[None]:
        cursor.execute("SAVEPOINT part")
        try:
            yield
        except Undo:
            cursor.execute("ROLLBACK TO part")

    with closing(psycopg2.connect(url)) as connection, connection.cursor() as cursor:
        yield Driver(cursor, cursor.execute, lambda: connection, savepoint)


@contextmanager
def sqlalchemy_session(url: str) -> Iterator[Driver]:
    with Session(create_engine(url.replace(":", "+psycopg2:", 1), poolclass=NullPool)) as session:
        yield Driver(session, lambda sql: session.execute(text(sql)), session.begin, session.begin_nested)


@contextmanager
def django_connection(url: str) -> Iterator[Driver]:
    from django.db import connection, transaction

    with connection.cursor() as cursor:
        yield Driver(connection, cursor.execute, transaction.atomic, transaction.atomic)


@pytest.mark.parametrize(
    "connect", [psycopg_connection, psycopg2_cursor, sqlalchemy_session, django_connection]
)
def test_a_driver_that_blocks(shop: Shop, invoice: Any, connect: Any, request: pytest.FixtureRequest) -> None:
    if connect is django_connection:
        request.getfixturevalue("django_db")

    def place(item: str) -> Any:
        for sql in sql_of(item):
            driver.execute(sql)
        with otel.send(shop.stream) as headers:
            event = shop.stream.publish_statement("placed", {"item": item}, headers=headers)
            ponos.sync.submit(driver.connection, event)
        ponos.sync.submit(driver.connection, shop.pool.task("t.cart").signal_statement(item, Order(item)))
        return invoice.enqueue_in(driver.connection, item, day=DAY)

    def produce(pause: Callable[[], None]) -> None:
        with driver.transaction():
            task = place("committed")
        assert task.result(timeout=HANG_SECONDS).day == DAY
        with suppress(Undo), driver.transaction():
            place("rolled back")
            raise Undo
        with driver.transaction():
            place("before")
            with suppress(Undo), driver.savepoint():
                place("undone")
                raise Undo
            with driver.savepoint():
                place("released")
        with driver.transaction():
            place("slow")
            pause()

    with connect(shop.url) as driver:
        story.check(shop, produce)


@asynccontextmanager
async def async_psycopg_connection(url: str) -> AsyncIterator[Driver]:
    async with await psycopg.AsyncConnection.connect(url) as connection:
        yield Driver(connection, connection.execute, connection.transaction, connection.transaction)


@asynccontextmanager
async def asyncpg_pooled_connection(url: str) -> AsyncIterator[Driver]:
    async with asyncpg.create_pool(url, min_size=1) as pool, pool.acquire() as connection:
        yield Driver(connection, connection.execute, connection.transaction, connection.transaction)


@asynccontextmanager
async def async_sqlalchemy_session(url: str) -> AsyncIterator[Driver]:
    async with AsyncSession(
        create_async_engine(url.replace(":", "+asyncpg:", 1), poolclass=NullPool)
    ) as session:
        yield Driver(session, lambda sql: session.execute(text(sql)), session.begin, session.begin_nested)


@pytest.mark.parametrize(
    "connect", [async_psycopg_connection, asyncpg_pooled_connection, async_sqlalchemy_session]
)
def test_an_async_driver(shop: Shop, app: ponos.App[Any], invoice: Any, connect: Any) -> None:
    async def place(driver: Driver, item: str) -> Any:
        opened = await app.open()
        stream = await opened.client.stream("orders", codec=ponos.json)
        for sql in sql_of(item):
            await driver.execute(sql)
        with otel.send(stream) as headers:
            event = stream.publish_statement("placed", {"item": item}, headers=headers)
            await ponos.submit(driver.connection, event)
        await ponos.submit(driver.connection, opened.pool.task("t.cart").signal_statement(item, Order(item)))
        return await invoice.enqueue_in(driver.connection, item, day=DAY)

    async def produce(pause: Callable[[], None]) -> None:
        async with connect(shop.url) as driver:
            async with driver.transaction():
                task = await place(driver, "committed")
            assert (await task.result(timeout=HANG_SECONDS)).day == DAY
            with suppress(Undo):
                async with driver.transaction():
                    await place(driver, "rolled back")
                    raise Undo
            async with driver.transaction():
                await place(driver, "before")
                with suppress(Undo):
                    async with driver.savepoint():
                        await place(driver, "undone")
                        raise Undo
                async with driver.savepoint():
                    await place(driver, "released")
            async with driver.transaction():
                await place(driver, "slow")
                await asyncio.to_thread(pause)

    story.check(shop, lambda pause: asyncio.run(produce(pause)))
