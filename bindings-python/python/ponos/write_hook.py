"""The one place that sees each write of this process's clients, in the thread of its caller."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar

from .write_operations import WRITE_OPERATIONS

#: Each gets the name of an operation and its arguments, before it is sent.
hooks: list[Callable[[str, Sequence[object]], None]] = []

_is_muted = ContextVar("ponos_writes_are_muted", default=False)


def report(operation: object, *arguments: object) -> None:
    """Tells the hooks of a call, if it is a write."""
    if operation in WRITE_OPERATIONS and not _is_muted.get():
        for hook in hooks:
            hook(str(operation), arguments)


@contextmanager
def muted() -> Iterator[None]:
    """The writes within are reported elsewhere, or need no report."""
    token = _is_muted.set(True)
    try:
        yield
    finally:
        _is_muted.reset(token)
