"""The handlers, hooks and schedules of a program, and how they are run."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import AsyncExitStack, asynccontextmanager
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, Protocol, TypeVar, Unpack, overload

from .. import hosting, log_text, system
from ..calls import Client, Job, Pool, Worker
from ..codec import Codec, json
from ..error import PonosError
from ..errors import ConflictError, InvalidError
from ..functions import open as open_client
from ..options import KindOptions, ScheduleOptions, TaskOptions, WorkOptions
from .arguments import Arguments
from .awaiting import is_async
from .connection import Connection, PinnedUrls, Shared
from .identity import Identity, calling_module
from .many_function import handler_for_many
from .middleware import Enqueue, Middleware
from .relay import Relay
from .retries import retried_if
from .task_function import TaskFunction, explain_missing_methods, handler_of

if TYPE_CHECKING:
    from .. import sync

V = TypeVar("V", default=Any)
P = ParamSpec("P")
R = TypeVar("R")
H = TypeVar("H", bound="Callable[[Job[Any]], object] | Callable[[sync.Job[Any]], object]")
Hook = TypeVar("Hook", bound=Callable[[], object])

_log = log_text.logger("ponos.worker")


class TaskDefaults(TaskOptions, KindOptions, total=False):
    """The options of `App.task`."""

    on_dead: str | Callable[..., object] | None  # type: ignore[misc]
    """A function of this app, or its kind. It gets a task for each dead letter, with the same arguments: see `KindOptions`."""
    retry_if: Callable[[Exception], bool] | None
    """Whether an error of the function gets the retries of its task. If not, the task is given up at once. Default: each does."""


class Decorator(Protocol):
    """What `app.task` returns if it is given a kind or defaults."""

    @overload
    def __call__(self, function: H, /) -> H: ...
    @overload
    def __call__(self, function: Callable[P, R], /) -> TaskFunction[P, R]: ...


class App(Generic[V]):
    """The handlers of a program for the tasks of a pool. The command `ponos worker module:app` runs them, in as many processes as
    you start. Nothing is opened before it is needed.

    `url` is that of `ponos.open`; `pool`, `codec` and `lease` are those of `client.pool`. Further options are those of `Pool.work`,
    such as `concurrency`, `versions` and `keep_done`.

        app = ponos.App("redis://localhost:6379", "mails", codec=ponos.json)

        @app.task
        async def send(to: str) -> str:
            return f"sent to {to}"
    """

    __match_args__ = ("url", "pool")

    url: str
    """The URL of the server."""
    pool: str
    """The name of the pool."""
    codec: Codec[V] | None
    """What encodes payloads and results. Default: `ponos.json` if the app has a task function, else bytes."""
    scope: str | None
    """The scope of the pool: see `Client.scope`."""
    lease: float | timedelta | None
    """How long a worker keeps its tasks without a heartbeat."""
    parts: int | None
    """Into how many parts the pool is divided."""
    spread_tenants: bool
    """Whether a pool with parts spreads the tasks of each tenant by key."""
    processes: int
    """How many child processes run the handlers, one task each. With 0, the worker runs them itself."""
    max_tasks: int | None
    """After how many tasks a child process is replaced."""
    max_memory: int | None
    """A child process is replaced if it holds more bytes than this after a task."""
    name: str | None
    """Tells its schedules from those of other apps on the pool. Without it, an app is known by its module and its kinds."""
    strict: bool
    """Whether task functions refuse the arguments that they otherwise warn of, such as text for an `int`."""
    options: WorkOptions
    """The options of its workers."""
    handlers: dict[str, Callable[[Any], object]]
    """The handlers by the kind of their tasks."""
    middleware: Middleware
    """What runs around its enqueues and handlers."""

    def __init__(
        self,
        url: str,
        pool: str,
        *,
        codec: Codec[V] | None = None,
        scope: str | None = None,
        lease: float | timedelta | None = None,
        parts: int | None = None,
        spread_tenants: bool = False,
        processes: int = 0,
        max_tasks: int | None = None,
        max_memory: int | None = None,
        name: str | None = None,
        strict: bool = False,
        **options: Unpack[WorkOptions],
    ) -> None:
        """Declares the app. It opens nothing yet.

        Args:
            codec: Encodes payloads and results. Default: `ponos.json` if the app has a task function, else bytes.
            scope: The scope of the pool: see `Client.scope`. Default: none.
            lease: How long a worker keeps its tasks without a heartbeat, in seconds. Default: 5 s.
            parts: Into how many parts the pool is divided, for Redis Cluster. Default: the stored number, or 1.
            spread_tenants: Whether a pool with parts spreads the tasks of each tenant by key.
            processes: How many child processes run the handlers, one task each. Default: 0, so the worker runs them itself.
            max_tasks: After how many tasks a child process is replaced. Default: no limit.
            max_memory: A child process is replaced if it holds more bytes than this after a task. Default: no limit.
            name: Tells its schedules from those of other apps on the pool. Default: it is known by its module and its kinds.
            strict: Whether task functions refuse the arguments that they otherwise warn of. Default: no.
        """
        _refuse_unknown(options, WorkOptions, "App")
        self.url, self.pool, self.codec, self.scope, self.lease = url, pool, codec, scope, lease
        self.parts = parts
        self.spread_tenants = spread_tenants
        self.processes, self.max_tasks, self.max_memory = processes, max_tasks, max_memory
        self.options, self.handlers, self.middleware = options, {}, Middleware()
        self.name = name
        self.strict = strict
        self._module = calling_module()
        #: What a child process imports before the modules of the app.
        self._first_modules: list[str] = []
        self._defaults: dict[str, TaskDefaults] = {}
        self._kinds: list[tuple[object, str]] = []
        self._schedules: dict[tuple[str | None, str], tuple[str, V, ScheduleOptions]] = {}
        self._starts: list[Callable[[], object]] = []
        self._stops: list[Callable[[], object]] = []
        self._urls = PinnedUrls()
        self._async = Shared(lambda url: hosting.run_in_own_loop(self._connect(url)))
        self._sync = Shared(self._connect_sync)

    @overload
    def task(self, kind: str | None = None, **defaults: Unpack[TaskDefaults]) -> Decorator: ...
    @overload
    def task(self, kind: H) -> H: ...
    @overload
    def task(self, kind: Callable[P, R]) -> TaskFunction[P, R]: ...

    def task(self, kind: Any = None, **defaults: Any) -> Any:
        """Makes a function the handler for tasks of a kind: `@app.task` for the kind with the name of the function, or
        `@app.task("mails.send")`. Options of `Pool.enqueue`, as in `@app.task(retries=3)`, are defaults for the tasks of
        this kind that the app adds. Those of `KindOptions`, such as `keep_checkpoints`, also apply to tasks that other
        programs add.

        A function with parameters of its own becomes a `TaskFunction`; it gets the job too if its first parameter is a `Job`.
        A function that takes only a job, as the handlers of `Pool.work` do, stays as it is. A single parameter without an
        annotation is the job. With `together`, the function takes a list of jobs, such as `list[ponos.Job[Cart]]`: see `ponos.many`.

        Errors: `InvalidError` if the kind has a handler, for a task function with `together` or in an app whose codec is not JSON,
        or if `on_dead` is a function that this app does not have.
        """
        _refuse_unknown(defaults, TaskDefaults, "task")
        if callable(kind):
            return self._register(None, defaults, kind)
        return partial(self._register, kind, defaults)

    @overload
    def workflow(self, kind: str | None = None, **defaults: Unpack[TaskDefaults]) -> Decorator: ...
    @overload
    def workflow(self, kind: H) -> H: ...
    @overload
    def workflow(self, kind: Callable[P, R]) -> TaskFunction[P, R]: ...

    def workflow(self, kind: Any = None, **defaults: Any) -> Any:
        """As `task` with `workflow=True`: a run that leaves the path of earlier runs stops before any effect.

        Errors: as `task`.
        """
        return self.task(kind, **(defaults | {"workflow": True}))

    def _register(self, kind: str | None, defaults: Any, function: Any) -> Any:
        kind = function.__name__ if kind is None else kind
        if kind in self.handlers:
            raise InvalidError(f"the kind {kind!r} has two handlers; give one of them another name")
        if callable(on_dead := defaults.get("on_dead")):
            defaults = defaults | {"on_dead": self._kind_of(on_dead)}
        if isinstance(function, TaskFunction):  # it gets a second kind
            function = function._function
        if defaults.get("together") is None:
            handler, function = self._handler_of(kind, function)
        else:
            handler = self._handler_for_many(kind, function, defaults.get("retry_if"))
        if (retry_if := defaults.get("retry_if")) is not None:
            if defaults.get("workflow"):
                raise InvalidError(
                    "an error that leaves a workflow is never retried: give retry_if to its steps"
                )
            handler = retried_if(retry_if, handler)
        if defaults:
            if not self._defaults:
                self.middleware._enqueue.insert(0, self._add_defaults)
            self._defaults[kind] = defaults
        self.handlers[kind] = handler
        self._kinds.append((function, kind))
        return function

    def _handler_of(self, kind: str, function: Any) -> tuple[Any, Any]:
        """The handler that calls a function, and what `task` returns for that."""
        arguments = Arguments(function, kind, self.strict)
        if arguments.is_handler:
            explain_missing_methods(function, kind)
            has_types = arguments.job_values is not None and self.codec in (None, json)
            return handler_of(function, arguments) if has_types else function, function
        if self.codec is not None and self.codec.name != json.name:
            raise InvalidError(f"{kind!r} takes its arguments as JSON: give the app codec=ponos.json")
        self.codec = self.codec or json
        return handler_of(function, arguments), TaskFunction(self, kind, function, arguments)

    def _handler_for_many(self, kind: str, function: Any, retry_if: Any) -> Any:
        arguments = Arguments(function, kind, self.strict, takes_many=True)
        if not arguments.is_handler:
            raise InvalidError(
                f"with together, {kind!r} takes a list of jobs and no arguments: write `jobs: list[ponos.Job]`"
            )
        explain_missing_methods(function, kind, takes_many=True)
        return handler_for_many(function, arguments, self.codec in (None, json), retry_if)

    def _kind_of(self, on_dead: object) -> str:
        for function, kind in self._kinds:
            if function == on_dead:
                return kind
        raise InvalidError(f"on_dead takes a kind, or what `task` of this app has returned, not {on_dead!r}")

    def _add_defaults(self, call: Enqueue) -> None:
        defaults = self._defaults.get(call.kind, {})
        of_task: Any = {
            name: value for name, value in defaults.items() if name in TaskOptions.__annotations__
        }
        call.options = of_task | call.options

    def on_start(self, hook: Hook) -> Hook:
        """Has a function called before the first task, in the worker and in each of its child processes. If it raises, the
        worker does not start."""
        self._starts.append(hook)
        return hook

    def on_stop(self, hook: Hook) -> Hook:
        """Has a function called after the last task, in the worker and in each child process that is not killed; the last
        one first. What it raises is logged."""
        self._stops.append(hook)
        return hook

    def schedule(self, name: str, kind: str, payload: V, **options: Unpack[ScheduleOptions]) -> None:
        """Declares a schedule, which each worker sets when it starts: see `Pool.schedule`. Its tasks have the defaults of
        their kind. A worker warns of a schedule that another release of the app has declared, and this one does not.

        Errors: `InvalidError` if the app has a schedule of this name.
        """
        _refuse_unknown(options, ScheduleOptions, "schedule")
        if (key := (options.get("tenant"), name)) in self._schedules:
            raise InvalidError(f"there are two schedules {name!r}; give one of them another name")
        self._schedules[key] = (kind, payload, options)

    async def open(self) -> Connection[Client, Pool[V]]:
        """The app's client and pool, which the first call in each process opens. All threads and event loops share them.

        Errors: those of `ponos.open` and `client.pool`; the next call tries again.
        """
        hosting.confine_running_loop()
        url = self._urls.get(self.url)
        if (connection := self._async.if_open(url)) is not None:
            return connection
        return await asyncio.wrap_future(self._async.get(url))

    def open_sync(self) -> Connection[sync.Client, sync.Pool[V]]:
        """As `open`, for code without an event loop."""
        url = self._urls.get(self.url)
        return self._sync.if_open(url) or self._sync.get(url).result()

    async def close(self) -> None:
        """Closes what `open` and `open_sync` have opened. A later call opens it again."""
        hosting.confine_running_loop()
        await hosting.wait_for_enqueues()
        await asyncio.to_thread(self.close_sync)

    def close_sync(self) -> None:
        """As `close`, for code without an event loop."""
        for waiting in self._sync.take():
            waiting.client.close()
        for awaited in self._async.take():
            hosting.run_in_own_loop(awaited.client.close())
        self._urls.forget()

    async def _connect(self, url: str) -> Connection[Client, Pool[V]]:
        client = await open_client(url)
        return Connection(client, self.middleware.wrap(await self._pool_of(client, self.codec)))

    def _connect_sync(self, url: str) -> Connection[sync.Client, sync.Pool[V]]:
        from .. import sync  # which most programs with an event loop never need

        client = sync.open(url)
        return Connection(client, self.middleware.wrap(self._pool_of(client, self.codec)))

    def _pool_of(self, client: Any, codec: Codec[Any] | None) -> Any:
        scope = client if self.scope is None else client.scope(self.scope)
        return scope.pool(
            self.pool, codec=codec, lease=self.lease, parts=self.parts, spread_tenants=self.spread_tenants
        )

    @asynccontextmanager
    async def work(self, **options: Unpack[WorkOptions]) -> AsyncIterator[Worker[V]]:
        """Runs a worker within `async with`, as `ponos worker` does: with hooks, schedules and child processes. These options
        replace those of the app.

        Errors: those of `open`, `Pool.schedule`, `Pool.work` and the start hooks; `InvalidError` if a child process cannot start.
        """
        options = self.options | options
        options["defaults"] = defaults = self._kind_defaults(options.get("defaults") or {})
        if self.processes:
            system.check_child_processes()
            if gathered := [kind for kind, given in defaults.items() if given.get("together")]:
                raise InvalidError(
                    f"a child process runs one task at a time: run {gathered[0]!r} in an app without processes"
                )
        elif self.max_tasks or self.max_memory:
            raise InvalidError("max_tasks and max_memory replace child processes: give processes too")
        connection = await self.open()
        pool, handlers = connection.pool, self.handlers
        relay = Relay(connection.client, pool)
        async with AsyncExitStack() as stack:
            for hook in self._starts:
                await _call(hook)
            stack.push_async_callback(self._stop)
            identity = Identity(self.name, self._module, handlers)
            await self._declare_schedules(pool, identity)
            await self._warn_of_former_schedules(pool, identity)
            if self.processes:
                from .processes import Processes  # and with it `multiprocessing`

                # The children run the middleware, and encode their results.
                pool = await self._pool_of(connection.client, hosting.passing_results(self.codec))
                children = Processes(self, connection.client, relay)
                stack.push_async_callback(children.close)
                await children.start()
                handlers = dict.fromkeys(self.handlers, children.run)
                options["concurrency"] = options.get("concurrency") or self.processes
            with relay.for_threads():
                worker = await stack.enter_async_context(pool.work(handlers, **options))
            yield worker

    async def _declare_schedules(self, pool: Pool[V], identity: Identity) -> None:
        for (_, name), (kind, payload, given) in self._schedules.items():
            options = ScheduleOptions(declared_by=identity.mark) | given
            try:
                await pool.schedule(name, kind, payload, **options)
            except ConflictError as newer:  # an older program still has to start, as in a rollback
                _log.warning("%s", newer)

    async def _warn_of_former_schedules(self, pool: Pool[V], identity: Identity) -> None:
        """None is ended: an old worker that restarts during a deploy would end those of the new release."""
        try:
            schedules = await pool.schedules()
        except PonosError as error:
            _log.warning("the worker starts without checking the schedules: %s", error)
            return
        for each in schedules:
            # Middleware or the defaults of its kind may have given it a tenant.
            is_declared = any((tenant, each.name) in self._schedules for tenant in (each.tenant, None))
            if identity.has_declared(each.declared_by) and not is_declared and not each.paused:
                tenant = f", tenant={each.tenant!r}" if each.tenant else ""
                _log.warning(
                    "the schedule %s still adds tasks, but this release of the app does not declare it: pool.unschedule(%s) ends it",
                    repr(each.name),
                    f"{each.name!r}{tenant}",
                )

    def _kind_defaults(self, given: Mapping[str, KindOptions]) -> dict[str, KindOptions]:
        """What a worker can apply of the options of `task`, beside the defaults that it was given."""
        defaults: dict[str, Any] = dict(given)
        for kind, options in self._defaults.items():
            own = {name: value for name, value in options.items() if name in KindOptions.__annotations__}
            defaults[kind] = defaults.get(kind, {}) | own
        return defaults

    async def _stop(self) -> None:
        for hook in reversed(self._stops):
            try:
                await _call(hook)
            except Exception:  # noqa: BLE001 (the other hooks still run)
                _log.exception("a stop hook failed")


async def _call(hook: Callable[[], object]) -> None:
    """A `def` hook runs in a thread, as a `def` handler does."""
    out = hook() if is_async(hook) else await asyncio.to_thread(hook)
    if inspect.iscoroutine(out):
        await out


def _refuse_unknown(options: Any, known: Any, function: str) -> None:
    """Fails where the mistake is, and not at the first task."""
    for name in options.keys() - known.__annotations__.keys():
        raise TypeError(f"{function}() got an unexpected keyword argument {name!r}")
