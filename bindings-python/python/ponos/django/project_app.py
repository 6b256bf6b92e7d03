"""The app of a backend. Django's tasks and the app's own functions follow the same rules for the database."""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any, Unpack

from .. import App, Client, Pool, Worker, WorkOptions, json, sync
from ..app.connection import Connection
from ..django_connections import clean_up_connections
from . import isolation, rollback
from .database import close_before_maintenance, url_of
from .defaults import Defaults, apply_declaration, declaration_of
from .handlers import add_handlers
from .options import BackendOptions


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
        self._alias = alias
        self._settings = settings
        self._url_of_settings: str | None = None
        #: Whether it has the handlers of Django's tasks.
        self._has_tasks = False
        self._update_url()
        if settings.enqueue_on_commit:
            rollback.watch_writes()
        self.middleware.around_enqueue(apply_declaration)
        self.middleware._declaration_of = declaration_of
        self.middleware._last.append(Defaults(settings, self._defaults).apply)
        self.middleware.around_handler(clean_up_connections)
        if settings.database is not None:
            close_before_maintenance(self.close_sync)

    async def open(self) -> Connection[Client, Pool[Any]]:
        """See `App.open`."""
        self._update_url()
        isolation.empty_after_tests(self, self._settings.database)
        return await super().open()

    def open_sync(self) -> Connection[sync.Client, sync.Pool[Any]]:
        """See `App.open_sync`."""
        self._update_url()
        isolation.empty_after_tests(self, self._settings.database)
        return super().open_sync()

    @asynccontextmanager
    async def work(self, **options: Unpack[WorkOptions]) -> AsyncIterator[Worker[Any]]:
        """See `App.work`. In a test with a store of its own, the worker also runs Django's tasks, in all queues."""
        if isolation.is_in_test_run() and self._has_test_store() and not self._has_tasks:
            self._add_tasks([])
        async with super().work(**options) as worker:
            yield worker

    def _has_test_store(self) -> bool:
        self._update_url()
        return isolation.is_test_store(self, self._settings.database)

    def _add_tasks(self, queues: list[str]) -> None:
        add_handlers(self, self._alias, self._settings, queues)
        self._has_tasks = bool(queues)  # a later test may declare more

    def _update_url(self) -> None:
        """The test runner changes the settings. With the old URL, the worker of a test would take real tasks."""
        if self._settings.database is None:
            return
        url = url_of(self._settings.database, self._settings.parameters)
        # Until the settings change, a URL that the program has assigned stays.
        if url != self._url_of_settings:
            self.url = url
            self._url_of_settings = url
