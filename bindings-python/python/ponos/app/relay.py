"""Handlers in threads and in child processes have another client than their worker. Steps and waits for results need the worker's."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, contextmanager, suppress
from typing import Any

from .. import hosting
from ..calls import Client, Job, Pool, Step, Task
from ..error import PonosError


class Relay:
    """Repeats them on the client and the event loop of the worker."""

    def __init__(self, client: Client, pool: Pool[Any]) -> None:
        self._client = client
        self._pool = pool
        self._loop = asyncio.get_running_loop()

    async def lend(self, job: Job[Any], task_id: str) -> None:
        """Lends the room of a job until this task has ended."""
        with suppress(PonosError):  # the handler gets its own error
            task = self._pool.task(task_id)
            with hosting.adopt(job, task):
                await task.result()

    @contextmanager
    def for_threads(self) -> Iterator[None]:
        """Serves the handlers of a worker that starts within this block. They inherit its context."""
        outer_lender = hosting.lender.set(self._lending)
        outer_adopter = hosting.adopter.set(self._adopt)
        try:
            yield
        finally:
            hosting.adopter.reset(outer_adopter)
            hosting.lender.reset(outer_lender)

    def _lending(self, job: Job[Any], task: Any) -> AbstractContextManager[object]:
        if isinstance(task, Task):
            return hosting.adopt(job, task)
        return during(asyncio.run_coroutine_threadsafe(self.lend(job, task.id), self._loop))

    def _adopt(self, step: Any) -> Step:
        return asyncio.run_coroutine_threadsafe(self._client.adopt(step), self._loop).result()


@contextmanager
def during(loan: Future[Any]) -> Iterator[None]:
    """Ends a loan with the wait of its handler, which may have a timeout."""
    try:
        yield
    finally:
        loan.cancel()
