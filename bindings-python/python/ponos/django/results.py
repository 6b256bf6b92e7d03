"""Django's `TaskResult`, made from what a pool knows of a task."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from django import conf  # stubtest would load the settings if they were a global name

from .. import Attempt, NotFoundError, TaskInfo, sync
from .declared import find_task
from .framework import TaskError, TaskResult, TaskResultDoesNotExist, TaskResultStatus
from .stored import PRIORITY_OFFSET, Call, read_call, read_error, split_kind

#: A task in any other state is `READY`.
STATUSES = {
    "running": TaskResultStatus.RUNNING,
    "done": TaskResultStatus.SUCCESSFUL,
    "dead": TaskResultStatus.FAILED,
    "parked": TaskResultStatus.FAILED,
    "cancelled": TaskResultStatus.FAILED,
}


def update(result: TaskResult[..., Any], **fields: Any) -> None:
    """Changes a result. Its class is frozen for applications, and Django's backends pass that in the same way."""
    for name, value in fields.items():
        object.__setattr__(result, name, value)


def read_result(backend: str, stored: sync.Task[Any], call: Call | None = None) -> TaskResult[..., Any]:
    """Reads the present state of a task. A worker gives the `call`, which it has already."""
    info = stored.info()
    queue, path = split_kind(info.kind)
    if (declared := find_task(path)) is None:
        raise TaskResultDoesNotExist(
            f"{stored.id} is of the kind {info.kind!r}, which is no task of this project"
        )
    if call is None:
        info, call = _fetch_call(stored, info)
    attempts = _fetch_attempts(stored, info)
    status = STATUSES.get(info.state, TaskResultStatus.READY)
    workers = {each.number: each.worker for each in attempts}
    task = declared.using(
        backend=backend,
        queue_name=queue,
        priority=min(info.priority - PRIORITY_OFFSET, PRIORITY_OFFSET),
        run_after=_as_datetime(call.run_after),
    )
    result: TaskResult[..., Any] = TaskResult(
        task=task,
        id=info.id,
        status=status,
        enqueued_at=_as_datetime(info.enqueued),
        started_at=_as_datetime(attempts[0].started if attempts else info.started),
        last_attempted_at=_as_datetime(info.started),
        finished_at=_as_datetime(info.ended),
        args=call.args,
        kwargs=call.kwargs,
        backend=backend,
        errors=_errors(info, attempts),
        # Django counts attempts by this list, so those that the pool does not keep need an entry too.
        worker_ids=[workers.get(number, "") for number in range(1, info.starts + 1)],
    )
    update(result, _return_value=call.return_value)
    return result


def _fetch_call(stored: sync.Task[Any], info: TaskInfo) -> tuple[TaskInfo, Call]:
    if info.state != "done":
        try:
            return info, read_call(stored.payload())
        except NotFoundError:  # it is done by now
            info = stored.info()
    return info, read_call(stored.result())


def _fetch_attempts(stored: sync.Task[Any], info: TaskInfo) -> list[Attempt]:
    """Most tasks have one attempt, which `info` describes. That saves four round trips."""
    if info.starts == 0:
        return []
    if info.starts == 1 and info.state in ("running", "done"):
        return [Attempt(1, info.started, info.ended, info.worker or "", info.state, None)]
    return [each for each in stored.attempts() if each.number <= info.starts]


def _errors(info: TaskInfo, attempts: list[Attempt]) -> list[TaskError]:
    failed = [each for each in attempts if each.outcome in ("failed", "crashed")]
    texts = [each.error or f"its worker has {each.outcome}" for each in failed]
    if info.state == "cancelled":
        texts.append("it was cancelled")
    elif info.state in ("dead", "parked") and not texts:
        texts.append(info.error or "it was given up")
    return [read_error(text) for text in texts]


def _as_datetime(seconds: float | None) -> datetime | None:
    if seconds is None:
        return None
    return datetime.fromtimestamp(seconds, UTC if conf.settings.USE_TZ else None)
