"""Runs the tasks that a test has added."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, cast

from asgiref.sync import async_to_sync, sync_to_async
from django.core.exceptions import ImproperlyConfigured

from .. import App
from .backend import get_app
from .commit_hooks import as_if_committed
from .isolation import CURE
from .project_app import ProjectApp
from .running import run_call

__all__ = ["run_tasks"]

_POLL_SECONDS = 0.005
#: After this long without a running task, those that are still queued cannot start: they are paused, or wait for others.
_STALL_SECONDS = 2.0


def run_tasks(backend: str = "default") -> None:
    """Runs a worker until no task is queued or running. It does not wait for delays, retries or signals.

    Functions with `@task` run in the caller's thread, so they see the rows of a `TestCase`.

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
        # In a real worker, no transaction around a task holds back the tasks that it adds.
        committing = sync_to_async(as_if_committed()(call))
        return asyncio.run_coroutine_threadsafe(committing(), loop).result()

    token = run_call.set(run)
    try:
        yield
    finally:
        run_call.reset(token)
