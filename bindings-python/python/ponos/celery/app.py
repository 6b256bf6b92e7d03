"""The app: its settings, its tasks, and the pool that stores their calls."""

from __future__ import annotations

import os
import pkgutil
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any, NoReturn, cast, overload

from .. import App, json, log_text
from .calls import translate
from .canvas import Signature
from .current import Proxy, current
from .declaring import check_task, make_task, name_of
from .exceptions import ImproperlyConfigured
from .refusals import refuse, refuse_attribute
from .request import innermost_attempt, request_of
from .result import AsyncResult
from .retrying import accept_retry, is_retry_of
from .settings import Settings
from .task import Task, uuid
from .worker import prepare

#: Within `Celery`, the name `Task` is an attribute.
_Task = Task

#: The functions and options of `shared_task`, by name. Each app makes its own tasks of them.
_shared: dict[str, tuple[Callable[..., Any], dict[str, Any]]] = {}

_log = log_text.logger("ponos.celery")


class Event:
    """`on_after_configure` or `on_after_finalize`. Its receivers are called when a worker starts."""

    def __init__(self) -> None:
        self.receivers: list[Callable[..., object]] = []

    def connect(self, receiver: Callable[..., object], **_how: object) -> Callable[..., object]:
        """Adds a function that takes the app as its `sender`."""
        self.receivers.append(receiver)
        return receiver


class Control:
    """`app.control`. It only revokes."""

    def __init__(self, app: Celery) -> None:
        self._app = app

    def revoke(self, task_id: object, terminate: bool = False, **_how: object) -> None:
        """See `AsyncResult.revoke`. It also takes a list of ids."""
        for each in task_id if isinstance(task_id, (list, tuple, set)) else [task_id]:
            self._app.AsyncResult(each).revoke(terminate)

    def __getattr__(self, name: str) -> Callable[..., NoReturn]:
        if name.startswith("_"):
            raise AttributeError(name)
        return lambda *_args, **_named: refuse(f"control.{name}", "control")


