"""The exceptions that Celery code raises and catches."""

from __future__ import annotations

from datetime import datetime


class CeleryError(Exception):
    """The base of the others."""


class Unsupported(CeleryError, NotImplementedError):
    """An option or a call of Celery that this module lacks. The message names its equivalent."""


class ImproperlyConfigured(CeleryError):
    """A setting is missing or wrong."""


class EncodeError(CeleryError, TypeError):
    """An argument or a result is not JSON."""


class QueueNotFound(CeleryError, KeyError):
    """A queue is not in `task_queues`, and `task_create_missing_queues` is off."""


class Retry(CeleryError):
    """What `Task.retry` raises."""

    message: str | None
    """Its text."""
    exc: BaseException | None
    """The cause of the retry."""
    when: float | datetime | None
    """The pause in seconds, or the time of the retry."""

    def __init__(
        self,
        message: str | None = None,
        exc: BaseException | None = None,
        when: float | datetime | None = None,
    ) -> None:
        super().__init__(message or f"the task is retried: {exc!r}")
        self.message = message
        self.exc = exc
        self.when = when


class Ignore(CeleryError):
    """Ends a task without a result."""


class Reject(CeleryError):
    """It is refused when it is made."""

    def __init__(self, *_args: object, **_named: object) -> None:
        raise Unsupported("ponos.celery does not have Reject: call self.retry, or raise Ignore")


class TaskError(CeleryError):
    """A task has failed without an exception of its own: its time was over, or its process has died."""


class MaxRetriesExceededError(CeleryError):
    """`Task.retry` without an exception has found the retries used up."""


class TaskRevokedError(CeleryError):
    """The task was revoked, or has expired."""


class TimeoutError(CeleryError):
    """`AsyncResult.get` has waited for its `timeout`."""


class SoftTimeLimitExceeded(CeleryError):
    """It is never raised, because `soft_time_limit` is refused."""


TimeLimitExceeded = TaskError
"""The same as `TaskError`."""
WorkerLostError = TaskError
"""The same as `TaskError`."""
