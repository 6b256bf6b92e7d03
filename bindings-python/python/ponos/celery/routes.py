"""The queue of a call, and the kind that stands for it in the pool."""

from __future__ import annotations

import pkgutil
import re
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from .exceptions import QueueNotFound
from .refusals import refuse
from .settings import Settings

DEFAULT_QUEUE = "celery"


def kind_of(queue: str, name: str) -> str:
    """Each task has a kind in each queue, so a worker gets only the tasks of its queues."""
    return name if queue == DEFAULT_QUEUE else f"{queue}:{name}"


def name_of_queue(queue: Any) -> str:
    """Celery also takes an object for a queue."""
    return str(getattr(queue, "name", queue))


def declared_queues(conf: Settings) -> list[str]:
    """The queues that the settings name."""
    return [name_of_queue(each) for each in conf.task_queues or [conf.task_default_queue]]


def is_missing(conf: Settings, queue: object) -> bool:
    """Whether the settings forbid this queue. An object declares its queue itself."""
    return (
        not conf.task_create_missing_queues and isinstance(queue, str) and queue not in declared_queues(conf)
    )


def queue_of(
    conf: Settings,
    name: str,
    task: object,
    args: Sequence[Any],
    kwargs: Mapping[str, Any],
    options: Mapping[str, Any],
) -> str:
    """The queue of the call, else that of its task, of its route, or the default. `queue=None` skips that of its task."""
    own = options.get("queue", getattr(task, "queue", None))
    routed = _queue_in(_route(conf.task_routes, name, args, kwargs, dict(options), task))
    queue = own or routed or conf.task_default_queue
    for each in (queue, routed):
        if is_missing(conf, each):
            raise QueueNotFound(
                f"task_queues lacks a queue, and task_create_missing_queues is off: queue={each}"
            )
    return name_of_queue(queue)


def _route(
    routes: Any,
    name: str,
    args: Sequence[Any],
    kwargs: Mapping[str, Any],
    options: dict[str, Any],
    task: object,
) -> Any:
    """The first answer of a router, even if it is empty."""
    for given in routes if isinstance(routes, (list, tuple)) else [routes or {}]:
        router: Any = pkgutil.resolve_name(given) if isinstance(given, str) else given
        if hasattr(router, "route_for_task"):
            route = (router() if isinstance(router, type) else router).route_for_task(name, args, kwargs)
        elif callable(router):
            route = router(name, args, kwargs, options, task=task)
        else:
            route = _look_up(dict(router), name)
        if route is not None:
            return route
    return None


def _queue_in(route: Any) -> Any:
    if not isinstance(route, Mapping):
        return route
    # With a queue, the other two only say how a broker gets there.
    for option in route.keys() - ({"queue", "exchange", "routing_key"} if "queue" in route else set()):
        refuse(f"the option {option} in task_routes", option)
    return route.get("queue")


def _look_up(routes: Mapping[Any, Any], name: str) -> Any:
    def matches(pattern: Any) -> bool:
        if isinstance(pattern, re.Pattern):
            return bool(pattern.match(name))
        # Only a star makes a pattern of a text.
        return "*" in pattern and fnmatchcase(name, pattern)

    return routes.get(name, next((route for pattern, route in routes.items() if matches(pattern)), None))
