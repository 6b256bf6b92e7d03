"""What `ponos.app` needs beyond the public API, to run a handler in another process."""

from __future__ import annotations

import math
import time
from typing import Any

from ._generated.objects import Job
from .handling import _Call, _current


def set_timed(job: Job[Any], is_timed: bool) -> None:
    """Begins its time limit again, or suspends it."""
    job._ask("job.set_timed", is_timed)


def lease_end(job: Job[Any]) -> float:
    """Until when it stays with its worker without another heartbeat, by `time.monotonic`."""
    now = time.monotonic()  # first, so that a pause between the two makes the end earlier
    left: int | None = job._ask("job.lease_left")
    return math.inf if left is None else now + left / 1e6


def enter(job: Job[Any]) -> None:
    """Has `ponos.cancellation` ask this job, in the current context."""
    _current.set(_Call(given=job))
