"""Where programs without an event loop meet the core: they wait for the answer, and handlers run in threads."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Any, TypeVar

from . import write_hook
from .greenlets import run_in_own_loop
from .handling import Handlers
from .runtime import answer

__all__ = ["Handled", "answer", "do", "is_due"]

V = TypeVar("V")


def do(wait: Callable[..., Any], *args: object) -> Any:
    """Asks the core, and waits for the answer; Ctrl-C ends the call."""
    if write_hook.hooks:
        write_hook.report(*args)
    return wait(*args)


def is_due() -> bool:
    """Whether others are to have their turn: threads have theirs anyway."""
    return False


class Handled(Handlers[V]):
    """Has handlers called, by an event loop in a thread of its own."""

    def __init__(self, *what: Any) -> None:
        super().__init__(*what)
        # Not one that the interpreter waits for at its end: its atexit ends the core first.
        self._thread = threading.Thread(
            target=run_in_own_loop, args=(self._run(),), name="ponos-serve", daemon=True
        )
        self._thread.start()

    def _until(self, op: str) -> None:
        """Asks the core, and waits until no handler is called any more."""
        do(self._ask, op)
        self._thread.join()
