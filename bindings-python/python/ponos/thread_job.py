"""The job of a `def` handler whose worker is on an event loop."""

from __future__ import annotations

from functools import cache
from inspect import iscoroutinefunction
from typing import Any

from .deprecated import still_awaited


@cache
def thread_job(awaited: type) -> type:
    """Makes the class, given that of jobs for asyncio."""
    from . import sync  # which most programs with an event loop never need

    class ThreadJob(sync.Job[Any], awaited):  # type: ignore[misc]
        """A job whose calls wait for their answers, as those of `ponos.sync.Job` do."""

        __qualname__ = "ThreadJob"

    for name, method in vars(awaited).items():
        if iscoroutinefunction(method):
            setattr(ThreadJob, name, still_awaited(getattr(sync.Job, name), method))
    return ThreadJob
