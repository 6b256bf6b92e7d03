"""The job of a `def` handler whose worker is on an event loop."""

from __future__ import annotations

from inspect import iscoroutinefunction

from .deprecated import still_awaited

_made: type | None = None


def thread_job(awaited: type) -> type:
    """The class of jobs whose calls wait for their answers, as those of `ponos.sync.Job` do. It also extends `awaited`, which is
    `ponos.Job`: the module of that class imports this one."""
    global _made
    if _made is None:
        from . import sync  # which most programs with an event loop never need

        methods = {
            name: still_awaited(getattr(sync.Job, name), method)
            for name, method in vars(awaited).items()
            if iscoroutinefunction(method)
        }
        _made = type("ThreadJob", (sync.Job, awaited), methods)
    return _made