class Celery:
    """An app of Celery whose `broker` is an engine of Ponos. Its tasks are in the pool "celery", or in that of the setting `ponos_pool`."""

    main: str | None
    """Its name."""
    conf: Settings
    """Its settings."""
    Task: type[_Task]
    """The base of its tasks."""
    control: Control
    """Has `revoke`."""
    on_after_configure: Event
    """Its receivers are called when a worker starts, and can add schedules."""
    on_after_finalize: Event
    """The same as `on_after_configure`."""

    def __init__(
        self,
        main: str | None = None,
        *,
        broker: str | None = None,
        backend: str | None = None,
        include: Sequence[str] | None = None,
        task_cls: type[_Task] | str = _Task,
        config_source: object = None,
        namespace: str | None = None,
        set_as_current: bool = True,
        **settings: object,
    ) -> None:
        """Declares the app. It opens nothing yet. Further arguments are settings.

        Args:
            broker: The URL of the engine. Default: the setting `broker_url`, or the variable `PONOS_URL`.
            backend: With any text, results are kept.
            include: The modules with tasks, which a worker imports.
            task_cls: The base of its tasks, or the dotted path of that.
            config_source: See `config_from_object`.
            namespace: See `config_from_object`.
            set_as_current: Whether it becomes the app of the shared tasks.
        """
        self.main = main
        self.conf = Settings()
        self.conf.read_from(config_source, namespace)
        given = {"broker_url": broker, "result_backend": backend, "include": include}
        self.conf.update({name: value for name, value in given.items() if value is not None}, **settings)
        self.Task = pkgutil.resolve_name(task_cls) if isinstance(task_cls, str) else task_cls
        self.control = Control(self)
        self.on_after_configure = self.on_after_finalize = Event()
        self._tasks: dict[str, _Task] = {}
        self._searches: list[Callable[[], None]] = []
        self._ponos: App[Any] | None = None
        self._url_of_settings: str | None = None
        if set_as_current:
            self.set_current()

    def set_current(self) -> None:
        """Makes it the app of the shared tasks."""
        current.chosen = self

    def set_default(self) -> None:
        """The same as `set_current`."""
        self.set_current()

    def config_from_object(self, source: object, *, namespace: str | None = None, **_how: object) -> None:
        """Reads settings from an object, a mapping, or the object that a text such as "django.conf:settings" names.

        Args:
            namespace: The first word of their names, such as "CELERY". Default: they have none, and are in lower case.
        """
        self.conf.read_from(source, namespace)

    @property
    def tasks(self) -> dict[str, _Task]:
        """Its tasks and the shared ones, by name."""
        for name in _shared:
            self._find(name)
        return self._tasks

    def _find(self, name: str) -> _Task | None:
        if name in _shared and name not in self._tasks:
            function, options = _shared[name]
            self._tasks.setdefault(name, make_task(function, name, self, options))
        return self._tasks.get(name)

    @property
    def ponos(self) -> App[Any]:
        """The `ponos.App` that adds and runs its tasks. Use it for workflows, limits, hooks and middleware."""
        url = self.conf.broker_url or os.environ.get("PONOS_URL") or ""
        if self._ponos is None:
            pool, lease = self.conf.ponos_pool, self.conf.ponos_lease
            self._ponos = App(url, pool, codec=json, name=f"celery:{self.main}", lease=lease)
        # Until the settings change, a URL that the command has assigned stays.
        if url != self._url_of_settings:
            self._ponos.url = self._url_of_settings = url
        return self._ponos

    def _check_broker(self) -> None:
        """Raises `ImproperlyConfigured` unless the broker is an engine of Ponos."""
        scheme = self.ponos.url.strip().partition(":")[0]
        if scheme in ("", "amqp", "amqps", "pyamqp", "sqs", "filesystem"):
            raise ImproperlyConfigured(
                f"the broker is {scheme or 'not set'}: set broker_url to a redis://, postgres:// or sqlite:// url"
            )

    @overload
    def task(self, function: Callable[..., Any], /, **options: Any) -> _Task: ...
    @overload
    def task(self, function: None = None, /, **options: Any) -> Callable[[Callable[..., Any]], _Task]: ...

    def task(self, function: Callable[..., Any] | None = None, /, **options: Any) -> Any:
        """Makes a task of a function. Its options are the attributes of `Task`, and `bind` and `base`.

        Errors: `Unsupported` for any other option.
        """
        if function is None:
            return partial(self.task, **options)
        name = options.pop("name", None) or name_of(function, self.main)
        return self._tasks.setdefault(name, make_task(function, name, self, options))

    def register_task(self, task: _Task | type[_Task]) -> _Task:
        """Adds a task that is a class with a method `run`."""
        task = task() if isinstance(task, type) else task
        task.name = task.name or name_of(type(task), self.main)
        task._app = self
        check_task(task)
        self._tasks[task.name] = task
        return task

    def autodiscover_tasks(
        self,
        packages: Iterable[str] | Callable[[], Iterable[str]] | None = None,
        related_name: str | None = "tasks",
        force: bool = False,
    ) -> None:
        """Has a worker import this module of each package. The default is the installed apps of Django."""
        search = partial(_import_from_each, packages, related_name)
        search() if force else self._searches.append(search)

    def finalize(self) -> None:
        """Imports the modules with tasks, and calls the receivers that add schedules."""
        for module in (*self.conf.imports, *self.conf.include):
            import_module(module)
        while self._searches:
            self._searches.pop(0)()
        while self.on_after_finalize.receivers:
            self.on_after_finalize.receivers.pop(0)(
                sender=self, signal=self.on_after_finalize, source=self.conf
            )

    def add_periodic_task(
        self,
        schedule: object,
        sig: Signature | _Task,
        args: Sequence[Any] = (),
        kwargs: Mapping[str, Any] | None = None,
        name: str | None = None,
        **options: object,
    ) -> str:
        """Adds an entry to `beat_schedule`, and returns its name."""
        call = sig if isinstance(sig, Signature) else sig.s()
        args, kwargs = (*args, *call.args), {**call.kwargs, **(kwargs or {})}
        shown = [*map(repr, args), *(f"{key}={each!r}" for key, each in kwargs.items())]
        name = name or f"{call.type.name}({', '.join(shown)})"
        entry = {
            "task": call.type.name,
            "schedule": schedule,
            "args": args,
            "kwargs": kwargs,
            "options": call.options | options,
        }
        self.conf.beat_schedule[name] = entry
        return name

    def send_task(
        self,
        name: str,
        args: Sequence[Any] | None = None,
        kwargs: Mapping[str, Any] | None = None,
        **options: Any,
    ) -> AsyncResult:
        """Adds a task by its name. The options are `countdown`, `eta`, `expires`, `headers`, `ignore_result`, `queue`, `task_id`
        and `time_limit`.

        Errors: `Unsupported` for any other option; `EncodeError`; those of `Pool.enqueue`.
        """
        task, args, kwargs = self._find(name), args or (), kwargs or {}
        if is_retry_of(request := request_of(task), options):
            accept_retry(request, args, kwargs, options)
            return self.AsyncResult(request.id or uuid())
        self._check_broker()
        kind, payload, of_pool = translate(self.conf, name, task, args, kwargs, options)
        if (parent := innermost_attempt()) is not None:
            payload |= {"parent_id": parent.id, "root_id": parent.root_id or parent.id}
        task_id = str(options.get("task_id") or uuid())
        of_pool |= {"task_id": task_id, "reuse_id": True}
        added = self.ponos.open_sync().pool.enqueue(kind, payload | {"id": task_id}, **of_pool)
        if options.get("task_id") and not added.is_new:
            _log.warning(
                "%s is not added, because a task with its id has not ended: task_id=%s", name, task_id
            )
        return self.AsyncResult(task_id)

    def AsyncResult(self, task_id: object) -> AsyncResult:
        """The result of a call, by its id."""
        return AsyncResult(task_id, app=self)

    def __ponos_worker__(self, place: str, queues: list[str]) -> App[Any]:
        """`ponos worker` calls this with the name of the app."""
        return prepare(self, place, queues)

    if not TYPE_CHECKING:  # a type checker still finds misspelt names

        def __getattr__(self, name):
            refuse_attribute("Celery", name)


