"""The job of a `def` handler whose worker is on an event loop."""

from __future__ import annotations

from inspect import iscoroutinefunction
from typing import Any

from . import sync
from .calls import Job
from .deprecated import still_awaited


class ThreadJob(sync.Job[Any], Job[Any]):  # type: ignore[misc]
    """A job whose calls wait for their answers, as those of `ponos.sync.Job` do."""


for _name, _method in vars(Job).items():
    if iscoroutinefunction(_method):
        setattr(ThreadJob, _name, still_awaited(getattr(sync.Job, _name), _method))
