"""One attempt of a task, in a thread or a child process of a worker."""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import replace
from functools import partial
from traceback import format_exception
from typing import Any

from django.utils import timezone

from .. import PonosError, hosting, log_text, outcomes, sync
from .framework import TaskContext, TaskError, TaskResult, TaskResultStatus, signals, task_backends
from .results import read_result, update
from .stored import Call, as_json, read_call, read_error

#: After how many seconds a task starts again if the worker could not read its state.
READ_PAUSE = 1.0

#: Calls the function of a task, with its signals. A test has that done in its own thread.
run_call: ContextVar[Callable[[Callable[[], Any]], Any]] = ContextVar(
    "ponos_run_call", default=lambda call: call()
)

_log = log_text.logger("ponos.worker")


def run_task(alias: str, job: sync.Job[Any]) -> Any:
    """Runs the task of a job, and returns what the pool keeps as its result."""
    backend: Any = task_backends[alias]
    call = read_call(job.payload)
    try:
        result = read_result(alias, backend.app.open_sync().pool.task(job.id), call)
    except PonosError as error:
        # The function has not run, so this must not count as its failure.
        _log.warning("the task %s starts later: %s", job.id, error)
        job.postpone(READ_PAUSE)
        return None
    try:
        return run_call.get()(partial(_attempt, type(backend), result, job, call))
    except BaseException as error:  # noqa: BLE001 (it is raised again under another name)
        cause = error.__cause__ if error.__suppress_context__ else error.__context__
        raise hosting.stand_in(hosting.named_by_path(error), error) from cause


def _attempt(sender: type, result: TaskResult[..., Any], job: sync.Job[Any], call: Call) -> Any:
    """Calls the function between Django's signals. A receiver that fails does not fail the task."""
    signals.task_started.send_robust(sender, task_result=result)
    context = [TaskContext(task_result=result)] if result.task.takes_context else []
    has_returned = False
    try:
        returned = result.task.call(*context, *result.args, **result.kwargs)
        has_returned = True
        return_value = as_json(returned)
    except BaseException as error:
        if has_returned:  # the work is done, and a retry would return the same
            job.give_up(f"{hosting.class_path(error)}: its return value is not JSON: {error}")
        own = TaskError(
            exception_class_path=hosting.class_path(error), traceback="".join(format_exception(error))
        )
        is_late = job.stop_reason == "deadline"
        # Within `except`, because Django logs the exception that is being handled.
        _fail(
            sender, result, job, read_error(outcomes.failure_of_return(job, None) or "") if is_late else own
        )
        raise
    stored = replace(call, return_value=return_value).to_json()
    if (failure := outcomes.failure_of_return(job, stored)) is not None:
        if job.stop_reason != "deadline":
            job.give_up(failure)
        _fail(sender, result, job, read_error(failure))
    # The pool stores the result of a function that has finished in spite of a cancel.
    elif job.stop_reason in (None, "draining") or (
        job.stop_reason == "cancelled" and _is_cancelled(result, job)
    ):
        update(result, _return_value=return_value)
        _finish(sender, result, TaskResultStatus.SUCCESSFUL)
    return stored


def _fail(sender: type, result: TaskResult[..., Any], job: sync.Job[Any], error: TaskError) -> None:
    """The signal is sent only if the task ends with this attempt."""
    has_failed = job.stop_reason in (None, "draining", "deadline")
    if (has_failed and outcomes.is_last_attempt(job)) or (
        job.stop_reason == "cancelled" and _is_cancelled(result, job)
    ):
        result.errors.append(error)
        _finish(sender, result, TaskResultStatus.FAILED)


def _is_cancelled(result: TaskResult[..., Any], job: sync.Job[Any]) -> bool:
    """A worker also cancels its handlers at the end of its grace. Their tasks run again."""
    backend: Any = task_backends[result.backend]
    try:
        info = backend.app.open_sync().pool.task(job.id).info()
    except PonosError:
        return False
    return bool(info.cancelling or info.state == "cancelled")


def _finish(sender: type, result: TaskResult[..., Any], status: TaskResultStatus) -> None:
    update(result, status=status, finished_at=timezone.now())
    signals.task_finished.send_robust(sender, task_result=result)
