"""One attempt of a task, in a thread or a child process of a worker."""

from __future__ import annotations

from dataclasses import replace
from traceback import format_exception
from typing import Any

from django.utils import timezone

from .. import PonosError, hosting, log_text, sync
from .backend import PonosBackend
from .framework import TaskContext, TaskError, TaskResult, TaskResultStatus, signals
from .results import read_result, update
from .stored import as_json, class_path, named_by_path, read_call

#: After how many seconds a task starts again if the worker could not read its state.
READ_PAUSE = 1.0

_log = log_text.logger("ponos.worker")


def run_task(backend: PonosBackend, retries: int, job: sync.Job[Any]) -> Any:
    """Runs the task of a job, and returns what the pool keeps as its result."""
    call = read_call(job.payload)
    try:
        result = read_result(backend.alias, backend.app.open_sync().pool.task(job.id), call)
    except PonosError as error:
        # The function has not run, so this must not count as its failure.
        _log.warning("the task %s starts later: %s", job.id, error)
        job.postpone(READ_PAUSE)
        return None
    try:
        return_value = _attempt(type(backend), result, job, is_last=job.attempt > retries)
    except BaseException as error:  # noqa: BLE001 (it is raised again under another name)
        cause = error.__cause__ if error.__suppress_context__ else error.__context__
        raise hosting.stand_in(named_by_path(error), error) from cause
    return replace(call, return_value=return_value).to_json()


def _attempt(
    sender: type[PonosBackend], result: TaskResult[..., Any], job: sync.Job[Any], is_last: bool
) -> Any:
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
            job.give_up(f"{class_path(error)}: its return value is not JSON: {error}")
        if is_last or has_returned:
            traceback = "".join(format_exception(error))
            result.errors.append(TaskError(exception_class_path=class_path(error), traceback=traceback))
            # Within `except`, because Django logs the exception that is being handled.
            _finish(sender, result, job, TaskResultStatus.FAILED)
        raise
    update(result, _return_value=return_value)
    _finish(sender, result, job, TaskResultStatus.SUCCESSFUL)
    return return_value


def _finish(
    sender: type[PonosBackend], result: TaskResult[..., Any], job: sync.Job[Any], status: TaskResultStatus
) -> None:
    # After a time limit or a cancellation, the pool ignores how the function has ended.
    if job.stop_reason in (None, "draining"):
        update(result, status=status, finished_at=timezone.now())
        signals.task_finished.send_robust(sender, task_result=result)
