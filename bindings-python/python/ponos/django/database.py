"""The database of Django that stores the tasks. The URL is made of its settings, so the two cannot differ."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import parse_qsl, quote, urlencode, urlsplit
from weakref import WeakValueDictionary

from asgiref.sync import AsyncToSync
from django.core.exceptions import ImproperlyConfigured
from django.db import connections
from django.db.backends.base.base import NO_DB_ALIAS, BaseDatabaseWrapper
from django.db.backends.signals import connection_created

from ..app.awaiting import on_event_loop

#: The keywords of libpq that choose a database.
_PLACE = {"host", "hostaddr", "port", "dbname", "service"}

#: The keys of a database's `OPTIONS` that are for Django or psycopg. All others are keywords of libpq.
_NOT_LIBPQ = {"assume_role", "isolation_level", "pool", "server_side_binding"}
_NOT_LIBPQ |= {"connection_factory", "context", "cursor_factory", "prepare_threshold", "row_factory"}

_KEYWORDS = {"NAME": "dbname", "HOST": "host", "PORT": "port", "USER": "user", "PASSWORD": "password"}

_connections: WeakValueDictionary[int, BaseDatabaseWrapper] = WeakValueDictionary()


def check_database(place: str, alias: str, parameters: Mapping[str, str]) -> None:
    """Raises `ImproperlyConfigured` unless the alias is that of a Postgres database, and the parameters stay with it."""
    if alias not in connections or connections[alias].vendor != "postgresql":
        raise ImproperlyConfigured(f"{place}['database']: DATABASES has no PostgreSQL database {alias!r}")
    if moving := sorted(_PLACE & parameters.keys()):
        raise ImproperlyConfigured(f"{place}['parameters'] cannot have {moving[0]!r}: DATABASES decides that")


def url_of(alias: str, parameters: Mapping[str, str]) -> str:
    """The URL of a database as its settings are now. Django's test runner changes them."""
    settings = connections[alias].settings_dict
    options = settings["OPTIONS"]
    keywords = {
        name: value for name, value in options.items() if name not in _NOT_LIBPQ and value is not None
    }
    keywords |= {keyword: settings[name] for name, keyword in _KEYWORDS.items() if settings[name]}
    if role := options.get("assume_role"):
        escaped = role.replace("\\", "\\\\").replace(" ", "\\ ")
        keywords["options"] = f"{keywords.get('options', '')} -c role={escaped}".strip()
    return f"postgres://?{urlencode({**keywords, **parameters}, quote_via=quote)}"


def is_url_of(alias: str, url: str) -> bool:
    """Whether a URL names the server and the database that the settings have now."""
    own, other = (dict(parse_qsl(urlsplit(each).query)) for each in (url_of(alias, {}), url))
    return url.startswith("postgres://?") and all(
        own.get(key) == other.get(key) for key in _KEYWORDS.values()
    )


def close_before_maintenance(close: Callable[[], None]) -> None:
    """Calls `close` before the test runner drops or clones a database, which Postgres refuses while it has sessions."""

    def on_connection(connection: BaseDatabaseWrapper, **_: object) -> None:
        if connection.alias == NO_DB_ALIAS:
            close()

    connection_created.connect(on_connection, weak=False)


def is_in_transaction(alias: str) -> bool:
    """Whether this thread has a transaction on the database. It does not connect to find that out."""
    connection = connections[alias]
    is_manual = connection.connection is not None and not connection.get_autocommit()
    return connection.in_atomic_block or is_manual


def atomic_connections() -> list[BaseDatabaseWrapper]:
    """The connections of this thread that are within `atomic()`."""
    return [each for each in connections.all(initialized_only=True) if each.in_atomic_block]


def watch_connections() -> None:
    """Keeps track of the connections of all threads, for `is_within_own_atomic`."""
    for each in connections.all(initialized_only=True):
        _note_connection(each)
    connection_created.connect(_note_connection)


def _note_connection(connection: BaseDatabaseWrapper, **_: object) -> None:
    _connections[id(connection)] = connection


def is_within_own_atomic() -> bool:
    """Whether the caller is within an `atomic()` of the program, or a manual transaction. Those of `TestCase` do not count."""
    candidates = _connections_around_loop() if on_event_loop() else connections.all(initialized_only=True)
    is_manual = any(
        each.connection is not None and not (each.autocommit or each.in_atomic_block) for each in candidates
    )
    return is_manual or any(
        not getattr(block, "_from_testcase", False) for each in candidates for block in each.atomic_blocks
    )


def _connections_around_loop() -> list[BaseDatabaseWrapper]:
    """Django hides them from a coroutine. They are those of the thread that has called `asyncio.run` or `async_to_sync`."""
    threads = {threading.get_ident()}
    executor: Any = AsyncToSync.loop_thread_executors.get(asyncio.get_running_loop())
    if executor is not None:
        threads.add(executor._work_thread.ident)
    alive: list[Any] = [reference() for reference in _connections.valuerefs()]
    return [each for each in alive if each is not None and each._thread_ident in threads]
