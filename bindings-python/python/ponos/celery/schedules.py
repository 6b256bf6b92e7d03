"""The schedules of `beat_schedule`."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import timedelta

from .. import ScheduleOptions
from .exceptions import Unsupported
from .refusals import refuse, refusing
from .settings import Settings

__all__ = ["crontab", "schedule", "solar"]

_Field = int | str | Iterable[int]

solar = refusing("solar")
"""Refused: give `Pool.enqueue` the option `not_before`."""


class crontab:
    """Times by the calendar. Each field is a number, some numbers, or a text as cron has it."""

    expression: str
    """The same as an expression of cron."""

    def __init__(
        self,
        minute: _Field = "*",
        hour: _Field = "*",
        day_of_week: _Field = "*",
        day_of_month: _Field = "*",
        month_of_year: _Field = "*",
    ) -> None:
        if _text(day_of_week) != "*" and _text(day_of_month) != "*":
            raise Unsupported(
                "ponos.celery does not have a crontab with both day_of_week and day_of_month, because cron would take either: "
                "give day_of_week='mon#1' for the first Monday"
            )
        self.expression = " ".join(map(_text, (minute, hour, day_of_month, month_of_year, day_of_week)))

    @classmethod
    def from_string(cls, expression: str) -> crontab:
        """The five fields in the order of cron."""
        minute, hour, day_of_month, month_of_year, day_of_week = expression.split()
        return cls(minute, hour, day_of_week, day_of_month, month_of_year)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, crontab) and other.expression == self.expression

    def __hash__(self) -> int:
        return hash(self.expression)

    def __repr__(self) -> str:
        return f"<crontab: {self.expression}>"


def _text(field: _Field) -> str:
    if isinstance(field, (int, str)):
        # Celery takes whole names of days and months.
        return re.sub(r"([A-Za-z]{3})[A-Za-z]+", r"\1", str(field).replace(" ", ""))
    return ",".join(map(str, sorted(field)))


@dataclass(frozen=True)
class schedule:
    """Times at an interval."""

    run_every: float | timedelta
    """The interval. In seconds."""


def _options_of(times: object, conf: Settings) -> ScheduleOptions:
    """The options of `Pool.schedule` for the `schedule` of an entry. Beat lets runs overlap, and makes up for missed ones once."""
    options = ScheduleOptions(overlap="allow", catch_up="once")
    if isinstance(times, crontab):
        if not conf.timezone and not conf.enable_utc:
            refuse("a crontab in the machine's time zone", "enable_utc")
        return options | {"cron": times.expression, "zone": str(conf.timezone or "UTC")}
    every = times.run_every if isinstance(times, schedule) else times
    if not isinstance(every, (int, float, timedelta)):
        raise Unsupported(
            f"ponos.celery does not have the schedule {times!r}: give seconds, a timedelta or its crontab"
        )
    return options | {"every": every}
