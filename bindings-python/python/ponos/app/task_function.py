"""Functions whose calls are tasks."""

from __future__ import annotations

import copy
import inspect
from collections.abc import Awaitable, Callable, Coroutine
from datetime import timedelta
from functools import partial, update_wrapper
from typing import TYPE_CHECKING, Any, Concatenate, Generic, ParamSpec, Self, TypeVar, Unpack, overload

from .. import hosting
from ..calls import Job
from ..errors import InvalidError
from ..options import TaskOptions
from .arguments import Arguments
from .awaiting import is_async, on_event_loop, then
from .enqueued import Enqueued
from .typed_job import TypedJob

if TYPE_CHECKING:
    from .. import sync
    from .interface import Application

P = ParamSpec("P")
R = TypeVar("R", covariant=True)  # noqa: PLC0105 (it is shown in the messages of type checkers)
Q = ParamSpec("Q")
T = TypeVar("T")


class TaskFunction(Generic[P, R]):
    """What `@app.task` makes of a function with parameters of its own. To call it runs the function here.

    Its payload is a JSON object with the arguments by name, such as `{"x": 4, "y": 4}`. The arguments and the result are
    restored by their annotations: dataclasses, pydantic models, enums, dates, UUIDs, decimals, and containers and unions of them.

        app = ponos.App("memory://", "sums")

        @app.task(retries=3)
        def add(x: int, y: int) -> int:
            return x + y

        async with app.work():
            task = await add.enqueue(4, 4)
            assert await task.result() == 8
    """

    kind: str
    """The kind of its tasks."""

    def __init__(self, app: Application, kind: str, function: Callable[P, R], arguments: Arguments) -> None:
        update_wrapper(self, function, updated=())
        self.kind, self._app, self._function, self._arguments = kind, app, function, arguments
        self._options: TaskOptions = {}

    def __call__(self, /, *args: P.args, **named: P.kwargs) -> R:
        return self._function(*args, **named)

    # The caller gives no job, and the result is that of the coroutine.
    @overload
    def enqueue(
        self: TaskFunction[Concatenate[Job[Any], Q], Coroutine[Any, Any, T]],
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Enqueued[T]: ...
    @overload
    def enqueue(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], T], /, *args: Q.args, **named: Q.kwargs
    ) -> Enqueued[T]: ...
    @overload
    def enqueue(
        self: TaskFunction[Q, Coroutine[Any, Any, T]], /, *args: Q.args, **named: Q.kwargs
    ) -> Enqueued[T]: ...
    @overload
    def enqueue(self, /, *args: P.args, **named: P.kwargs) -> Enqueued[R]: ...

    def enqueue(self, /, *args: Any, **named: Any) -> Enqueued[Any]:
        """Adds a task that calls the function with these arguments. On an event loop, `await` it; elsewhere it waits itself.

        Errors: `TypeError` for arguments that the function does not take, or that would arrive changed; those of `Pool.enqueue`.
        """
        payload, restore = self.payload(*args, **named), self._arguments.returned.read_result
        if not on_event_loop():
            return Enqueued(self._app.open_sync().pool.enqueue(self.kind, payload, **self._options), restore)
        # At once, so that a `def` function that is called on an event loop loses no task.
        return Enqueued(hosting.AddingTask(self.kind, self._app.open, partial(self._add, payload)), restore)

    def _add(self, payload: object, connection: Any) -> Any:
        return connection.pool.enqueue(self.kind, payload, **self._options)

    @overload
    def enqueue_in(
        self: TaskFunction[Concatenate[Job[Any], Q], Coroutine[Any, Any, T]],
        connection: object,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Enqueued[T]: ...
    @overload
    def enqueue_in(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], T],
        connection: object,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Enqueued[T]: ...
    @overload
    def enqueue_in(
        self: TaskFunction[Q, Coroutine[Any, Any, T]], connection: object, /, *args: Q.args, **named: Q.kwargs
    ) -> Enqueued[T]: ...
    @overload
    def enqueue_in(self, connection: object, /, *args: P.args, **named: P.kwargs) -> Enqueued[R]: ...

    def enqueue_in(self, connection: object, /, *args: Any, **named: Any) -> Enqueued[Any]:
        """As `enqueue`, in the Postgres transaction of a connection: the task exists when that commits. `await` it if the
        connection is async. See `Pool.enqueue_statement` for what differs, and `ponos.submit` and `ponos.sync.submit` for the drivers.

        Errors: `TypeError` as in `enqueue`, and for what is no connection; those of `Pool.enqueue_statement` and of the driver.
        """
        runner = hosting.runner_of(connection)
        payload, restore = self.payload(*args, **named), self._arguments.returned.read_result

        def add(opened: Any) -> Any:
            return opened.pool._add_by(runner.run, self.kind, payload, self._options)

        async def enqueue_in() -> Any:
            return await add(await self._app.open())

        # Not in the background as `enqueue`: the statement could then run after its transaction has ended.
        return Enqueued(enqueue_in() if runner.is_async else add(self._app.open_sync()), restore)

    @overload
    def call(
        self: TaskFunction[Concatenate[Job[Any], Q], Coroutine[Any, Any, T]],
        job: Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Coroutine[Any, Any, T]: ...
    @overload
    def call(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], T],
        job: Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Coroutine[Any, Any, T]: ...
    @overload
    def call(
        self: TaskFunction[Q, Coroutine[Any, Any, T]],
        job: Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Coroutine[Any, Any, T]: ...
    @overload
    def call(
        self, job: Job[Any], name: str, /, *args: P.args, **named: P.kwargs
    ) -> Coroutine[Any, Any, R]: ...
    @overload
    def call(
        self: TaskFunction[Concatenate[Job[Any], Q], Coroutine[Any, Any, T]],
        job: sync.Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> T: ...
    @overload
    def call(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], T],
        job: sync.Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> T: ...
    @overload
    def call(
        self: TaskFunction[Q, Coroutine[Any, Any, T]],
        job: sync.Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> T: ...
    @overload
    def call(self, job: sync.Job[Any], name: str, /, *args: P.args, **named: P.kwargs) -> R: ...

    def call(self, job: Any, name: str, /, *args: Any, **named: Any) -> Any:
        """Calls the function in a child task of this job, once for all runs, and returns its result: see `Job.call`. It is awaited
        if the calls of the job are.

        Errors: `TypeError` as in `enqueue`; those of `Job.call`.
        """
        result = job.call(name, self.kind, self.payload(*args, **named), **self._options)
        return then(result, self._arguments.returned.read_result)

    @overload
    def start(
        self: TaskFunction[Concatenate[Job[Any], Q], object],
        job: Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Coroutine[Any, Any, str]: ...
    @overload
    def start(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], object],
        job: Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> Coroutine[Any, Any, str]: ...
    @overload
    def start(
        self, job: Job[Any], name: str, /, *args: P.args, **named: P.kwargs
    ) -> Coroutine[Any, Any, str]: ...
    @overload
    def start(
        self: TaskFunction[Concatenate[Job[Any], Q], object],
        job: sync.Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> str: ...
    @overload
    def start(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], object],
        job: sync.Job[Any],
        name: str,
        /,
        *args: Q.args,
        **named: Q.kwargs,
    ) -> str: ...
    @overload
    def start(self, job: sync.Job[Any], name: str, /, *args: P.args, **named: P.kwargs) -> str: ...

    def start(self, job: Any, name: str, /, *args: Any, **named: Any) -> Any:
        """As `call`, but it returns the id of the child at once: see `Job.start`."""
        return job.start(name, self.kind, self.payload(*args, **named), **self._options)

    @overload
    def join(
        self: TaskFunction[Q, Coroutine[Any, Any, T]],
        job: Job[Any],
        name: str,
        /,
        *,
        timeout: float | timedelta | None = None,
    ) -> Coroutine[Any, Any, T]:
        """Waits for the child that `start` has added under this name, and returns its result: see `Job.join`.

        Args:
            timeout: How long to wait for it. In seconds. Default: no limit.
        """

    @overload
    def join(
        self, job: Job[Any], name: str, /, *, timeout: float | timedelta | None = None
    ) -> Coroutine[Any, Any, R]: ...
    @overload
    def join(
        self: TaskFunction[Q, Coroutine[Any, Any, T]],
        job: sync.Job[Any],
        name: str,
        /,
        *,
        timeout: float | timedelta | None = None,
    ) -> T: ...
    @overload
    def join(self, job: sync.Job[Any], name: str, /, *, timeout: float | timedelta | None = None) -> R: ...

    def join(self, job: Any, name: str, /, *, timeout: float | timedelta | None = None) -> Any:
        """Waits for the child that `start` has added under this name, and returns its result: see `Job.join`."""
        return then(job.join(name, timeout=timeout), self._arguments.returned.read_result)

    def options(self, *, timeout: float | timedelta | None = None, **options: Unpack[TaskOptions]) -> Self:
        """The same function with these options of `Pool.enqueue`: `add.options(delay=60).enqueue(4, 4)`.

        Args:
            timeout: That of `Job.call`, which only `call` takes. In seconds. Default: no limit.
        """
        other = copy.copy(self)
        other._options = self._options | options
        if timeout is not None:
            other._options["timeout"] = timeout  # type: ignore[typeddict-unknown-key]
        return other

    @overload
    def payload(
        self: TaskFunction[Concatenate[Job[Any], Q], object], /, *args: Q.args, **named: Q.kwargs
    ) -> Any: ...
    @overload
    def payload(
        self: TaskFunction[Concatenate[sync.Job[Any], Q], object], /, *args: Q.args, **named: Q.kwargs
    ) -> Any: ...
    @overload
    def payload(self, /, *args: P.args, **named: P.kwargs) -> Any: ...

    def payload(self, /, *args: Any, **named: Any) -> Any:
        """The payload of a call, for `App.schedule`, `job.enqueue` or `Pool.enqueue_many`."""
        return self._arguments.payload(args, named)

    def __repr__(self) -> str:
        return f"<ponos.TaskFunction {self.kind!r}>"


def explain_missing_methods(handler: object, kind: str, takes_many: bool = False) -> None:
    """Gives a plain handler the methods of a task function, which say why it is none."""
    if not inspect.isfunction(handler):
        return
    refuse = _refuse_method_of_many if takes_many else _refuse_method
    for method, member in vars(TaskFunction).items():
        if callable(member) and not method.startswith("_"):
            vars(handler).setdefault(method, partial(refuse, handler, kind, method))


def _refuse_method(handler: Any, kind: str, method: str, /, *_args: object, **_named: object) -> None:
    name = handler.__name__
    parameter = next(iter(hosting.signature_of(handler).parameters), "job")
    example = "job: ponos.Job, user_id: int" if parameter == "job" else f"{parameter}: str"
    raise AttributeError(
        f"{name} has no {method}, because its parameter {parameter} gets the job: annotate its arguments, "
        f"as in `def {name}({example})`, or write `pool.enqueue({kind!r}, payload)`"
    )


def _refuse_method_of_many(handler: Any, kind: str, method: str, /, *_args: object, **_named: object) -> None:
    raise AttributeError(
        f"{handler.__name__} has no {method}, because it takes a list of jobs: write `pool.enqueue({kind!r}, payload)`"
    )


def handler_of(function: Callable[..., Any], arguments: Arguments) -> Callable[[Any], object]:
    """The handler that calls a function with the arguments in the payload of its job, and with the types that it declares."""

    def begin(job: Any) -> Any:
        given = job if arguments.job_values is None else TypedJob(job, arguments.job_values)
        if arguments.is_handler:
            return function(given)
        try:
            with hosting.restoring():
                payload = job.payload
            args, named = arguments.call(payload)
        except (TypeError, InvalidError) as error:  # a worker of another release may be able to read it
            job.decline(f"its payload does not fit the function: {str(error)[:1_000]!a}")
            return None
        return function(*[given][: arguments.takes_job], *args, **named)

    def result(job: Any, value: object) -> Any:
        try:
            return None if value is None else arguments.returned.write_result(value)
        except Exception as error:  # noqa: BLE001 (the work is done, and must not run again)
            hosting.refuse_result(job, error)
            return None

    async def finish(job: Any, work: Awaitable[object]) -> Any:
        return result(job, await work)

    def called(job: Any) -> Any:
        out = begin(job)
        return (
            finish(job, out)
            if inspect.isawaitable(out) and not isinstance(out, Enqueued)
            else result(job, out)
        )

    async def awaited(job: Any) -> Any:
        work = begin(job)
        return None if work is None else await finish(job, work)

    handler = awaited if is_async(function) else called
    handler.__module__ = getattr(function, "__module__", __name__)
    return handler
