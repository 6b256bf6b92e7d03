"""The queue of a call, and the kind that stands for it in the pool."""

from __future__ import annotations

import pkgutil
import re
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from .refusals import refuse

DEFAULT_QUEUE = "celery"


def kind_of(queue: str, name: str) -> str:
    """Each task has a kind in each queue, so a worker gets only the tasks of its queues."""
    return name if queue == DEFAULT_QUEUE else f"{queue}:{name}"


def name_of_queue(queue: Any) -> str:
    """Celery also takes an object for a queue."""
    return str(getattr(queue, "name", queue))


def routed_queue(
    routes: Any, name: str, args: Sequence[Any], kwargs: Mapping[str, Any], task: object
) -> str | None:
    """The queue that the setting `task_routes` gives a call, if it gives one."""
    for router in routes if isinstance(routes, (list, tuple)) else [routes or {}]:
        function = pkgutil.resolve_name(router) if isinstance(router, str) else router
        route = (
            function(name, args, kwargs, {}, task=task)
            if callable(function)
            else _look_up(dict(router), name)
        )
        if isinstance(route, Mapping):
            # With a queue, these two only say how a broker gets there.
            for option in route.keys() - {
                "queue",
                *(("exchange", "routing_key") if "queue" in route else ()),
            }:
                refuse(f"the option {option} in task_routes", option)
            route = route.get("queue")
        if route:
            return name_of_queue(route)
    return None


def _look_up(routes: Mapping[Any, Any], name: str) -> Any:
    def matches(pattern: Any) -> bool:
        return bool(pattern.match(name) if isinstance(pattern, re.Pattern) else fnmatchcase(name, pattern))

    return routes.get(name) or next((route for pattern, route in routes.items() if matches(pattern)), None)
