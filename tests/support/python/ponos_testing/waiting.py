"""Waits for a condition. The clock only detects a hang."""

import asyncio
import inspect
import os
import time
from collections.abc import Callable
from typing import TypeVar

from .tiers import IS_FULL

#: After this time without the expected outcome, a test counts as hung.
HANG_SECONDS = 300 if IS_FULL else 120

T = TypeVar("T")
#: What a test waits for. A function is called at the failure, so it can describe the last state.
Description = str | Callable[[], str]

#: The run reports these as skips.
tests_with_unchecked_bounds: set[str] = set()


def real_time_bound(taken_seconds: float, bound_seconds: float) -> None:
    """Asserts the bound in `make test-full`. The other tiers detect only a hang, and report a skip."""
    if not IS_FULL:
        tests_with_unchecked_bounds.add(os.environ["PYTEST_CURRENT_TEST"].removesuffix(" (call)"))
        bound_seconds = HANG_SECONDS
    assert taken_seconds <= bound_seconds, f"it took {taken_seconds:.2f} s; the bound is {bound_seconds} s"


def until(
    condition: Callable[[], T | None],
    what: Description = "the condition",
    timeout_seconds: float = HANG_SECONDS,
    poll_seconds: float = 0.02,
) -> T:
    """Waits until the function returns something true, and returns that."""
    deadline = time.monotonic() + timeout_seconds
    while not (outcome := condition()):
        _check_deadline(deadline, what)
        time.sleep(poll_seconds)
    return outcome


async def until_async(
    condition: Callable[[], object],
    what: Description = "the condition",
    timeout_seconds: float = HANG_SECONDS,
    poll_seconds: float = 0.1,
) -> float:
    """Lets the event loop run meanwhile, and returns the seconds that it took. The function may be async."""
    began = time.monotonic()
    while True:
        outcome = condition()
        if inspect.isawaitable(outcome):
            outcome = await outcome
        if outcome:
            return time.monotonic() - began
        _check_deadline(began + timeout_seconds, what)
        await asyncio.sleep(poll_seconds)


def until_passes(
    attempt: Callable[[], T], timeout_seconds: float = HANG_SECONDS, poll_seconds: float = 0.3
) -> T:
    """Repeats the function until no assertion fails and no connection is refused."""
    deadline = time.monotonic() + timeout_seconds
    while True:
        try:
            return attempt()
        except AssertionError, OSError:
            if time.monotonic() >= deadline:
                raise
        time.sleep(poll_seconds)


def _check_deadline(deadline: float, what: Description) -> None:
    if time.monotonic() >= deadline:
        description = what() if callable(what) else what
        raise AssertionError(f"waited in vain for {description}")
