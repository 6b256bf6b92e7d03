"""A database with tables of its own, and the pool and the stream that Ponos has in it."""

import itertools
from contextlib import ExitStack
from typing import Any

import ponos.sync
import psycopg
from ponos_testing.postgres import Postgres
from ponos_testing.waiting import HANG_SECONDS, until

_numbers = itertools.count()


class Shop:
    def __init__(self, server: Postgres) -> None:
        self.server = server
        self.name = f"shop_{next(_numbers)}"
        self.url = f"postgresql://ponos@127.0.0.1:{server.port}/{self.name}"
        with psycopg.connect(server.url, autocommit=True) as connection:
            connection.execute(f"CREATE DATABASE {self.name}")
        self.endings = ExitStack()
        self._connection = self.connect()
        self.sql("CREATE TABLE orders (id serial PRIMARY KEY, item text)")
        self.sql("CREATE TABLE payments (order_id integer)")
        self.client = self.endings.enter_context(ponos.sync.open(f"{self.url}?timeout={HANG_SECONDS}s"))
        self.pool = self.client.pool("shop", codec=ponos.json)
        self.stream = self.client.stream("orders", codec=ponos.json)

    def close(self) -> None:
        self.endings.close()
        with psycopg.connect(self.server.url, autocommit=True) as connection:
            connection.execute(f"DROP DATABASE {self.name} WITH (FORCE)")

    def connect(self) -> psycopg.Connection[Any]:
        """A connection with autocommit. Waiting for a lock fails, so that a test does not hang."""
        connection = psycopg.connect(self.url, autocommit=True, options=f"-c lock_timeout={HANG_SECONDS}s")
        self.endings.callback(connection.close)
        return connection

    def sql(self, text: str, *values: object) -> list[Any]:
        """The first column of what is committed."""
        cursor = self._connection.execute(text, values or None)
        return [row[0] for row in cursor] if cursor.description else []

    def app(self, **options: Any) -> ponos.App[Any]:
        app = ponos.App(f"{self.url}?timeout={HANG_SECONDS}s", "shop", **options)
        self.endings.callback(app.close_sync)
        return app

    def work(self, **handlers: Any) -> None:
        self.endings.enter_context(self.pool.work(handlers))

    def wait_until_applied(self) -> None:
        until(lambda: not self.sql("SELECT id FROM ponos.requests WHERE refused IS NULL"))

    def events(self) -> list[Any]:
        """All that the stream has now."""
        topic = f"end{next(_numbers)}"
        self.stream.publish(topic, None)
        with self.stream.reader(from_="first") as reader:
            events = itertools.takewhile(lambda event: event.topic != topic, reader)
            return [event for event in events if not event.topic.startswith("end")]
