"""One run of a task between its hooks, in a worker or in its caller."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from traceback import format_exception
from typing import Any

from .. import log_text
from . import states
from .exceptions import Ignore
from .request import Context, Run, attempting
from .result import EagerResult

_log = log_text.logger("ponos.worker")


@dataclass(frozen=True)
class ExceptionInfo:
    """The `einfo` of a hook."""

    exception: BaseException

    @property
    def type(self) -> object:
        """The class of the exception."""
        return self.exception.__class__

    @property
    def tb(self) -> object:
        """The traceback object of the exception."""
        return self.exception.__traceback__

    @property
    def traceback(self) -> str:
        """As Python prints it."""
        return "".join(format_exception(self.exception))

    def __str__(self) -> str:
        return self.traceback


class Store:
    """Learns the outcome of an attempt before its hooks do. This one keeps nothing, as befits an eager call."""

    def success(self, result: Any) -> None:
        """If it raises, the task fails."""

    def failure(self, state: str, error: BaseException) -> None:
        """The state is `RETRY` or `FAILURE`."""


def attempt(task: Any, request: Context, store: Store, *, throws: bool = False) -> Any:
    """Returns the result. If it raises and the run of the request has a `retry`, the task has asked for one.

    With `throws`, an exception passes no hook.
    """
    request.called_directly = False
    run = request._run
    call = request.id, request.args, request.kwargs
    with attempting(task, request):
        try:
            task.before_start(*call)
            request._awaits_call = True
            result = task(*request.args, **request.kwargs)
            if run.retry is not None:
                raise run.retry
            store.success(result)
        except Exception as error:
            if throws or isinstance(error, Ignore):
                raise
            if run.retry is not None:
                run.outcome = states.RETRY
                store.failure(states.RETRY, run.retry.exc or run.retry)
                _call_hook(request, task.on_retry, run.retry.exc, *call, ExceptionInfo(run.retry))
            else:
                run.outcome = states.FAILURE
                store.failure(states.FAILURE, error)
                _call_hook(request, task.on_failure, error, *call, ExceptionInfo(error))
                _call_hook(request, task.after_return, states.FAILURE, error, *call, None)
            raise
        run.outcome = states.SUCCESS
        _call_hook(request, task.on_success, result, *call)
        _call_hook(request, task.after_return, states.SUCCESS, result, *call, None)
    return result


def _call_hook(request: Context, hook: Callable[..., object], *args: object) -> None:
    """In a worker, the outcome is settled by now, so the error of a hook is only logged."""
    try:
        hook(*args)
    except Exception:
        if request.is_eager:
            raise
        _log.exception("a hook of %s %s failed", request.task, request.id)


def run_eagerly(task: Any, request: Context, *, throws: bool) -> EagerResult:
    """Runs a task here, and its retries at once."""
    while True:
        try:
            result = attempt(task, request, Store(), throws=throws)
        except Ignore:
            return EagerResult(request.id, None, states.IGNORED)
        except Exception as error:
            if throws:
                raise
            if request._run.next_call is None:
                return EagerResult(request.id, error, states.FAILURE, ExceptionInfo(error).traceback)
        else:
            return EagerResult(request.id, result, states.SUCCESS)
        request = request._with(**request._run.next_call, _run=Run(max_retries=request._run.max_retries))
