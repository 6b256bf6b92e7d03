"""The app of a backend. Django's tasks and the app's own functions follow the same rules for the database."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from typing import Any

from asgiref.sync import sync_to_async
from django.db import close_old_connections, connections, reset_queries

from .. import App, Client, Codec, Pool, json, sync
from ..app.awaiting import on_event_loop
from ..app.connection import Connection
from .database import close_before_maintenance, url_of
from .options import BackendOptions
from .rollback import add_warnings, warn_of_enqueue


class ProjectApp(App[Any]):
    """An app that uses the database of Django's current settings, and cleans up the connections of its handlers."""

    def __init__(self, alias: str, settings: BackendOptions) -> None:
        super().__init__(
            settings.url,
            settings.pool,
            codec=json,
            name=f"django:{alias}",
            keep_done_for=settings.keep_done_for,
            keep_dead_for=settings.keep_dead_for,
        )
        self._settings = settings
        self._url_of_settings: str | None = None
        self._update_url()
        if settings.enqueue_on_commit:
            self.middleware._before_store = warn_of_enqueue
        self.middleware.around_handler(_clean_up_connections)
        if settings.database is not None:
            close_before_maintenance(self.close_sync)

    async def open(self) -> Connection[Client, Pool[Any]]:
        """See `App.open`."""
        self._update_url()
        return await super().open()

    def open_sync(self) -> Connection[sync.Client, sync.Pool[Any]]:
        """See `App.open_sync`."""
        self._update_url()
        return super().open_sync()

    def _pool_of(self, client: Any, codec: Codec[Any] | None) -> Any:
        pool = super()._pool_of(client, codec)
        if self._settings.enqueue_on_commit:
            add_warnings(pool)
        return pool

    def _update_url(self) -> None:
        """The test runner changes the settings. With the old URL, the worker of a test would take real tasks."""
        if self._settings.database is None:
            return
        url = url_of(self._settings.database, self._settings.parameters)
        # Until the settings change, a URL that the program has assigned stays.
        if url != self._url_of_settings:
            self.url = url
            self._url_of_settings = url


def _clean_up_connections(job: object) -> object:
    return _around_coroutine() if on_event_loop() else _around_thread()


@contextmanager
def _around_thread() -> Iterator[None]:
    reset_queries()
    close_old_connections()
    try:
        yield
    finally:
        # Also within CONN_MAX_AGE: this thread may never get another task, and no other thread can close them.
        connections.close_all()


@asynccontextmanager
async def _around_coroutine() -> AsyncIterator[None]:
    """All coroutines share the connections of one thread, so only broken ones are closed."""
    try:
        yield
    except Exception:
        await sync_to_async(_close_broken_connections)()
        raise


def _close_broken_connections() -> None:
    for each in connections.all(initialized_only=True):
        if each.connection is not None and not each.in_atomic_block and not each.is_usable():
            each.close()
