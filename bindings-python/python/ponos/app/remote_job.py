"""The job of a handler in a child process: the worker has the real one."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import AbstractContextManager, nullcontext
from functools import wraps
from typing import Any

from .. import hosting, sync
from ..calls import Job
from ..codec import Codec
from ..errors import SuspendedError
from .awaiting import on_event_loop
from .relay import during
from .stop_notice import Reason

#: Has the worker read a member of the job (without arguments) or call it.
Ask = Callable[[str, tuple[tuple[Any, ...], dict[str, Any]] | None], Future[Any]]

#: What is asked in place of a member while the handler waits for the result of a task.
LEND = "lend"

#: The members in which a task may be suspended.
WAITS = {"sleep", "wait", "next_message", "first", "call", "join", "_join_called"}


class RemoteJob(sync.Job[Any], Job[Any]):  # type: ignore[misc]
    """Passes everything on to the worker. On an event loop it is a `ponos.Job`, elsewhere a `ponos.sync.Job`."""

    def __init__(
        self, ask: Ask, kind: str, id: str, read_reason: Callable[[], Reason], codec: Codec[Any] | None
    ) -> None:
        self._ask_worker, self._known = ask, {"kind": kind, "id": id}
        self._read_reason = read_reason
        self._codec = hosting.task_codec(codec)
        self._run = hosting.Run.on_this_thread()

    @property
    def stop_reason(self) -> Reason:
        # The worker may be frozen, so it is not asked.
        return self._read_reason()

    def once(self, name: str, run: Callable[[], Any], **options: Any) -> Any:
        # Its function has to run here.
        return (Job if on_event_loop() else sync.Job).once(self, name, run, **options)

    def _ask(self, operation: str, *args: object) -> Any:
        return self._ask_worker("_ask", ((operation, *args), {})).result()

    def _tell(self, operation: str, *args: object) -> None:
        self._ask_worker("_tell", ((operation, *args), {}))

    def _lend(self, task: Any) -> AbstractContextManager[object]:
        return during(self._ask_worker(LEND, ((task.id,), {})))


def enter(job: RemoteJob) -> None:
    """Makes it the job of the current context."""
    hosting.enter(job)
    hosting.lender.set(RemoteJob._lend)


async def _awaited(answer: Awaitable[Any]) -> Any:
    try:
        return await answer
    except SuspendedError:
        await hosting.unwind()
        raise


def _property(name: str) -> property:
    return property(lambda job: job._known.get(name) or job._ask_worker(name, None).result())


def _method(name: str, is_awaited: bool) -> Callable[..., Any]:
    def waiting(wait: Any, job: RemoteJob, args: tuple[Any, ...], named: dict[str, Any]) -> Any:
        return wait(job, args[0] if args else named.get("name")) if name in WAITS else nullcontext()

    async def awaited(job: RemoteJob, args: tuple[Any, ...], named: dict[str, Any]) -> Any:
        with waiting(hosting.TaskWait, job, args, named):
            return await _awaited(asyncio.wrap_future(job._ask_worker(name, (args, named))))

    @wraps(getattr(sync.Job, name))
    def method(job: RemoteJob, /, *args: Any, **named: Any) -> Any:
        if is_awaited and on_event_loop():
            return awaited(job, args, named)
        with waiting(hosting.ThreadWait, job, args, named):
            return job._ask_worker(name, (args, named)).result()

    return method


for _name, _member in vars(Job).items():
    if not _name.startswith("__") and _name not in vars(RemoteJob):
        _is_awaited = inspect.iscoroutinefunction(_member)
        setattr(RemoteJob, _name, _method(_name, _is_awaited) if callable(_member) else _property(_name))
