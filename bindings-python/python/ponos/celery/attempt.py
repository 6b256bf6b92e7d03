"""One run of a task between its hooks, in a worker or in its caller."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from traceback import format_exception
from typing import Any

from .. import log_text
from . import states
from .exceptions import Ignore
from .request import Context, serving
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


def attempt(task: Any, request: Context, write: Callable[[Any], Any], *, throws: bool = False) -> Any:
    """Returns what `write` makes of the result. If it raises and `request.retry` is set, the task has asked for a retry.

    With `throws`, an exception passes no hook.
    """
    request.called_directly = False
    call = request.id, request.args, request.kwargs
    with serving(task, request):
        try:
            task.before_start(*call)
            request._awaits_call = True
            result = task(*request.args, **request.kwargs)
            if request.retry is not None:
                raise request.retry
            written = write(result)
        except Exception as error:
            if throws or isinstance(error, Ignore):
                raise
            if request.retry is not None:
                _call_hook(request, task.on_retry, request.retry.exc, *call, ExceptionInfo(request.retry))
            else:
                _call_hook(request, task.on_failure, error, *call, ExceptionInfo(error))
                _call_hook(request, task.after_return, states.FAILURE, error, *call, None)
            raise
        _call_hook(request, task.on_success, result, *call)
        _call_hook(request, task.after_return, states.SUCCESS, result, *call, None)
    return written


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
            result = attempt(task, request, lambda result: result, throws=throws)
        except Ignore:
            return EagerResult(request.id, None, states.IGNORED)
        except Exception as error:
            if throws:
                raise
            if request.retry is None:
                return EagerResult(request.id, error, states.FAILURE, ExceptionInfo(error).traceback)
        else:
            return EagerResult(request.id, result, states.SUCCESS)
        request.retries += 1
        request.retry = None
