"""Warnings about calls within `atomic()` that a rollback does not undo.

These calls cannot wait for the commit, because their caller may wait for a result, or catch their errors.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any

from .. import sync
from ..values.declared import warn_once
from .database import is_within_own_atomic

Method = Callable[..., sync.Task[Any]]


def warn_of_enqueue(kind: str) -> None:
    """Warns if a task of this kind is added within `atomic()`."""
    _warn(f"a task {kind!r} was added", "enqueue_in(connection, ...) or transaction.on_commit")


def _warn(what: str, remedy: str) -> None:
    if is_within_own_atomic():
        warn_once(f"{what} within atomic(), and stays after a rollback: use {remedy}")


class _WarningTask(sync.Task[Any]):
    """A task that warns if its handler is told something within `atomic()`."""

    __slots__ = ()

    def signal(self, name: str, value: object) -> None:
        """See `ponos.sync.Task.signal`."""
        remedy = "ponos.sync.submit(connection, task.signal_statement(...)) or transaction.on_commit"
        _warn("a signal was sent", remedy)
        super().signal(name, value)

    def notify(self, name: str, value: object) -> None:
        """See `ponos.sync.Task.notify`."""
        _warn("a message was sent to a task", "transaction.on_commit")
        super().notify(name, value)

    def cancel(self) -> None:
        """See `ponos.sync.Task.cancel`."""
        _warn("a cancel was sent to a task", "transaction.on_commit")
        super().cancel()


def _with_warning_task(method: Method) -> Method:
    @wraps(method)
    def call(*args: Any, **named: Any) -> sync.Task[Any]:
        task = method(*args, **named)
        task.__class__ = _WarningTask
        return task

    return call


class _WarningPool(sync.Pool[Any]):
    """A pool that returns a `_WarningTask` in place of a task."""

    __slots__ = ()

    task = _with_warning_task(sync.Pool.task)
    resident = _with_warning_task(sync.Pool.resident)
    trigger = _with_warning_task(sync.Pool.trigger)
    enqueue = _with_warning_task(sync.Pool.enqueue)
    enqueue_and_notify = _with_warning_task(sync.Pool.enqueue_and_notify)
    dispatch = _with_warning_task(sync.Pool.dispatch)


def add_warnings(pool: object) -> None:
    """Makes the tasks of a `ponos.sync.Pool` warn. Other pools stay as they are: code on an event loop has no `atomic()`."""
    if isinstance(pool, sync.Pool):
        pool.__class__ = _WarningPool
