"""Tells the core from which step a call of a handler comes."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from .handling import _current

#: What the core calls the try of the step that runs in this context, or the origin of a child process's call.
_origin: ContextVar[str | None] = ContextVar("ponos_origin", default=None)


def current_origin() -> str:
    """Empty on a thread that has not got the context of its handler."""
    if (origin := _origin.get()) is not None:
        return origin
    return "" if _current.get().given is None else "handler"


@contextmanager
def from_origin(origin: str) -> Iterator[None]:
    outer = _origin.get()
    _origin.set(origin)
    try:
        yield
    finally:
        _origin.set(outer)  # `reset` would fail if the garbage collector closes the step
