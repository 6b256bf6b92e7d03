"""The option `retry_if` of a task."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from .. import hosting
from .awaiting import is_async
from .middleware import _awaited_within, _called_within


def retried_if(
    is_retried: Callable[[Exception], bool], handler: Callable[[Any], Any]
) -> Callable[[Any], Any]:
    """The same handler, whose task is given up at an error that `is_retried` rejects."""
    hosting.check_retry_if(is_retried)

    @contextmanager
    def judging(job: Any) -> Iterator[None]:
        try:
            yield
        except Exception as error:
            # The error of a handler that was told to stop says nothing about its work.
            is_own = job.stop_reason in (None, "draining") and hosting.has_failed(job, error)
            if is_own and not is_retried(error):
                job.give_up(hosting.described(error))
            raise

    async def awaited(job: Any) -> Any:
        return await _awaited_within([judging], job, partial(handler, job))

    def called(job: Any) -> Any:
        return _called_within([judging], job, partial(handler, job))

    judged = awaited if is_async(handler) else called
    judged.__module__ = getattr(handler, "__module__", __name__)
    return judged
