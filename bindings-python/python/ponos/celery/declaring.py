"""Makes a task of a function and its options."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from typing import Any

from .refusals import check_value
from .retrying import check_retry_options
from .task import Task

#: The options that only tune Celery's own bookkeeping and logs.
_NEEDLESS = ("lazy", "shared", "throws", "trail")

#: The attributes of a class of tasks that would have an effect in Celery.
_CHECKED_ATTRIBUTES = (
    "acks_late",
    "compression",
    "exchange",
    "priority",
    "rate_limit",
    "reject_on_worker_lost",
    "routing_key",
    "serializer",
    "soft_time_limit",
)


def name_of(function: Callable[..., Any], main: str | None) -> str:
    """The default name of a task. In the main module, it begins with the name of the app."""
    is_main = function.__module__ in ("__main__", "__mp_main__")
    return f"{main if main and is_main else function.__module__}.{function.__name__}"


def make_task(function: Callable[..., Any], name: str, app: Any, options: Mapping[str, Any]) -> Task:
    """A task of a class of its own, whose attributes are its options."""
    attributes = dict(options)
    base = attributes.pop("base", None) or app.Task
    run = function if attributes.pop("bind", False) else staticmethod(function)
    for option, value in attributes.items():
        if not hasattr(base, option) and option not in _NEEDLESS:
            check_value(f"the option {option}", option, value, f" of {name}")
    attributes |= {"name": name, "run": run, "_app": app, "__wrapped__": run}
    attributes |= {"__doc__": function.__doc__, "__module__": function.__module__}
    task: Task = type(function.__name__, (base,), attributes)()
    vars(task).update(__name__=function.__name__, __qualname__=function.__qualname__)
    check_task(task)
    return task


def check_task(task: Task) -> None:
    """Refuses the options that a class of tasks has as attributes."""
    for option in _CHECKED_ATTRIBUTES:
        check_value(f"the option {option}", option, getattr(task, option, None), f" of {task.name}")
    check_retry_options(task.retry_kwargs or {}, f" in the retry_kwargs of {task.name}")
    if inspect.iscoroutinefunction(task.run):
        raise TypeError(
            f"{task.name} is an async function, which Celery does not await: declare it with @app.ponos.task"
        )
