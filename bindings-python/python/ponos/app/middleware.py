"""Code of the program that runs around each enqueue and around each handler."""

from __future__ import annotations

import copy
import inspect
from collections.abc import Awaitable, Callable, Mapping
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass
from functools import partial
from typing import Any, Literal, Self, TypeVar, cast

from .. import hosting
from ..calls import Job, Pool
from ..options import TaskOptions
from .awaiting import is_async, on_event_loop, then

F = TypeVar("F", bound=Callable[[Any], object])
P = TypeVar("P")
Around = Callable[[Any], Any]

#: The methods that add tasks, and what each takes before its options.
ADDING = {
    "enqueue": ("kind", "payload"),
    "enqueue_statement": ("kind", "payload"),
    "enqueue_and_notify": ("kind", "payload", "name", "message"),
    "enqueue_many": ("kind", "payloads"),
    "enqueue_batch": ("kind", "payloads", "then", "then_payload"),
    "enqueue_batch_with": ("kind", "payloads", "then", "then_payload"),
    "schedule": ("name", "kind", "payload"),
    "call": ("name", "kind", "payload"),
    "start": ("name", "kind", "payload"),
}


@dataclass
class Enqueue:
    """A call that adds tasks, as middleware sees it. What is changed before the `yield` is what is sent."""

    method: Literal[
        "enqueue", "enqueue_many", "enqueue_batch", "enqueue_batch_with", "schedule", "call", "start"
    ]
    """The method that was called. It is "enqueue" also for `enqueue_and_notify`, and for a task in a transaction of the program."""
    kind: str
    """The kind of the tasks."""
    payloads: list[Any]
    """Their payloads: one, unless the method takes many."""
    options: TaskOptions
    """The options that were given."""


class Middleware:
    """Functions that run around each enqueue and each handler, the first one outermost. Each `App` has one.

    A function is a generator that yields once, or returns a context manager. If it returns nothing, it only runs before.
    It runs where the caller or the handler runs. An `async def` one serves only what is awaited.

        middleware = ponos.Middleware()

        @middleware.around_enqueue
        def urgent(call):
            call.options.setdefault("priority", 9)
            yield

        client = await ponos.open("memory://")
        mails = middleware.wrap(await client.pool("mails", codec=ponos.json))
        await mails.enqueue("send", "ann")
    """

    def __init__(self) -> None:
        self._enqueue: list[Around] = []
        self._handler: list[Around] = []
        #: A framework's defaults. They fill in what all other functions have left open.
        self._last: list[Around] = []
        #: A framework's kind and priority for the last task of a batch, if it has declared that.
        self._declaration_of: Callable[[str], tuple[str, int] | None] = lambda _: None

    def around_enqueue(self, function: F) -> F:
        """Adds a function that takes an `Enqueue`. It runs around `enqueue`, `enqueue_many`, `enqueue_batch`, `enqueue_batch_with`,
        `enqueue_and_notify` and `schedule` of a pool, and around `enqueue`, `call` and `start` of a job.
        If it raises before its `yield`, nothing is added.

        It also runs around `Pool.enqueue_statement`, which is never awaited, and `TaskFunction.enqueue_in`. It then ends before the commit.

        It ends before `call` waits for the child. Each run of a task passes it again, though only the first adds the child."""
        self._enqueue.append(_as_context(function))
        return function

    def around_handler(self, function: F) -> F:
        """Adds a function that takes the job. What the handler raises is raised at its `yield`; if it catches that, the task is
        done, without a result."""
        self._handler.append(_as_context(function))
        return function

    def wrap(self, pool: P) -> P:
        """The same `ponos.Pool` or `ponos.sync.Pool`, with this middleware around its enqueues and the handlers of its `work`."""
        return cast(P, _Wrapped(pool, self))

    def _sees_enqueues(self) -> bool:
        return bool(self._enqueue or self._last)

    def _enqueue_layers(self) -> list[Around]:
        return [*self._enqueue, *self._last]

    def _wrap_handler(self, handler: Around) -> Around:
        if not callable(handler) or not (self._sees_enqueues() or self._handler):
            return handler

        def run(job: Any) -> Any:
            return then(handler(job), hosting.keep_result)

        async def awaited(job: Any) -> Any:
            job = self.wrap(job) if self._sees_enqueues() else job
            return await _awaited_within([*self._handler, _FailureContext], job, partial(run, job))

        def called(job: Any) -> Any:
            job = self.wrap(job) if self._sees_enqueues() else job
            return _called_within([*self._handler, _FailureContext], job, partial(run, job))

        return awaited if is_async(handler) else called


class _FailureContext:
    """The innermost layer around a handler, so that its failure is logged with the context of all other layers."""

    def __init__(self, job: object) -> None:
        pass

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        if error is not None:
            hosting.keep_failure_context()


