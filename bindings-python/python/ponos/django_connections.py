"""Cleans up Django's database connections around a handler. It is apart from `ponos.django`, which needs the tasks framework."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager

from asgiref.sync import sync_to_async
from django.db import close_old_connections, connections, reset_queries

from .app.awaiting import on_event_loop


def clean_up_connections(job: object) -> object:
    """Middleware for handlers."""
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
