"""What `ponos.app` needs beyond the public API: to run a handler in another process, to convert values, and to add
tasks in the background or on a connection."""

from __future__ import annotations

import asyncio
import copy
import math
import time
from collections.abc import Awaitable
from typing import Any, TypeVar

from ._ponos import process_generation
from .adding import AddingTask, finish_enqueues, wait_for_enqueues
from .calls import Job
from .codec import Codec, known
from .drivers import runner_of
from .encode import by_name, checked_items
from .error import PonosError
from .errors import SuspendedError
from .failure import (
    class_path,
    decline_if_unreadable,
    described,
    described_members,
    named_by_path,
    passes_cancel_on,
)
from .greenlets import confine_running_loop, run_in_own_loop, watch_exit_code
from .handling import _Call, _current, has_failure_log, keep_failure_context, log_failure, stand_in, unwind
from .lending import adopt, lender
from .once import check_retry_if
from .options import TaskOptions
from .origin import current_origin, from_origin
from .outcomes import encoded_result, refuse_result
from .run import Run, blame
from .task_branches import TaskWait
from .thread_branches import ThreadWait
from .thread_job import adopter
from .together import handler_with
from .values.annotations import signature_of
from .values.declared import Declared
from .values.hints import unwrapped, usable_hint
from .values.marks import restoring

__all__ = [
    "AddingTask",
    "Declared",
    "Run",
    "TaskWait",
    "ThreadWait",
    "adopt",
    "adopter",
    "as_handler",
    "blame",
    "check_enqueue",
    "check_retry_if",
    "check_timeout",
    "checked_items",
    "class_path",
    "confine_running_loop",
    "current_origin",
    "decline_if_unreadable",
    "described",
    "described_members",
    "encoded_result",
    "enter",
    "finish_enqueues",
    "from_origin",
    "hand_over",
    "handler_with",
    "has_failed",
    "has_failure_log",
    "is_suspended",
    "join_called",
    "keep_failure_context",
    "keep_result",
    "kept_result",
    "lease_end",
    "lender",
    "log_failure",
    "named_by_path",
    "note_lost_process",
    "passing_results",
    "process_generation",
    "refuse_result",
    "restoring",
    "run_in_own_loop",
    "runner_of",
    "set_timed",
    "signature_of",
    "stand_in",
    "task_codec",
    "unwind",
    "unwrapped",
    "usable_hint",
    "wait_for_enqueues",
    "watch_exit_code",
]

T = TypeVar("T")


def task_codec(codec: Codec[Any] | None) -> Any:
    """What the jobs of a pool with this codec use."""
    return known(codec).for_tasks()


def passing_results(codec: Codec[Any] | None) -> Any:
    """The same codec, for handlers whose results are encoded already."""
    passing = copy.copy(task_codec(codec))
    passing.encode_result = bytes
    return passing


def set_timed(job: Job[Any], is_timed: bool) -> None:
    """Begins its time limit again, or suspends it."""
    job._ask("job.set_timed", is_timed)


def lease_end(job: Job[Any]) -> float:
    """Until when it stays with its worker without another heartbeat, by `time.monotonic`."""
    now = time.monotonic()  # first, so that a pause between the two makes the end earlier
    left: int | None = job._ask("job.lease_left")
    return math.inf if left is None else now + left / 1e6


def is_suspended(job: Job[Any]) -> bool:
    """Whether its task goes on in a later run, so that the end of its handler changes nothing."""
    try:
        job._ask("job.check")
    except (SuspendedError, PonosError) as error:
        return isinstance(error, SuspendedError)
    return False


def keep_result(result: T) -> T:
    """Keeps what a handler has returned, for the middleware around it."""
    call = _current.get()
    if call.given is not None:
        call.result = result
    return result


def kept_result() -> object:
    """What the current handler has returned."""
    return _current.get().result


def has_failed(job: Job[Any], error: BaseException) -> bool:
    """Whether the error of its handler is more than the answer to a suspension or a cancel."""
    return not is_suspended(job) and not passes_cancel_on(job, described(error))


def check_enqueue(pool: Any, kind: str, payload: object, options: TaskOptions) -> str:
    """Makes the checks of `Pool.enqueue` that need no round trip. Returns the id that a task with a `task_id` gets."""
    return str(pool._ask("pool.check_enqueue", kind, pool._encode(payload), by_name(**options)))


def check_timeout(job: Job[Any], timeout: object) -> None:
    """Refuses a wrong time-out of `join_called` before the child is started."""
    job._check_timeout(timeout)


def join_called(job: Job[Any], name: str, type: object, timeout: object) -> Any:
    """What `Job.call` does after `Job.start`. It is awaited if the calls of the job are."""
    return job._join_called(name, type, timeout)


def hand_over(job: Job[Any]) -> None:
    """Says that its handler holds another process, which reports its branches."""
    job._run = Run(is_relayed=True)
    job._ask("job.keep_place")


def enter(job: Job[Any]) -> None:
    """Has `ponos.cancellation` ask this job, in the current context."""
    _current.set(_Call(given=job))


async def as_handler(work: Awaitable[Any]) -> Any:
    """Awaits the work of the job that was entered, in the task that a suspension cancels."""
    _current.get().task = asyncio.current_task()
    try:
        return await work
    except BaseException:
        keep_failure_context()
        raise


def note_lost_process(job: Any) -> None:
    """The handler fails because its process has died. So even a workflow is retried."""
    job._ask("job.note_lost_process")