current.make_default = Celery
current_app: Any = Proxy(current.app)
"""The app that was made last."""


@overload
def shared_task(function: Callable[..., Any], /, **options: Any) -> Task: ...
@overload
def shared_task(function: None = None, /, **options: Any) -> Callable[[Callable[..., Any]], Task]: ...


def shared_task(function: Callable[..., Any] | None = None, /, **options: Any) -> Any:
    """As `Celery.task`, for a module that does not know the app."""
    if function is None:
        return partial(shared_task, **options)
    name = options.pop("name", None) or name_of(function, None)
    # Its options are checked now. Its app may not exist yet, and can give it another base.
    make_task(function, name, current.app(), options)
    _shared.setdefault(name, (function, options))
    return cast(Task, Proxy(lambda: current.app()._find(name)))


def _import_from_each(
    packages: Iterable[str] | Callable[[], Iterable[str]] | None, related_name: str | None
) -> None:
    if packages is None and "DJANGO_SETTINGS_MODULE" in os.environ:
        from django.apps import apps  # which only such a project has

        packages = [each.name for each in apps.get_app_configs()]
    for package in packages() if callable(packages) else packages or ():
        module = f"{package}.{related_name}" if related_name else package
        spec = None
        # An entry of INSTALLED_APPS may name a class.
        with suppress(ModuleNotFoundError):
            spec = find_spec(module)
        if spec is not None:
            import_module(module)
