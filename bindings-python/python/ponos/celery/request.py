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
from .refusals import refuse, refuse_attribute

#: The fields of Celery's request that only the canvas and refused options fill.
_ALWAYS_NONE = {"callbacks", "chain", "chord", "errbacks", "group", "group_index", "soft_time_limit"}

#: Those that may have a value there, and have none here.
_LACKING = {"argsrepr", "children", "eta", "expires", "ignore_result", "kwargsrepr", "origin", "properties"}
_LACKING |= {"reply_to", "shadow", "time_limit", "timelimit"}


@dataclass
class Run:
    """What an attempt has asked for so far. The calls that its function makes of its own task share it."""

    #: The payload that it was called with, as plain JSON.
    call: Mapping[str, Any] = field(default_factory=dict)
    #: What `Task.retry` has raised. It counts even if the task catches its exception.
    retry: Retry | None = None
    #: The `args`, `kwargs`, `headers` and `retries` of that retry.
    next_call: dict[str, Any] | None = None
    #: The last `max_retries` that the task has given to `Task.retry`. It also holds for `autoretry_for`.
    max_retries: int | None = None
    #: The last `state` and `meta` of `Task.update_state`.
    own_state: dict[str, Any] | None = None
    #: Its state, once the function has ended.
    outcome: str | None = None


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
    root_id: str | None = None
    parent_id: str | None = None
    correlation_id: str | None = None
    #: The job of Ponos, in a worker.
    job: sync.Job[Any] | None = None
    _run: Run = field(default_factory=Run)
    #: Whether the next call of the task object is this one, and no call that its function makes.
    _awaits_call: bool = False

    def get(self, name: str, default: Any = None) -> Any:
        """An attribute or a header."""
        return getattr(self, name, default)

    def _with(self, **fields: Any) -> Context:
        """A copy with these fields."""
        made = Context()
        vars(made).update(vars(self) | fields)
        return made

    def __getattr__(self, name: str) -> Any:
        headers = vars(self).get("headers") or {}
        if name in headers or name in _ALWAYS_NONE:
            return headers.get(name)
        # `get` and `getattr` would turn an `AttributeError` into a default that is wrong.
        if name in _LACKING and not self.called_directly:
            refuse(f"request.{name}", "request")
        refuse_attribute("request", name)


#: The tasks that run in this context with their calls, the innermost last.
_running: ContextVar[tuple[tuple[object, Context], ...]] = ContextVar("ponos_celery_tasks", default=())

#: The attempts in all threads of this process, by their app and id.
_attempts: dict[tuple[object, str | None], Context] = {}

current_task: Any = Proxy(lambda: next((task for task, _ in reversed(_running.get())), None))
"""The task that runs. It is false outside a task."""


def request_of(task: object) -> Context:
    """The innermost call of this task, or an empty one."""
    return next((request for each, request in reversed(_running.get()) if each is task), None) or Context()


def innermost() -> Context:
    """The call of `current_task`, or an empty one."""
    return next((request for _, request in reversed(_running.get())), None) or Context()


def innermost_attempt() -> Context | None:
    """The innermost call that is no plain call of a function."""
    return next((request for _, request in reversed(_running.get()) if not request.called_directly), None)


def attempt_by_id(app: object, task_id: str) -> Context | None:
    """The attempt of this task, if a thread of this process runs it."""
    return _attempts.get((app, task_id))


def push(task: object, request: Context) -> None:
    """Makes it the innermost call."""
    _running.set((*_running.get(), (task, request)))


def pop(task: object) -> None:
    """Undoes the last `push` of this task."""
    calls = _running.get()
    if places := [place for place, (each, _) in enumerate(calls) if each is task]:
        _running.set(calls[: places[-1]] + calls[places[-1] + 1 :])


@contextmanager
def serving(task: object, request: Context) -> Iterator[None]:
    """`push` and `pop` around a block."""
    push(task, request)
    try:
        yield
    finally:
        pop(task)


@contextmanager
def attempting(task: Any, request: Context) -> Iterator[None]:
    """As `serving`, and other threads find the call by its id."""
    key = task.app, request.id
    _attempts[key] = request
    try:
        with serving(task, request):
            yield
    finally:
        _attempts.pop(key, None)
