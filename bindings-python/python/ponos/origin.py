"""Tells the core from which step a call of a handler comes."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from .handling import _current

#: What the core calls the try of the step that runs in this context.
_try = ContextVar("ponos_try", default="")


def current_origin() -> str:
    """Empty on a thread that has not got the context of its handler."""
    return _try.get() or ("" if _current.get().given is None else "handler")


@contextmanager
def in_try(name: str) -> Iterator[None]:
    outer = _try.get()
    _try.set(name)
    try:
        yield
    finally:
        _try.set(outer)  # `reset` would fail if the garbage collector closes the step
