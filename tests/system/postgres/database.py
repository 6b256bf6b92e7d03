"""A schema of Ponos as a test sees it: its URL, SQL in it, and what the server has counted for it."""

import hashlib
import hmac
import itertools
import os
import signal
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import quote, urlencode

import ponos.sync
import psycopg
from ponos_testing.postgres import Postgres, Service
from ponos_testing.waiting import until

NUMBERS = itertools.count()


def verifier(password: str) -> str:
    """The stored form of a password, by RFC 5803. It has one round: thousands are slow in a build without optimisation."""
    salt = b"salt"
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, 1)
    stored_key = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
    server_key = hmac.digest(salted, b"Server Key", "sha256")
    return "SCRAM-SHA-256$1:{}${}:{}".format(
        *(b64encode(part).decode() for part in (salt, stored_key, server_key))
    )


class Database:
    """In its SQL, `ponos.` stands for its own schema. Its clients have the schema's name as that of their application."""

    def __init__(self, server: Postgres, schema: str | None = None) -> None:
        self.server = server
        self.schema = schema or f"test_{next(NUMBERS)}_"
        self.connection: psycopg.Connection | None = None

    def close(self) -> None:
        if self.connection:
            self.connection.close()
            self.connection = None

    def url(self, *hosts: Service, login: str = "ponos", **parameters: object) -> str:
        places = ",".join(f"127.0.0.1:{host.port}" for host in hosts or [self.server])
        parameters = {"schema": self.schema, "application_name": self.schema, "timeout": "60s"} | parameters
        given = {name: value for name, value in parameters.items() if value is not None}
        return f"postgres://{login}@{places}/postgres?{urlencode(given, quote_via=quote)}"

    def connect(self, login: str = "ponos") -> psycopg.Connection:
        return psycopg.connect(f"postgres://{login}@127.0.0.1:{self.server.port}/postgres", autocommit=True)

    def rows(self, text: str, *values: object, on: psycopg.Connection | None = None) -> list[tuple]:
        if not on and not self.connection:
            self.connection = self.connect()
        cursor = (on or self.connection).execute(text.replace("ponos.", f"{self.schema}."), values or None)
        return cursor.fetchall() if cursor.description is not None else []

    def value(self, text: str, *values: object, on: psycopg.Connection | None = None) -> Any:
        ((value,),) = self.rows(text, *values, on=on)
        return value

    @contextmanager
    def transaction(self, isolation: str = "read committed") -> Iterator[psycopg.Connection]:
        """A transaction of the user's own. It commits at the end."""
        with self.connect() as connection, connection.transaction():
            connection.execute(f"SET TRANSACTION ISOLATION LEVEL {isolation}")
            yield connection

    def add_role(self, name: str, password: str = "secret") -> tuple[str, str]:
        """Creates a role without rights, and returns its name and its login."""
        role = self.schema + name
        self.rows(f"CREATE ROLE {role} LOGIN")
        self.set_password(role, password)
        return role, f"{role}:{quote(password, safe='')}"

    def set_password(self, role: str, password: str) -> None:
        self.rows(f"ALTER ROLE {role} PASSWORD '{verifier(password)}'")

    def sessions(self) -> list[int]:
        """The process ids of the server for its clients, oldest first."""
        question = "SELECT pid FROM pg_stat_activity WHERE application_name = %s ORDER BY backend_start"
        return [pid for (pid,) in self.rows(question, self.schema)]

    def wait_for_both_sessions(self) -> list[int]:
        """A listener opens its second session in the background. Only once that is marked can its client find and end it."""
        marked = """SELECT DISTINCT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE locktype = 'advisory' AND mode = 'ShareLock' AND objsubid = 1 AND application_name = %s"""
        until(lambda: len(self.rows(marked, self.schema)) == len(self.sessions()) == 2, "two marked sessions")
        return self.sessions()

    @contextmanager
    def frozen(self, sessions: list[int]) -> Iterator[None]:
        """Stops sessions between two statements. One that stops in a commit keeps locks for which all others wait."""

        def send(number: signal.Signals) -> None:
            for pid in sessions:
                os.kill(pid, number)

        def stop_if_idle() -> bool:
            send(signal.SIGSTOP)
            busy = self.rows("SELECT FROM pg_stat_activity WHERE pid = ANY(%s) AND state <> 'idle'", sessions)
            if busy:
                send(signal.SIGCONT)
            return not busy

        try:
            until(stop_if_idle, "idle sessions")
            yield
        finally:
            send(signal.SIGCONT)

    def end_sessions(self) -> None:
        for pid in self.sessions():
            self.rows("SELECT pg_terminate_backend(%s, 60000)", pid)

    def wait_for_requests(self) -> None:
        until(
            lambda: not self.rows("SELECT FROM ponos.requests WHERE refused IS NULL LIMIT 1"), "the requests"
        )

    def apply_requests(self) -> None:
        """For tests without a worker: an idle client looks for no requests, and a write does."""
        with ponos.sync.open(self.url()) as client:
            visits = client.map("visits")
            until(
                lambda: visits.incr("n") and not self.rows("SELECT FROM ponos.inbox LIMIT 1"), "the requests"
            )

    def note_appliers(self) -> None:
        """From now on each commit has the application name of the client that has made it."""
        self.rows("ALTER TABLE ponos.commits ADD COLUMN made_by text")
        self.rows("ALTER TABLE ponos.commits ALTER made_by SET DEFAULT current_setting('application_name')")

    def applier(self) -> str | None:
        return self.value("SELECT made_by FROM ponos.commits ORDER BY number DESC LIMIT 1")

    def reads(self) -> dict[str, tuple[int, int]]:
        """For each table: how often it was searched, and how many rows that has read, also dead ones."""
        # A session reports its counts when it ends.
        until(lambda: not self.sessions(), "the end of the sessions")
        question = """
            SELECT t.relname, t.seq_scan + sum(i.idx_scan), t.seq_tup_read + sum(i.idx_tup_read)
            FROM pg_stat_user_tables t JOIN pg_stat_user_indexes i USING (relid)
            WHERE t.schemaname = %s GROUP BY t.relname, t.seq_scan, t.seq_tup_read"""
        return {table: (int(scans), int(rows)) for table, scans, rows in self.rows(question, self.schema)}
