"""The handler of each kind: it runs a task for a job, and tells the pool how that has ended."""

from __future__ import annotations

from typing import Any
from uuid import NAMESPACE_OID, uuid5

from .. import hosting, log_text, outcomes, sync
from . import payloads
from .attempt import attempt
from .calls import seconds_until
from .exceptions import Ignore
from .request import Context, Run
from .result import IGNORED
from .storing import JobStore
from .task import Task

#: The checkpoint with the call that `Task.retry` has changed.
_CHANGED_CALL = "arguments of the retry"

_log = log_text.logger("ponos.worker")


def run(task: Task, queue: str, job: sync.Job[Any]) -> Any:
    """Returns the result as plain JSON, or raises an error that has the dotted path of the task's own as its name."""
    is_changed = job.attempt > 1 and job.remembers(_CHANGED_CALL)
    call = (job.recall(_CHANGED_CALL) if is_changed else job.payload) or {}
    request = _request_of(task, queue, job, call)
    store = JobStore(task, job, keeps_result=_keeps_result(task, call))
    try:
        attempt(task, request, store)
    except Ignore:
        return {IGNORED: request._run.own_state}
    except Exception as error:  # noqa: BLE001 (it is raised again under another name)
        if (retry := request._run.retry) is None:
            raise hosting.stand_in(hosting.named_by_path(error), error) from (
                error.__cause__ or error.__context__
            )
    else:
        return store.written
    _remember_changes(job, request._run)
    seconds = seconds_until(retry.when or 0)
    outcomes.retry_after(job, seconds)
    _log.info("%s %s is retried in %.0f s", job.kind, job.id, seconds)
    # The program expects this error, so it is not logged as a failure.
    raise hosting.stand_in(hosting.named_by_path(retry.exc or retry), None)


def _remember_changes(job: sync.Job[Any], run: Run) -> None:
    """Most retries repeat their call, and need no checkpoint."""
    following = dict(run.next_call or {})
    # The pool counts the attempts, so only what the task has added to that count is stored.
    following["extra_retries"] = following.pop("retries") - job.attempt or None
    # As text, because `1 == True`.
    if any(repr(value) != repr(run.call.get(key)) for key, value in following.items()):
        job.remember(_CHANGED_CALL, {**run.call, **following})


def _request_of(task: Task, queue: str, job: sync.Job[Any], written: dict[str, Any]) -> Context:
    call = payloads.read(written)
    # The run of a schedule has no id in its payload, and that of its job would not fit a column for UUIDs.
    task_id = call.get("id") or str(uuid5(NAMESPACE_OID, job.id))
    return Context(
        id=task_id,
        args=call.get("args", []),
        kwargs=call.get("kwargs", {}),
        retries=job.attempt - 1 + (call.get("extra_retries") or 0),
        task=task.name,
        headers=call.get("headers"),
        delivery_info={"routing_key": queue},
        root_id=call.get("root_id") or task_id,
        parent_id=call.get("parent_id"),
        correlation_id=task_id,
        job=job,
        _run=Run(written),
    )


def _keeps_result(task: Task, call: dict[str, Any]) -> bool:
    choices = (call.get("ignore_result"), task.ignore_result, task.app.conf.task_ignore_result)
    return bool(task.app.conf.result_backend) and not next(each for each in choices if each is not None)
