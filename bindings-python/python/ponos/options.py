"""@generated from bindings-core/src/api by `make generate`: options, for code that keeps them or passes them on."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Literal, TypedDict

from .encode import Headers, Topics


class KindOptions(TypedDict, total=False):
    """Defaults for the tasks of a kind, whichever program adds them. The options of a task come first."""

    retries: int | None
    retry_after: float | timedelta | None
    time_limit: float | timedelta | None
    keep_result: bool | None
    keep_checkpoints: bool


class ScheduleOptions(TypedDict, total=False):
    """The options of `Pool.schedule`."""

    task_id: str | None
    key: str | None
    at_once: int | None
    tenant: str | None
    priority: int | None
    delay: float | timedelta | None
    not_before: float | datetime | None
    expires: float | timedelta | None
    time_limit: float | timedelta | None
    retries: int | None
    retry_after: float | timedelta | None
    unique: str | None
    unique_until_start: bool
    unique_for: float | timedelta | None
    debounce: float | timedelta | None
    debounce_max: float | timedelta | None
    park: bool
    version: int | None
    wait_for_room: float | timedelta | None
    after: Topics
    moves: Literal["always", "idle", "never"] | None
    any_worker: bool
    headers: Headers | None
    keep_result: bool | None
    cron: str | None
    zone: str | None
    skip_missing_hour: bool
    repeat_double_hour: bool
    every: float | timedelta | None
    catch_up: Literal["skip", "once", "all"] | None
    overlap: Literal["skip", "queue", "cancel", "allow"] | None
    schedule_version: int | None
    paused: bool
    declared_by: str | None


class TaskOptions(TypedDict, total=False):
    """The options of `Pool.enqueue`."""

    task_id: str | None
    key: str | None
    at_once: int | None
    tenant: str | None
    priority: int | None
    delay: float | timedelta | None
    not_before: float | datetime | None
    expires: float | timedelta | None
    time_limit: float | timedelta | None
    retries: int | None
    retry_after: float | timedelta | None
    unique: str | None
    unique_until_start: bool
    unique_for: float | timedelta | None
    debounce: float | timedelta | None
    debounce_max: float | timedelta | None
    park: bool
    version: int | None
    wait_for_room: float | timedelta | None
    after: Topics
    moves: Literal["always", "idle", "never"] | None
    any_worker: bool
    headers: Headers | None
    keep_result: bool | None


class WorkOptions(TypedDict, total=False):
    """The options of `Pool.work`."""

    concurrency: int | None
    grace: float | timedelta | None
    weight: int | None
    group: str | None
    versions: Topics
    keep_done: int | None
    keep_done_for: float | timedelta | None
    keep_dead: int | None
    keep_dead_for: float | timedelta | None
    max_blocked: float | timedelta | None
    defaults: Mapping[str, KindOptions] | None
    keep_ids_for: float | timedelta | None
