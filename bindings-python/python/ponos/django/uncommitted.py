"""The tasks that wait for a commit. The pool does not know them yet, so a cancel has to find them here."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any
from weakref import WeakSet, WeakValueDictionary

from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.transaction import TransactionManagementError

from .. import sync
from .commit_hooks import after_commits

#: A cancelled task is stored with this delay, so that no worker takes it before its cancel arrives.
_NEVER = timedelta(days=36_500)

#: Only a callback of `on_commit` owns an entry, so a rollback drops it.
_by_id: WeakValueDictionary[str, Unsent | Inserted] = WeakValueDictionary()


class _Cancel:
    """One call of `cancel`."""


class Unsent:
    """A task that is sent after the commit."""

    def __init__(
        self, task_id: str, send: Callable[..., sync.Task[Any]], cancel: Callable[[str], None]
    ) -> None:
        self._id, self._send, self._cancel = task_id, send, cancel
        #: Until its commit, only a hook owns a cancel, so a rollback drops it.
        self._cancels: WeakSet[_Cancel] = WeakSet()
        self._committed_cancels: list[_Cancel] = []
        _by_id[task_id] = self

    def take_cancel(self) -> bool:
        """Whether `send` will see to the cancel. Another thread may be in it already."""
        cancel = _Cancel()
        self._cancels.add(cancel)
        after_commits(partial(self._committed_cancels.append, cancel))
        return self._id in _by_id

    def send(self) -> sync.Task[Any]:
        """A cancelled task is stored too, because its result has to be `FAILED`."""
        try:
            is_held_back = bool(self._cancels)
            task = self._send(delay=_NEVER, not_before=None) if is_held_back else self._send()
        finally:
            _by_id.pop(self._id, None)
        if is_held_back or self._cancels:
            self._cancel(task.id)
        return task


class Inserted:
    """A task that is a part of the transaction of an `atomic()`."""

    def __init__(self, task_id: str, connection: BaseDatabaseWrapper, announce: Callable[[], None]) -> None:
        self._id, self._connection, self._announce = task_id, connection, announce
        _by_id[task_id] = self

    def take_cancel(self) -> bool:
        """Refuses it: no statement cancels a task, and a worker could be faster than a cancel after the commit."""
        if self._connection.in_atomic_block:
            raise TransactionManagementError(
                "a task cannot be cancelled within the transaction that has inserted it: enqueue it later, "
                f"or in an inner atomic() that you roll back: id={self._id}"
            )
        return False

    def announce(self) -> None:
        """Its transaction has committed."""
        _by_id.pop(self._id, None)
        self._announce()


def cancel_uncommitted(task_id: str) -> bool:
    """Cancels a task of this process that waits for a commit. Returns whether it is one."""
    found = _by_id.get(task_id)
    return found is not None and found.take_cancel()