class _Wrapped:
    """A pool or a job whose enqueues pass the middleware."""

    def __init__(self, inner: Any, middleware: Middleware) -> None:
        self._inner, self._middleware = inner, middleware

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        return self._inner.__class__

    def __getattr__(self, name: str) -> Any:
        member = getattr(self._inner, name)
        if name in ADDING and self._middleware._sees_enqueues():
            return partial(self._add, name)
        return self._work if name == "work" else member

    def _gathered(self) -> list[Any]:
        return [self._middleware.wrap(job) for job in self._inner._gathered()]

    def _work(self, handlers: Mapping[str, Around], **options: Any) -> Any:
        wrapped = {kind: self._middleware._wrap_handler(handler) for kind, handler in handlers.items()}
        return self._inner.work(wrapped, **options)

    def _add(self, method: Any, /, *args: Any, **options: Any) -> Any:
        inner, names = self._inner, ADDING[method]
        given = dict(zip(names, args, strict=False))
        given |= {name: options.pop(name) for name in names[len(args) :] if name in options}
        if len(args) > len(names) or len(given) < len(names):
            return getattr(inner, method)(
                *args, **dict(list(given.items())[len(args) :]), **options
            )  # it says why
        payloads = (
            list(hosting.checked_items(given["payloads"])) if "payloads" in given else [given["payload"]]
        )
        result_type = options.pop("type", None) if method == "call" else None
        timeout = options.pop("timeout", None) if method == "call" else None
        if timeout is not None:
            hosting.check_timeout(inner, timeout)
        is_statement = method == "enqueue_statement"
        # Middleware for an enqueue has to run however the task is added.
        shown: Any = "enqueue" if is_statement or method == "enqueue_and_notify" else method
        call = Enqueue(shown, given["kind"], payloads, cast(TaskOptions, options))

        def send() -> Any:
            changed: dict[str, Any] = (
                {"payloads": call.payloads} if "payloads" in given else {"payload": call.payloads[0]}
            )
            add = inner.start if method == "call" else getattr(inner, method)
            if "then" in given and (declared := self._middleware._declaration_of(given["then"])):
                add = partial(inner.enqueue_batch_with, then_priority=declared[1])
                changed["then"] = declared[0]
            return add(**(given | changed | {"kind": call.kind}), **call.options)

        is_awaited = isinstance(inner, Pool) or (isinstance(inner, Job) and on_event_loop())
        within = _awaited_within if is_awaited and not is_statement else _called_within
        added = within(self._middleware._enqueue_layers(), call, send)
        if method == "call":
            return then(added, lambda _: hosting.join_called(inner, given["name"], result_type, timeout))
        return added

    def _add_by(self, run: Around, kind: str, payload: object, options: TaskOptions) -> Any:
        """Adds a task by a function that runs its statement, and returns the task. Both are awaited if the pool's calls are."""
        inner = self._inner
        call = Enqueue("enqueue", kind, [payload], options.copy())

        def send() -> Any:
            statement = inner.enqueue_statement(call.kind, call.payloads[0], **call.options)
            return then(run(statement), lambda _: inner.task(statement.task_id))

        within = _awaited_within if isinstance(inner, Pool) else _called_within
        return within(self._middleware._enqueue_layers(), call, send)

    def _prepare(
        self, kind: str, payload: object, options: TaskOptions
    ) -> tuple[str, Callable[[], Any]] | None:
        """Passes the middleware and the checks of `enqueue` now. Returns the id, and the function that sends the task.

        It returns `None` if middleware has caught an error of the checks."""
        inner = self._inner
        call = Enqueue("enqueue", kind, [payload], options.copy())

        def check() -> tuple[str, Callable[[], Any]]:
            # Middleware may go on to change what it was given.
            kind, payload, options = call.kind, copy.deepcopy(call.payloads[0]), call.options.copy()
            return hosting.check_enqueue(inner, kind, payload, options), partial(
                inner.enqueue, kind, payload, **options
            )

        prepared: tuple[str, Callable[[], Any]] | None = _called_within(
            self._middleware._enqueue_layers(), call, check
        )
        return prepared

    def __repr__(self) -> str:
        return repr(self._inner)

    # Python looks for these in the class alone.
    def __iter__(self) -> Any:
        return iter(self._inner)

    def __aiter__(self) -> Any:
        return aiter(self._inner)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *why: object) -> None:
        self._inner.__exit__(*why)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *why: object) -> None:
        await self._inner.__aexit__(*why)


def _as_context(function: Around) -> Around:
    if inspect.isgeneratorfunction(function):
        return contextmanager(function)
    return asynccontextmanager(function) if inspect.isasyncgenfunction(function) else function


async def _awaited_within(layers: list[Around], subject: object, run: Callable[[], Awaitable[Any]]) -> Any:
    async with AsyncExitStack() as stack:
        for layer in layers:
            context = layer(subject)
            if inspect.iscoroutine(context):
                context = await context
            if hasattr(context, "__aenter__"):
                await stack.enter_async_context(context)
            elif context is not None:
                stack.enter_context(context)
        return await run()


def _called_within(layers: list[Around], subject: object, run: Callable[[], Any]) -> Any:
    with ExitStack() as stack:
        for layer in layers:
            context = layer(subject)
            if inspect.iscoroutine(context):
                context.close()
            if hasattr(context, "__enter__"):
                stack.enter_context(context)
            elif context is not None:
                name = getattr(layer, "__name__", layer)
                raise TypeError(
                    f"the middleware {name} cannot run around what is not awaited: write it as a `def` generator"
                )
        out = run()
        # A `def` handler may leave its work to a coroutine.
        return _leave_after(stack.pop_all(), out) if inspect.iscoroutine(out) else out


async def _leave_after(stack: ExitStack[Any], work: Awaitable[Any]) -> Any:
    with stack:
        return await work
