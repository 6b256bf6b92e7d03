"""The call that a task is running: `self.request`."""

from __future__ import annotations

import socket
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

from .. import sync
from .current import Proxy
from .exceptions import Retry
from .refusals import refuse_attribute


@dataclass
class Context:
    """What is known of a call. Its headers are attributes too."""

    id: str | None = None
    args: Sequence[Any] = ()
    kwargs: Mapping[str, Any] = field(default_factory=dict)
    retries: int = 0
    task: str | None = None
    headers: Mapping[str, Any] | None = None
    delivery_info: Mapping[str, Any] | None = None
    hostname: str = field(default_factory=socket.gethostname)
    is_eager: bool = False
    called_directly: bool = True
    #: The job of Ponos, in a worker.
    job: sync.Job[Any] | None = None
    #: What `Task.retry` has asked for. It counts even if the task catches its exception.
    retry: Retry | None = None
    #: The last `max_retries` that the task has given to `Task.retry`. It also holds for `autoretry_for`.
    _max_retries: int | None = None
    #: The last `state` and `meta` of `Task.update_state`.
    _own_state: dict[str, Any] | None = None
    #: Whether the next call of the task object is this one, and no call that its function makes.
    _awaits_call: bool = False

    def get(self, name: str, default: Any = None) -> Any:
        """An attribute or a header."""
        return getattr(self, name, default)

    def __getattr__(self, name: str) -> Any:
        headers = vars(self).get("headers") or {}
        return headers[name] if name in headers else refuse_attribute("request", name)


#: The tasks that run in this context with their calls, the innermost last.
_running: ContextVar[tuple[tuple[object, Context], ...]] = ContextVar("ponos_celery_tasks", default=())

current_task: Any = Proxy(lambda: next((task for task, _ in reversed(_running.get())), None))
"""The task that runs. It is false outside a task."""


def request_of(task: object) -> Context:
    """The innermost call of this task, or an empty one."""
    return next((request for each, request in reversed(_running.get()) if each is task), None) or Context()


def push(task: object, request: Context) -> None:
    """Makes it the innermost call."""
    _running.set((*_running.get(), (task, request)))


def pop() -> None:
    """Undoes `push`."""
    _running.set(_running.get()[:-1])


@contextmanager
def serving(task: object, request: Context) -> Iterator[None]:
    """`push` and `pop` around a block."""
    push(task, request)
    try:
        yield
    finally:
        pop()
