"""A handler that waits for the result of a task lends its room. If such handlers filled a worker, their tasks could never start."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar
from typing import Any, TypeAlias

from .codec import Held
from .handling import _current

#: Takes a job and a task, and gives the block in which the handler of the one waits for the other.
Lender: TypeAlias = Callable[[Any, Any], AbstractContextManager[object]]

_NOTHING = nullcontext()


def adopt(job: Any, task: Any) -> AbstractContextManager[object]:
    """The usual lender: the core lends the room while a call on the worker's own pool waits for this task."""
    job._ask("job.adopt", task.id)
    return _NOTHING


lender = ContextVar[Lender]("ponos_lender", default=adopt)


def lending(task: Any) -> AbstractContextManager[object]:
    """The block around a wait for its result."""
    job = _current.get().given
    return lender.get()(job, task) if isinstance(job, Held) else _NOTHING
