"""The app that `ponos worker` runs for a Django project. Its child processes import this module to make the same app."""

from __future__ import annotations

import os
from dataclasses import dataclass
from importlib import import_module
from typing import Any, cast

import django
import msgspec
from django.core.exceptions import ImproperlyConfigured

from .. import App
from .backend import PonosBackend
from .declared import discover_tasks
from .framework import task_backends
from .project_app import ProjectApp

#: The environment variable that takes the `Plan` to child processes.
PLAN = "PONOS_DJANGO_WORKER"

#: The command and its child processes find the app as a global variable of a module.
app: App[Any] | None = None


@dataclass(frozen=True)
class Plan:
    """The alias of the backend, the queues to run, and the modules that have tasks."""

    backend: str
    queues: list[str]
    modules: list[str]


def prepare(alias: str, queues: list[str]) -> str:
    """Gives the backend's app its handlers for these queues, or for all. Returns the app's name for `ponos worker`."""
    backend = _backend(alias)
    queues = sorted(set(queues or backend.queues))
    if not queues:
        raise ImproperlyConfigured(f"TASKS[{alias!r}]['QUEUES'] allows any queue: name some with --queue")
    if backend.queues and (unknown := set(queues) - backend.queues):
        raise ImproperlyConfigured(f"TASKS[{alias!r}]['QUEUES'] does not have {', '.join(sorted(unknown))}")
    tasks = discover_tasks()
    if not tasks and not backend.app.handlers:
        raise ImproperlyConfigured(
            "there are no tasks: declare them with @task in the module tasks of an app"
        )
    on_dead = {own.on_dead for own in backend.settings.tasks.values() if own.on_dead}
    if unknown := (backend.settings.tasks.keys() | on_dead) - tasks.keys():
        names = ", ".join(sorted(unknown))
        raise ImproperlyConfigured(f"TASKS[{alias!r}]['OPTIONS']['tasks'] names what is no task: {names}")
    plan = Plan(alias, queues, sorted({task.func.__module__ for task in tasks.values()}))
    os.environ[PLAN] = msgspec.json.encode(plan).decode()
    _load(plan)
    return f"{__name__}:app"


def _backend(alias: str) -> PonosBackend:
    backend = task_backends[alias]
    if not isinstance(backend, PonosBackend):
        raise ImproperlyConfigured(f"TASKS[{alias!r}]['BACKEND'] is not 'ponos.django.PonosBackend'")
    if backend.settings.url.startswith("memory:"):
        raise ImproperlyConfigured(
            "a worker cannot reach the memory:// of another process: use a sqlite:// or redis:// url"
        )
    return backend


def _load(plan: Plan) -> None:
    global app
    backend = _backend(plan.backend)
    for module in plan.modules:
        import_module(module)
    cast(ProjectApp, backend.app)._add_tasks(plan.queues)
    app = backend.app
    app._first_modules = [f"{__package__}.child"]


def load_as_parent() -> None:
    """Sets Django up in a child process, and makes the app of its worker."""
    if PLAN in os.environ:
        django.setup()
        _load(msgspec.json.decode(os.environ[PLAN], type=Plan))
