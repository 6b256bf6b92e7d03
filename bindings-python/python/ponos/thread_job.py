"""The job of a `def` handler whose worker is on an event loop."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextvars import ContextVar
from functools import wraps
from inspect import iscoroutinefunction
from typing import Any

from .deprecated import still_awaited

#: The calls that a `def` handler of an earlier release may await. Their answers are wrapped for that, so `None` is not `None`.
STILL_AWAITED = {"ack_with", "done_with", "enqueue", "once", "progress", "receive", "remember", "results"}

#: Makes a step of `ponos.sync` one of the worker's client, which is on an event loop.
adopter = ContextVar[Callable[[Any], Any]]("ponos_adopter", default=lambda step: step)

_made: type | None = None


def thread_job(awaited: type) -> type:
    """The class of jobs whose calls wait for their answers, as those of `ponos.sync.Job` do. It also extends `awaited`, which is
    `ponos.Job`: the module of that class imports this one."""
    global _made
    if _made is None:
        from . import sync  # which most programs with an event loop never need

        methods = {
            name: (still_awaited if name in STILL_AWAITED else _either)(getattr(sync.Job, name), method)
            for name, method in vars(awaited).items()
            if iscoroutinefunction(method)
        }
        for name in ("ack_with", "done_with", "once_with"):
            methods[name] = _adopting(methods[name], sync.Step)
        _made = type("ThreadJob", (sync.Job, awaited), methods)
    return _made


def _adopting(takes_step: Callable[..., Any], kind: type) -> Callable[..., Any]:
    def own(argument: Any) -> Any:
        # To adopt a step, the thread waits for the worker's event loop.
        is_foreign = isinstance(argument, kind) and not asyncio._get_running_loop()
        return adopter.get()(argument) if is_foreign else argument

    @wraps(takes_step)
    def method(*args: Any, **named: Any) -> Any:
        return takes_step(*map(own, args), **{name: own(each) for name, each in named.items()})

    return method


def _either(waits: Callable[..., Any], awaited: Callable[..., Any]) -> Callable[..., Any]:
    """A method that waits for its answer, except on an event loop, to which a handler may pass its job."""

    @wraps(waits)
    def method(*args: Any, **named: Any) -> Any:
        return (awaited if asyncio._get_running_loop() else waits)(*args, **named)

    return method
