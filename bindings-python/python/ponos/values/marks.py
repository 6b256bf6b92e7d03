"""Tells the receiver of a signal, a message or a child's payload that JSON has changed the value.

The sender cannot know whether the receiver declares a type that restores it. So such JSON ends with white space, which all
readers of JSON skip, and a receiver without a type warns.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from .declared import warn_once

CHANGED = b" \t "

_has_type = ContextVar("has_type", default=False)


@contextmanager
def restoring() -> Iterator[None]:
    """Around the reading of plain JSON that gets a declared type afterwards."""
    token = _has_type.set(True)
    try:
        yield
    finally:
        _has_type.reset(token)


def warn_if_changed(data: bytes) -> None:
    """For JSON that a handler gets as it is."""
    if data.endswith(CHANGED) and not _has_type.get():
        warn_once(
            "a signal, message, answer or payload arrives as plain JSON, and not as it was sent, such as a Decimal "
            "as str: give `type`, or declare the type of the payload"
        )
