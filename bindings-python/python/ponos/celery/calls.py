"""Translates a call of a task into the kind, the payload and the options that it has in the pool."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from .. import TaskOptions
from . import payloads
from .refusals import check_value
from .routes import kind_of, queue_of
from .settings import Settings

_OPTIONS = {"countdown", "eta", "expires", "headers", "ignore_result", "queue", "task_id", "time_limit"}

#: The options that tune how Celery reaches its broker, or what it shows.
NEEDLESS_OPTIONS = {"add_to_parent", "argsrepr", "kwargsrepr", "retry", "retry_policy", "shadow"}

#: The options that the worker reads from the payload.
_STORED = ("headers", "ignore_result", "time_limit")


def check_options(options: Mapping[str, Any]) -> None:
    """Refuses the options of a call that have no translation."""
    for name in options.keys() - _OPTIONS - NEEDLESS_OPTIONS:
        check_value(f"the option {name}", name, options[name])


def translate(
    conf: Settings,
    name: str,
    task: object,
    args: Sequence[Any],
    kwargs: Mapping[str, Any],
    options: Mapping[str, Any],
) -> tuple[str, Any, TaskOptions]:
    """`task` is `None` if this program knows only its name."""
    check_options(options)
    queue = queue_of(conf, name, task, args, kwargs, options)
    payload = {"args": list(args), "kwargs": dict(kwargs)}
    payload |= {key: options[key] for key in _STORED if options.get(key) is not None}
    of_pool = TaskOptions()
    if options.get("countdown"):
        of_pool["delay"] = options["countdown"]
    elif options.get("eta"):
        of_pool["not_before"] = _with_zone(options["eta"])
    if (expires := options.get("expires", getattr(task, "expires", None))) is not None:
        of_pool["expires"] = seconds_until(expires)
    if options.get("time_limit"):
        of_pool["time_limit"] = options["time_limit"]
    return kind_of(queue, name), payloads.write(payload), of_pool


def seconds_until(when: float | timedelta | datetime | str) -> float:
    """0 for a time that has passed."""
    if isinstance(when, (datetime, str)):
        when = _with_zone(when) - datetime.now(UTC)
    return max(when.total_seconds() if isinstance(when, timedelta) else when, 0)


def _with_zone(moment: datetime | str) -> datetime:
    """Celery reads a time without a zone as UTC, whatever its setting `timezone` says."""
    moment = datetime.fromisoformat(moment) if isinstance(moment, str) else moment
    return moment if moment.tzinfo else moment.replace(tzinfo=UTC)
