"""Warnings about writes within `atomic()` that a rollback does not undo.

These calls cannot wait for the commit, because their caller may wait for a result, or catch their errors.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from traceback import walk_stack

from .. import write_hook
from ..values.declared import warn_once
from .database import is_within_own_atomic, watch_connections

#: These only tell of a handler's work, or belong to a call that is reported itself.
_HARMLESS = {"job.progress", "job.log", "job.report_ready", "job.end_once", "job.join_called"}

_ON_COMMIT = "transaction.on_commit"
_ADDS_TASKS = {"enqueue", "enqueue_many", "enqueue_batch", "enqueue_batch_with", "enqueue_and_notify"}

#: What some operations have done, and what does the same with the transaction.
_WORDS = {
    "task.signal": (
        "a signal was sent",
        f"ponos.sync.submit(connection, task.signal_statement(...)) or {_ON_COMMIT}",
    ),
    "task.notify": ("a message was sent to a task", _ON_COMMIT),
    "task.cancel": ("a cancel was sent to a task", _ON_COMMIT),
}

#: The packages between the program's call and the write.
_LIBRARIES = {
    "ponos",
    "django",
    "django_tasks",
    "asyncio",
    "asgiref",
    "contextlib",
    "concurrent",
    "threading",
}


def watch_writes() -> None:
    """Has each write of this process checked."""
    if _warn not in write_hook.hooks:
        watch_connections()
        write_hook.hooks.append(_warn)


def _warn(operation: str, arguments: Sequence[object]) -> None:
    if operation in _HARMLESS or not is_within_own_atomic():
        return
    if operation.partition(".")[2] in _ADDS_TASKS:
        what, remedy = f"a task {arguments[0]!r} was added", f"enqueue_in(connection, ...) or {_ON_COMMIT}"
    else:
        what, remedy = _WORDS.get(operation, (f"a change by {operation} was made", _ON_COMMIT))
    warn_once(f"{_caller()}: {what} within atomic(), and stays after a rollback: use {remedy}")


def _caller() -> str:
    for frame, line in walk_stack(sys._getframe()):
        if frame.f_globals.get("__name__", "").partition(".")[0] not in _LIBRARIES:
            return f"{frame.f_code.co_filename}:{line}"
    return "a task of the event loop"
