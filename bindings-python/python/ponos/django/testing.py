"""Runs the tasks that a test has added."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from typing import Any, cast

from asgiref.sync import async_to_sync, sync_to_async
from django.core.exceptions import ImproperlyConfigured

from .. import App
from .backend import get_app
from .database import atomic_connections
from .isolation import CURE
from .project_app import ProjectApp
from .running import run_call

__all__ = ["run_tasks"]

_POLL_SECONDS = 0.005
#: After this long without a running task, those that are still queued cannot start: they are paused, or wait for others.
_STALL_SECONDS = 2.0


def run_tasks(backend: str = "default") -> None:
    """Runs a worker until no task is queued or running. It does not wait for delays, retries or signals.

    Functions with `@task` run in the caller's thread, so they see the rows of a `TestCase`. Their callbacks of
    `on_commit` run when they end, although a `TestCase` never commits.

    Errors: `ImproperlyConfigured` unless the store is `memory://` or a test database.
    """
    app = cast(ProjectApp, get_app(backend))
    if not app._has_test_store():
        raise ImproperlyConfigured(
            f"run_tasks would take the tasks of a store that may be in real use: {CURE}"
        )
    app._add_tasks([])
    async_to_sync(_work_until_idle)(app)


async def _work_until_idle(app: App[Any]) -> None:
    pool = (await app.open()).pool
    with _in_calling_thread():
        async with app.work():
            last_run = time.monotonic()
            while time.monotonic() < last_run + _STALL_SECONDS:
                kinds = [each for each in (await pool.info()).kinds if each.kind in app.handlers]
                if any(each.running for each in kinds):
                    last_run = time.monotonic()
                elif not any(each.queued for each in kinds):
                    return
                await asyncio.sleep(_POLL_SECONDS)


@contextmanager
def _in_calling_thread() -> Iterator[None]:
    loop = asyncio.get_running_loop()

    def run(call: Callable[[], Any]) -> Any:
        committing = sync_to_async(_as_if_committed()(call))
        return asyncio.run_coroutine_threadsafe(committing(), loop).result()

    token = run_call.set(run)
    try:
        yield
    finally:
        run_call.reset(token)


@contextmanager
def _as_if_committed() -> Iterator[None]:
    """A real worker has no transaction around a task, which would hold back the tasks that it adds."""
    starts: dict[Any, int] = {each: len(each.run_on_commit) for each in atomic_connections()}
    try:
        yield
    finally:
        # A callback may add further ones, for any database.
        while waiting := [each for each, start in starts.items() if len(each.run_on_commit) > start]:
            _, callback, is_robust = waiting[0].run_on_commit.pop(starts[waiting[0]])
            with suppress(Exception) if is_robust else nullcontext():
                callback()
