"""Reads what an event loop and its tasks wait for. asyncio has no public way, so what is not recognised gives `None`."""

from __future__ import annotations

import asyncio
import gc
from collections import deque
from collections.abc import Iterator
from contextvars import Context
from types import FrameType
from typing import Any


def context_of(owner: Any) -> Context | None:
    """That of a task, a timer or a callback."""
    if hasattr(owner, "get_context"):
        parts = [owner.get_context()]
    else:
        parts = [owner._context] if hasattr(owner, "_context") else gc.get_referents(owner)
    for part in parts:
        if type(part) is Context:
            return part
    return None


def callbacks_of(loop: Any) -> list[Any] | None:
    """Its timers, and the callbacks that are due."""
    # A loop that does not show these two does not show the others.
    probes = [loop.call_later(60, int), loop.call_soon(int)]
    if isinstance(loop, asyncio.BaseEventLoop):
        queues = [getattr(loop, name, ()) for name in ("_scheduled", "_ready")]
    else:
        queues = [part for part in gc.get_referents(loop) if type(part) in (set, deque)]
    kinds = tuple(map(type, probes))
    # Each is copied first, because other threads add to it.
    callbacks: list[Any] = [each for queue in queues for each in list(queue) if isinstance(each, kinds)]
    found = set(map(id, callbacks))
    is_shown = all(id(probe) in found and context_of(probe) is not None for probe in probes)
    for probe in probes:
        probe.cancel()
    return [each for each in callbacks if not each.cancelled()] if is_shown else None


def frames_of(task: asyncio.Task[Any]) -> Iterator[FrameType]:
    """Those of its coroutines, the outermost first."""
    coroutine: Any = task.get_coro()
    while (frame := getattr(coroutine, "cr_frame", None)) is not None:
        yield frame
        coroutine = coroutine.cr_await


def is_blocked(task: Any) -> bool:
    """Whether it awaits a future that is not done."""
    waiter = getattr(task, "_fut_waiter", None)
    return waiter is not None and not waiter.done()


def awaits_only(task: Any, tasks: set[Any]) -> bool:
    """Whether nothing but the end of some of these tasks can wake a blocked task, apart from a timer."""
    futures = list(_awaited_by(task) or [task._fut_waiter])
    while futures:
        future = futures.pop()
        if future in tasks or future.done():
            continue
        if type(future).__name__ != "_GatheringFuture":
            return False
        futures.extend(future._children)
    return True


def _awaited_by(task: Any) -> Any:
    """The futures behind `asyncio.wait`, the end of a `TaskGroup`, or `as_completed`."""
    for frame in frames_of(task):
        match frame.f_globals.get("__name__"), frame.f_code.co_name:
            case "asyncio.tasks", "_wait":
                return frame.f_locals.get("fs")
            case "asyncio.taskgroups", "__aexit__":
                return getattr(frame.f_locals.get("self"), "_tasks", None)
            case "asyncio.tasks", "_wait_for_one":
                return getattr(frame.f_locals.get("self"), "_todo", None)
    return None
