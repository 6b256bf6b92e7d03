"""Actions that follow the outcome of Django's transactions.

Django's own `on_commit` has two gaps, which would lose a task or keep a wrong one. It drops the remaining callbacks when
one raises, and it keeps a callback after the rollback to a manual savepoint. These hooks run exactly if their work has committed.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from itertools import count
from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper

from .database import atomic_connections

#: Orders the hooks and the savepoints.
_sequence = count(1)


@dataclass(eq=False)
class _Hook:
    action: Callable[[], None]
    position: int

    def __call__(self) -> None:
        self.action()


class _Guard:
    """Wraps three methods of one connection."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection
        #: The positions of the savepoints. One that is not here is older than all hooks.
        self._savepoints: dict[str | None, int] = {}
        connection.savepoint = partial(self._savepoint, connection.savepoint)
        connection.savepoint_rollback = partial(self._roll_back, connection.savepoint_rollback)
        connection.run_and_clear_commit_hooks = partial(self._commit, connection.run_and_clear_commit_hooks)

    def _savepoint(self, create: Callable[[], str | None]) -> str | None:
        if not self._connection.run_on_commit:
            self._savepoints.clear()
        sid = create()
        self._savepoints[sid] = next(_sequence)
        return sid

    def _roll_back(self, roll_back: Callable[[str | None], None], sid: str | None) -> None:
        roll_back(sid)
        if sid is None:  # without an id, Django has rolled nothing back
            return
        position = self._savepoints.get(sid, 0)
        self._connection.run_on_commit = [
            entry
            for entry in self._connection.run_on_commit
            if not (isinstance(entry[1], _Hook) and entry[1].position > position)
        ]

    def _commit(self, run_callbacks: Callable[[], None]) -> None:
        # Django removes each callback from this list before it calls it.
        remaining = self._connection.run_on_commit
        callbacks = [entry[1] for entry in remaining]
        try:
            run_callbacks()
        except Exception:
            called = callbacks[: len(callbacks) - len(remaining)]
            # After the error of a hook, the caller knows that tasks are missing. The others would only wait for the same error.
            if called and not isinstance(called[-1], _Hook):
                for callback in callbacks[len(called) :]:
                    if isinstance(callback, _Hook):
                        callback()
            raise


def after_commit(connection: BaseDatabaseWrapper, action: Callable[[], None]) -> None:
    """Calls it when the `atomic()` of this connection has committed."""
    if "_ponos_guard" not in vars(connection):
        vars(connection)["_ponos_guard"] = _Guard(connection)
    connection.on_commit(_Hook(action, next(_sequence)))


def after_commits(action: Callable[[], None]) -> None:
    """Calls it when all open transactions of this thread have committed: a task may need the rows of any database."""
    waiting = atomic_connections()
    aliases = {each.alias for each in waiting}

    def committed(alias: str) -> None:
        aliases.discard(alias)
        if not aliases:
            action()

    for connection in waiting:
        after_commit(connection, partial(committed, connection.alias))
    if not waiting:
        action()
