"""The job of a handler in a child process: the worker has the real one."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Callable
from concurrent.futures import Future
from functools import wraps
from typing import Any

from .. import sync
from .._generated.objects import Job
from .awaiting import on_event_loop
from .stop_notice import Reason

#: Has the worker read a member of the job (without arguments) or call it.
Ask = Callable[[str, tuple[tuple[Any, ...], dict[str, Any]] | None], Future[Any]]


class RemoteJob(sync.Job[Any], Job[Any]):  # type: ignore[misc]
    """Passes everything on to the worker. On an event loop it is a `ponos.Job`, elsewhere a `ponos.sync.Job`."""

    def __init__(self, ask: Ask, kind: str, id: str, read_reason: Callable[[], Reason]) -> None:
        self._ask_worker, self._known = ask, {"kind": kind, "id": id}
        self._read_reason = read_reason

    @property
    def stop_reason(self) -> Reason:
        # The worker may be frozen, so it is not asked.
        return self._read_reason()

    def once(self, name: str, run: Callable[[], Any]) -> Any:
        # Its function has to run here.
        return (Job if on_event_loop() else sync.Job).once(self, name, run)


def _property(name: str) -> property:
    return property(lambda job: job._known.get(name) or job._ask_worker(name, None).result())


def _method(name: str, is_awaited: bool) -> Callable[..., Any]:
    async def awaited(job: RemoteJob, args: tuple[Any, ...], named: dict[str, Any]) -> Any:
        return await asyncio.wrap_future(job._ask_worker(name, (args, named)))

    @wraps(getattr(sync.Job, name))
    def method(job: RemoteJob, /, *args: Any, **named: Any) -> Any:
        if is_awaited and on_event_loop():
            return awaited(job, args, named)
        return job._ask_worker(name, (args, named)).result()

    return method


for _name, _member in vars(Job).items():
    if not _name.startswith("_") and _name not in vars(RemoteJob):
        _is_awaited = inspect.iscoroutinefunction(_member)
        setattr(RemoteJob, _name, _method(_name, _is_awaited) if callable(_member) else _property(_name))
