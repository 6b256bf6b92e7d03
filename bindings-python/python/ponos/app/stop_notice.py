"""Why the handler in a child process should stop, in memory that the child shares with its worker.

A message would not do: a worker that is frozen sends none, and a handler that holds the GIL keeps its child from reading one.
"""

from __future__ import annotations

import ctypes
import time
from typing import Any, ClassVar, Literal

from .. import hosting
from ..calls import Job

Reason = Literal["draining", "cancelled", "deadline", "fenced", "closed"] | None
REASONS: tuple[Reason, ...] = (None, "draining", "cancelled", "deadline", "fenced", "closed")


class StopNotice(ctypes.Structure):
    """The worker writes it, and the child reads it. Both have the same monotonic clock."""

    _fields_: ClassVar[Any] = (
        ("lease_end", ctypes.c_double),
        # Which task of the child it is about.
        ("run", ctypes.c_int64),
        ("reason", ctypes.c_int),
        # The last task that the child has taken for lost. Only the child writes this.
        ("lost_run", ctypes.c_int64),
    )

    def write(self, run: int, job: Job[Any]) -> None:
        self.run = run
        self.lease_end = hosting.lease_end(job)
        self.reason = REASONS.index(job.stop_reason)

    def read(self, run: int) -> Reason:
        if run != self.run:  # a thread that an earlier handler has left behind
            return "closed"
        if time.monotonic() >= self.lease_end:
            self.lost_run = run
        return "fenced" if self.lost_run == run else REASONS[int(self.reason)]
