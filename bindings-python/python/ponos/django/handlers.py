"""The handlers by which an app runs Django's tasks."""

from __future__ import annotations

from functools import partial
from typing import Any

from .. import App
from .declared import discover_tasks
from .framework import task_backends
from .options import BackendOptions, options_of_task
from .running import run_task
from .stored import kind_of


def add_handlers(app: App[Any], alias: str, settings: BackendOptions, queues: list[str]) -> None:
    """Adds one for each declared task in each of these queues, or in all."""
    tasks = discover_tasks()
    queues = queues or [*task_backends[alias].queues] or [task.queue_name for task in tasks.values()]
    defaults: dict[str, Any] = dict(app.options.get("defaults") or {})
    for path in tasks:
        options = options_of_task(settings, path)
        for queue in queues:
            kind = kind_of(queue, path)
            app.handlers[kind] = partial(run_task, alias)
            defaults[kind] = options.copy()
            if options["on_dead"]:
                defaults[kind]["on_dead"] = kind_of(queue, options["on_dead"])
    app.options["defaults"] = defaults
