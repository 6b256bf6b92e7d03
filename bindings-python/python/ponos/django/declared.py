"""The tasks that the project declares. A name from the server is only looked up here: it is never imported."""

from __future__ import annotations

import sys
from importlib import import_module
from types import ModuleType
from typing import Any

from django import conf  # stubtest would load the settings if they were a global name
from django.apps import apps
from django.utils.module_loading import autodiscover_modules

from ..values.hints import cached
from .framework import Task

_known: dict[str, Task[..., Any]] = {}


def discover_tasks() -> dict[str, Task[..., Any]]:
    """Imports the URLs and each app's module `tasks`. Returns the tasks of all loaded modules, by their dotted paths."""
    autodiscover_modules("tasks")
    if urls := getattr(conf.settings, "ROOT_URLCONF", None):
        import_module(urls)
    # Unlike `isinstance` and `vars`, these forms do not wake lazy objects and modules.
    modules = [each for each in sys.modules.copy().values() if issubclass(type(each), ModuleType)]
    for module in modules:
        for value in object.__getattribute__(module, "__dict__").copy().values():
            if issubclass(type(value), Task):
                _remember(value, module)
    return _known.copy()


def _remember(task: Task[..., Any], module: ModuleType) -> None:
    """The declaration comes before a copy that `using` has made, which may have another priority."""
    is_declaration = module.__name__ == task.func.__module__ and getattr(module, task.name, None) is task
    if is_declaration or task.module_path not in _known:
        _known[task.module_path] = task


def note_task(task: Task[..., Any]) -> None:
    """Notes a task when it is made. So the worker also finds one that is no global variable, such as one inside a wrapper."""
    _known.setdefault(task.module_path, task)


def known_task(path: str) -> Task[..., Any] | None:
    """As `find_task`, for any kind of task. It searches the project only once."""
    if path not in _known and "." in path and apps.ready:
        _discover_once()
    return _known.get(path)


@cached
def _discover_once() -> None:
    discover_tasks()


def find_task(path: str) -> Task[..., Any] | None:
    """The task with this dotted path, if the project declares one."""
    return _known.get(path) or discover_tasks().get(path)
