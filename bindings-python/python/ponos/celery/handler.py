"""The handler of each kind: it runs a task for a job, and tells the pool how that has ended."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import NAMESPACE_OID, uuid5

from .. import hosting, log_text, outcomes, sync
from . import payloads
from .attempt import attempt
from .calls import seconds_until
from .exceptions import Ignore, TaskError
from .request import Context
from .result import IGNORED, report_error
from .task import Task

#: The checkpoint with the arguments that `Task.retry` has changed.
_CHANGED_CALL = "arguments of the retry"

_log = log_text.logger("ponos.worker")


def run(task: Task, queue: str, job: sync.Job[Any]) -> Any:
    """Returns the result as plain JSON, or raises an error that has the dotted path of the task's own as its name."""
    is_changed = job.attempt > 1 and job.remembers(_CHANGED_CALL)
    call = (job.recall(_CHANGED_CALL) if is_changed else job.payload) or {}
    request = _request_of(task, queue, job, payloads.read(call))
    args, kwargs = request.args, request.kwargs
    keeps_result = _keeps_result(task, call)
    try:
        return attempt(task, request, partial(_written, job) if keeps_result else lambda _: None)
    except Ignore:
        return {IGNORED: request._own_state}
    except Exception as error:  # noqa: BLE001 (it is raised again under another name)
        retry = request.retry
        cause = error if retry is None else retry.exc or retry
        if keeps_result:
            report_error(job, cause)
        if retry is None:
            raise hosting.stand_in(hosting.named_by_path(error), error) from (
                error.__cause__ or error.__context__
            )
    if request.args is not args or request.kwargs is not kwargs:
        job.remember(_CHANGED_CALL, call | payloads.write({"args": request.args, "kwargs": request.kwargs}))
    seconds = seconds_until(retry.when or 0)
    outcomes.retry_after(job, seconds)
    _log.info("%s %s is retried in %.0f s", job.kind, job.id, seconds)
    # The program expects this error, so it is not logged as a failure.
    raise hosting.stand_in(hosting.named_by_path(cause), None)


def _written(job: sync.Job[Any], result: object) -> Any:
    """Raises if the pool would not store it, so that the hooks of the task report the stored outcome."""
    written = payloads.write(result)
    if written is not None and (failure := outcomes.failure_of_return(job, written)):
        raise TaskError(failure)
    return written


def _request_of(task: Task, queue: str, job: sync.Job[Any], call: dict[str, Any]) -> Context:
    return Context(
        # The run of a schedule has no id in its payload, and that of its job would not fit a column for UUIDs.
        id=call.get("id") or str(uuid5(NAMESPACE_OID, job.id)),
        args=call.get("args", []),
        kwargs=call.get("kwargs", {}),
        retries=job.attempt - 1,
        task=task.name,
        headers=call.get("headers"),
        delivery_info={"routing_key": queue},
        job=job,
    )


def _keeps_result(task: Task, call: dict[str, Any]) -> bool:
    choices = (call.get("ignore_result"), task.ignore_result, task.app.conf.task_ignore_result)
    return bool(task.app.conf.result_backend) and not next(each for each in choices if each is not None)
