"""Stores the outcome of an attempt before the hooks of its task run, so that they and those whom they tell can read it.

A task without such hooks needs no write of its own: the pool stores its outcome when the handler ends.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from .. import PonosError, outcomes, sync
from . import payloads, states
from .attempt import ExceptionInfo, Store
from .exceptions import TaskError
from .result import AsyncResult, report
from .task import Task

#: The hooks that follow each outcome.
_HOOKS = {
    states.SUCCESS: ("on_success", "after_return"),
    states.RETRY: ("on_retry",),
    states.FAILURE: ("on_failure", "after_return"),
}

#: How much of the end of a traceback is reported, in characters.
_TRACEBACK_LENGTH = 4000


class JobStore(Store):
    """The handler's end stores the outcome in any case, so a failure of an earlier write is none of the task."""

    def __init__(self, task: Task, job: sync.Job[Any], *, keeps_result: bool) -> None:
        self._task, self._job, self._keeps_result = task, job, keeps_result
        #: The result as plain JSON.
        self.written: Any = None

    def success(self, result: Any) -> None:
        """Raises if the pool would not store it."""
        if self._keeps_result:
            self.written = payloads.write(result.as_tuple() if isinstance(result, AsyncResult) else result)
        if self.written is not None and (failure := outcomes.failure_of_return(self._job, self.written)):
            raise TaskError(failure)
        if self._has_hook(states.SUCCESS):
            with suppress(PonosError):
                self._job.done_with(self.written, sync.Step())

    def failure(self, state: str, error: BaseException) -> None:
        """The pool fails a task only when its handler ends. Until then, `AsyncResult` reads this report."""
        fields: dict[str, Any] = {"error": payloads.write_error(error)} if self._keeps_result else {}
        if self._has_hook(state):
            fields |= {"outcome": state, "traceback": ExceptionInfo(error).traceback[-_TRACEBACK_LENGTH:]}
        if fields:
            with suppress(PonosError):
                report(self._job, **fields)

    def _has_hook(self, state: str) -> bool:
        return any(
            getattr(getattr(self._task, name), "__func__", None) is not getattr(Task, name)
            for name in _HOOKS[state]
        )
