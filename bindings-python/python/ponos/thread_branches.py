"""Shows whether a `def` handler has other branches than the wait that its thread blocks in.

Python does not say who has started a thread. So each one that may work for the handler makes the answer "unknown".
"""

from __future__ import annotations

import sys
import threading
from concurrent.futures import thread as executors
from contextlib import suppress
from typing import Any

from .run import Run, run_of

#: How the names of threads begin that work for this package or for an event loop.
UNRELATED = ("ponos-", "asyncio_")


class ThreadWait:
    """The block around a call that blocks its thread, and in which the task may be suspended."""

    def __init__(self, job: Any, name: str) -> None:
        self._job = job
        self._name = name
        self._run = run_of(job)

    def __enter__(self) -> None:
        if self._run.thread != threading.get_ident():
            self._run.thread = None
        self._job._tell("job.keep_place")
        # This thread cannot report once it waits. The report holds from when the core has that one call.
        self._job._tell("job.report_branches", "waiting" if _is_alone(self._run) else "unknown", 1)

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self._run.note(error, self._name)


def _is_alone(run: Run) -> bool:
    if run.thread is None or any(not greenlet.dead for greenlet in run.greenlets or ()):
        return False
    threads = {thread for thread in threading.enumerate() if not thread.name.startswith(UNRELATED)}
    return threads.issubset(run.other_threads) and not any(map(_is_busy_executor, threads))


def _is_busy_executor(thread: threading.Thread) -> bool:
    """A `ThreadPoolExecutor` that is older than the handler needs no new thread to work for it."""
    queue = executors._threads_queues.get(thread)
    if queue is None:
        return False
    if not queue.empty():
        return True
    frame = sys._current_frames().get(thread.ident or 0)
    if frame is None:
        return False
    if frame.f_code.co_name != "_worker" or "work_item" in frame.f_locals:
        return True
    # Work for a sleeping thread does not pass through the queue.
    with suppress(KeyError, AttributeError):
        executor = frame.f_locals["executor_reference"]()
        return bool(executor._idle_semaphore._value < len(executor._threads))
    return True
