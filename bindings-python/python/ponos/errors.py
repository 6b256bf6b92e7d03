"""@generated from the kinds of errors of the core by `make generate`: one class for each, by what a caller should do about it."""

from __future__ import annotations

import builtins

from .error import Interruption, PonosError


class InvalidError(PonosError, ValueError):
    """The call itself is wrong: a bad name, size, option or URL, or a value of another type. Correct the call."""

    kind = "invalid"
    """Its kind in lower case, the same in every language."""


class NotFoundError(PonosError):
    """What was asked for does not exist."""

    kind = "not_found"
    """Its kind in lower case, the same in every language."""


class ConflictError(PonosError):
    """A condition of the write did not hold; nothing has changed. Read again and decide again."""

    kind = "conflict"
    """Its kind in lower case, the same in every language."""


class ClosedError(PonosError):
    """The client, the map or the stream is closed. Open it again."""

    kind = "closed"
    """Its kind in lower case, the same in every language."""


class TimeoutError(PonosError, builtins.TimeoutError):
    """The call took too long. If `maybe_applied` is true, read before you repeat a write that is not idempotent."""

    kind = "timeout"
    """Its kind in lower case, the same in every language."""


class UnavailableError(PonosError, ConnectionError):
    """The engine cannot be reached, or the connection was lost during the call. Local reads still work; try again
    later. If `maybe_applied` is true, read before you repeat a write that is not idempotent.
    """

    kind = "unavailable"
    """Its kind in lower case, the same in every language."""


class QuorumError(PonosError):
    """Not enough peers of a ring have answered in time. Try again, or ask for fewer; if `maybe_applied` is true,
    read before you repeat a write that is not idempotent.
    """

    kind = "quorum"
    """Its kind in lower case, the same in every language."""


class LimitedError(PonosError):
    """A limit was reached. Wait, or ask for less."""

    kind = "limited"
    """Its kind in lower case, the same in every language."""


class FencedError(PonosError):
    """Another consumer or worker owns the event or the task now. Stop working on it."""

    kind = "fenced"
    """Its kind in lower case, the same in every language."""


class InternalError(PonosError):
    """A bug in Ponos or in the engine. Please report it."""

    kind = "internal"
    """Its kind in lower case, the same in every language."""


class SuspendedError(Interruption):
    """The task waits without a worker, and its handler is called again when the wait is over. Pass this error on,
    and undo nothing.
    """

    kind = "suspended"
    """Its kind in lower case, the same in every language."""


class TaskCancelledError(PonosError):
    """The task of a workflow is cancelled or has expired. Undo its steps, and then pass this error on."""

    kind = "task_cancelled"
    """Its kind in lower case, the same in every language."""


__all__ = [
    "ClosedError",
    "ConflictError",
    "FencedError",
    "InternalError",
    "InvalidError",
    "LimitedError",
    "NotFoundError",
    "QuorumError",
    "SuspendedError",
    "TaskCancelledError",
    "UnavailableError",
]
