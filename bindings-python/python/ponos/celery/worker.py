"""The app that `ponos worker` runs for an app of Celery."""

from __future__ import annotations

import json
import os
import pkgutil
from datetime import timedelta
from functools import partial
from typing import Any, Protocol

from .. import App, KindOptions
from .calls import translate
from .exceptions import ImproperlyConfigured
from .handler import run
from .refusals import refuse
from .routes import declared_queues, is_missing, kind_of
from .schedules import _options_of
from .settings import Settings
from .task import Task

#: The environment variable that takes the name of the app and its queues to child processes.
PLAN = "PONOS_CELERY_WORKER"

#: After SIGTERM, a worker of Celery waits for its tasks without a limit.
_WARM_SHUTDOWN = timedelta(days=30)

#: Child processes find the app as a global variable of a module.
app: App[Any] | None = None


class Celery(Protocol):
    """What a worker uses of the app, whose own module imports this one."""

    conf: Settings

    @property
    def ponos(self) -> App[Any]: ...
    @property
    def tasks(self) -> dict[str, Task]: ...
    def finalize(self) -> None: ...


def prepare(celery: Celery, place: str, queues: list[str]) -> App[Any]:
    """Gives the app its handlers for these queues, its schedules, and the options of its workers."""
    global app
    os.environ[PLAN] = json.dumps([place, queues])
    if "DJANGO_SETTINGS_MODULE" in os.environ:
        _set_up_django(celery)
    celery.finalize()
    app = celery.ponos
    app._first_modules = [f"{__package__}.child"]
    conf = celery.conf
    if missing := [each for each in queues if is_missing(conf, each)]:
        raise ImproperlyConfigured(
            f"task_queues lacks a queue, and task_create_missing_queues is off: queue={missing[0]}"
        )
    _add_handlers(celery, queues or declared_queues(conf))
    app.options.setdefault("keep_done_for", conf.result_expires or None)
    app.options.setdefault("grace", _WARM_SHUTDOWN)
    app.processes = conf.worker_concurrency or os.cpu_count() or 1
    app.max_tasks = conf.worker_max_tasks_per_child
    app.max_memory = conf.worker_max_memory_per_child and conf.worker_max_memory_per_child * 1024
    for name, entry in conf.beat_schedule.items():
        _add_schedule(celery, name, entry)
    return app


def prepare_as_parent() -> None:
    """Repeats the `prepare` of the worker in its child process."""
    if PLAN in os.environ:
        place, queues = json.loads(os.environ[PLAN])
        prepare(pkgutil.resolve_name(place), place, queues)


def _set_up_django(celery: Celery) -> None:
    import django  # which only such a project has

    from ..django_connections import clean_up_connections

    django.setup()
    celery.ponos.middleware.around_handler(clean_up_connections)


def _add_handlers(celery: Celery, queues: list[str]) -> None:
    defaults = dict(celery.ponos.options.get("defaults") or {})
    for name, task in celery.tasks.items():
        # Only `Task.retry` asks for a retry.
        options = KindOptions(retries=0, time_limit=task.time_limit or celery.conf.task_time_limit)
        for queue in queues:
            kind = kind_of(queue, name)
            celery.ponos.handlers[kind] = partial(run, task, queue)
            defaults[kind] = options | defaults.get(kind, {})
    celery.ponos.options["defaults"] = defaults


def _add_schedule(celery: Celery, name: str, entry: dict[str, Any]) -> None:
    for key in entry.keys() - {"task", "schedule", "args", "kwargs", "options"}:
        refuse(f"{key} in the entry {name!r} of beat_schedule", key)
    call = entry.get("args") or (), entry.get("kwargs") or {}, entry.get("options") or {}
    kind, payload, of_task = translate(celery.conf, entry["task"], celery.tasks.get(entry["task"]), *call)
    options: Any = {**of_task, **_options_of(entry["schedule"], celery.conf)}
    celery.ponos.schedule(name, kind, payload, **options)
