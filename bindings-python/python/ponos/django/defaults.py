"""What the project's declarations and settings add to a task, a workflow or a schedule, however it is added."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from django import conf  # stubtest would load the settings if they were a global name

from .. import Enqueue, ScheduleOptions
from ..values.declared import warn_once
from .declared import known_task
from .options import BackendOptions
from .stored import PRIORITY_OFFSET, kind_of, split_kind


class RoutedKind(str):
    """A kind whose queue the caller has chosen. Otherwise a bare path stands for the queue of the declaration."""

    __slots__ = ()


def declaration_of(kind: str) -> tuple[str, int] | None:
    """The kind with the queue, and the priority, that the `@task` of one of Django's tasks gives."""
    _, path = split_kind(kind)
    if isinstance(kind, RoutedKind) or (task := known_task(path)) is None:
        return None
    return kind_of(task.queue_name, path) if kind == path else kind, int(task.priority) + PRIORITY_OFFSET


def apply_declaration(call: Enqueue) -> None:
    """Middleware for enqueues."""
    if (declared := declaration_of(call.kind)) is not None:
        call.kind, priority = declared
        if call.options.get("priority") is None:
            call.options["priority"] = priority


class Defaults:
    """The priority and the time zone of a call that names none."""

    def __init__(self, settings: BackendOptions, options_by_kind: Mapping[str, Mapping[str, Any]]) -> None:
        self._settings = settings
        self._options_by_kind = options_by_kind

    def apply(self, call: Enqueue) -> None:
        """Middleware for enqueues."""
        # A child has the priority of its parent.
        if call.method not in ("call", "start"):
            self._apply_priority(call)
        if call.method == "schedule":
            self._apply_zone(cast(ScheduleOptions, call.options))

    def _apply_priority(self, call: Enqueue) -> None:
        given = call.options.get("priority")
        if (
            not isinstance(call.kind, RoutedKind)
            and _is_low(given)
            and known_task(split_kind(call.kind)[1]) is None
        ):
            warn_once(
                f"the priority {given} of {call.kind!r} is below {PRIORITY_OFFSET}, which is the default of a Django project: "
                f"add {PRIORITY_OFFSET} to all priorities of the app"
            )
        # An app that ranks its functions from 0 up would have the most urgent ones last.
        if given is None and not any(
            _is_low(each.get("priority")) for each in self._options_by_kind.values()
        ):
            call.options["priority"] = PRIORITY_OFFSET

    def _apply_zone(self, options: ScheduleOptions) -> None:
        zone = conf.settings.TIME_ZONE
        if not options.get("cron") or options.get("zone") or zone in (None, "UTC"):
            return
        if self._settings.use_time_zone:
            options["zone"] = zone
        elif self._settings.use_time_zone is None:
            warn_once(
                f"the schedule {options['cron']!r} goes by UTC, not by TIME_ZONE: "
                "give it a zone, or set use_time_zone in the OPTIONS of the backend"
            )


def _is_low(priority: object) -> bool:
    return isinstance(priority, int) and 0 < priority < PRIORITY_OFFSET
