"""@generated from bindings-core/src/api by `make generate`: options, for code that keeps them or passes them on."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Literal, TypedDict

from .encode import Headers, Topics


class KindOptions(TypedDict, total=False):
    """Defaults for the tasks of a kind, whichever program adds them. The options of a task come first."""

    retries: int | None
    """How often a task is retried after a failure. Default: 5."""
    retry_after: float | timedelta | None
    """The pause after the first failure. In seconds. Default: 1 s."""
    time_limit: float | timedelta | None
    """How long one attempt may run. In seconds. Default: no limit."""
    keep_result: bool | None
    """Whether results are kept. Default: yes."""
    keep_checkpoints: bool
    """The checkpoints of a task stay when it is done or cancelled, for as long as the task is kept."""
    cancel_on_stop: bool
    """The handler of a resident is cancelled as soon as the resident is stopped or moves, and has the `grace` to
    clean up. One that receives messages gets its last ones first. Whatever it returns then, a stopped resident is
    done, and one that moves starts elsewhere.
    """
    retry_after_max: float | timedelta | None
    """The longest pause after a failure. In seconds. Default: 5 min, or `retry_after` if that is longer."""
    compensates: bool
    """A cancel or an expiry reaches the handler as a `ConflictError` of its waits, or of its next step. It may then
    run more steps, to undo earlier ones. The task ends when the handler returns, or fails with that error.
    """
    on_dead: str | None
    """The kind of a task that is added for each dead letter, with its payload, version, tenant and headers. Empty
    text ends that. Default: what a worker has stored before.
    """
    exact_replay: bool | None
    """If true, a run after `postpone` is a replay: it gets caught errors again, and adds no task twice. No step
    begins after a cancel, and a closing worker begins none either. If false, each retry runs failed steps again.
    Default: true with `compensates` or `on_dead`, and for a handler that uses a mailbox, a detached child, or the
    timeout or the pauses of a step or child.
    """
    workflow: bool
    """Declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the state
    "diverged". Each step is retried by `retries` and `retry_after`, and an error that leaves the handler ends the
    task. It `compensates`, and its replay is exact.
    """
    together: int | None
    """The most tasks that one call of its handler gets, up to 10,000. That has to be a handler for many. The call
    counts once for the `concurrency` of its worker. Limits and fair shares count the tasks. Default: each task
    has its own call.
    """
    gather: float | timedelta | None
    """How long a worker waits for more tasks of such a call. Tasks that are ready by then still join it. In seconds.
    Default: 50 ms.
    """


class ScheduleOptions(TypedDict, total=False):
    """The options of `Pool.schedule`."""

    task_id: str | None
    """Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a
    random id.
    """
    key: str | None
    """Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
    key's worker. Default: none.
    """
    at_once: int | None
    """How many tasks of its key may run at the same time. Default: 1."""
    tenant: str | None
    """The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none."""
    priority: int | None
    """The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
    waiting. Default: 0, or for the child of a durable function that of its parent.
    """
    delay: float | timedelta | None
    """How long to wait before it may start. In seconds. Default: no delay."""
    not_before: float | datetime | None
    """The earliest time at which it may start. With a `delay`, the later of both counts. Default: now."""
    expires: float | timedelta | None
    """After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a
    running handler: see `time_limit`. In seconds. Default: no limit.
    """
    time_limit: float | timedelta | None
    """How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler
    returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
    """
    retries: int | None
    """How often it is retried after a failure. Default: as its kind says, or 5."""
    retry_after: float | timedelta | None
    """The pause after the first failure, and the shortest one. It doubles with each failure, up to
    `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1
    s.
    """
    unique: str | None
    """A unique name: until this task has ended, another task of its tenant with the same name is refused. Default:
    none.
    """
    unique_until_start: bool
    """Its `unique` name is free again as soon as it starts. Default: when it has ended."""
    unique_for: float | timedelta | None
    """How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default:
    until it has ended.
    """
    debounce: float | timedelta | None
    """How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces
    the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
    """
    debounce_max: float | timedelta | None
    """How long `debounce` may delay it in all. In seconds. Default: no limit."""
    park: bool
    """It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
    Default: it becomes a dead letter, and they continue.
    """
    version: int | None
    """The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0."""
    wait_for_room: float | timedelta | None
    """How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not
    served in order. In seconds. Default: it fails at once.
    """
    after: Topics
    """The ids of tasks that have to be done first. Its handler gets their `results`. Default: none."""
    moves: Literal["always", "idle", "never"] | None
    """It matters only for residents: a running task never moves because workers join or leave."""
    any_worker: bool
    """Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker."""
    headers: Headers | None
    """Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
    Default: none.
    """
    keep_result: bool | None
    """Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says,
    or yes.
    """
    retry_after_max: float | timedelta | None
    """The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its
    kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
    """
    detached: bool
    """As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then."""
    reuse_id: bool
    """Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a
    dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
    """
    cron: str | None
    """A cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is for
    seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily" or
    "@every 90s".
    """
    zone: str | None
    """The time zone of `cron`: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC."""
    skip_missing_hour: bool
    """A time that the clocks of `zone` jump over has no task. Default: its task is added at the moment of the
    change.
    """
    repeat_double_hour: bool
    """A time that the clocks of `zone` show twice has two tasks. Default: only the first time has one."""
    every: float | timedelta | None
    """The time between two tasks, instead of `cron`. In seconds."""
    catch_up: Literal["skip", "once", "all"] | None
    """What to do about tasks that were missed while no worker ran: add none of them (`skip`, the default), one
    (`once`), or all (`all`).
    """
    overlap: Literal["skip", "queue", "cancel", "allow"] | None
    """What to do if the previous task has not ended: skip the next one (`skip`, the default), let it wait (`queue`),
    cancel the previous one (`cancel`), or run both (`allow`).
    """
    schedule_version: int | None
    """The version of the schedule. A lower one cannot replace it, so old programs do not undo a change during a
    rolling deploy. Default: 0.
    """
    paused: bool
    """It is paused."""
    declared_by: str | None
    """The application that declares it at each start. By this name in `schedules`, a later release of that
    application finds those that it no longer declares.
    """


class TaskOptions(TypedDict, total=False):
    """The options of `Pool.enqueue`."""

    task_id: str | None
    """Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a
    random id.
    """
    key: str | None
    """Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
    key's worker. Default: none.
    """
    at_once: int | None
    """How many tasks of its key may run at the same time. Default: 1."""
    tenant: str | None
    """The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none."""
    priority: int | None
    """The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
    waiting. Default: 0, or for the child of a durable function that of its parent.
    """
    delay: float | timedelta | None
    """How long to wait before it may start. In seconds. Default: no delay."""
    not_before: float | datetime | None
    """The earliest time at which it may start. With a `delay`, the later of both counts. Default: now."""
    expires: float | timedelta | None
    """After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a
    running handler: see `time_limit`. In seconds. Default: no limit.
    """
    time_limit: float | timedelta | None
    """How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler
    returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
    """
    retries: int | None
    """How often it is retried after a failure. Default: as its kind says, or 5."""
    retry_after: float | timedelta | None
    """The pause after the first failure, and the shortest one. It doubles with each failure, up to
    `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1
    s.
    """
    unique: str | None
    """A unique name: until this task has ended, another task of its tenant with the same name is refused. Default:
    none.
    """
    unique_until_start: bool
    """Its `unique` name is free again as soon as it starts. Default: when it has ended."""
    unique_for: float | timedelta | None
    """How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default:
    until it has ended.
    """
    debounce: float | timedelta | None
    """How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces
    the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
    """
    debounce_max: float | timedelta | None
    """How long `debounce` may delay it in all. In seconds. Default: no limit."""
    park: bool
    """It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
    Default: it becomes a dead letter, and they continue.
    """
    version: int | None
    """The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0."""
    wait_for_room: float | timedelta | None
    """How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not
    served in order. In seconds. Default: it fails at once.
    """
    after: Topics
    """The ids of tasks that have to be done first. Its handler gets their `results`. Default: none."""
    moves: Literal["always", "idle", "never"] | None
    """It matters only for residents: a running task never moves because workers join or leave."""
    any_worker: bool
    """Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker."""
    headers: Headers | None
    """Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
    Default: none.
    """
    keep_result: bool | None
    """Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says,
    or yes.
    """
    retry_after_max: float | timedelta | None
    """The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its
    kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
    """
    detached: bool
    """As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then."""
    reuse_id: bool
    """Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a
    dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
    """


class WorkOptions(TypedDict, total=False):
    """The options of `Pool.work`."""

    concurrency: int | None
    """How many tasks it runs at the same time. Default: 64."""
    grace: float | timedelta | None
    """How long running handlers may continue when the worker closes, or a resident has to move or stop, before they
    are cancelled. In seconds. Default: 30 s.
    """
    weight: int | None
    """Its share of the keys, and of the tasks while several workers have room. Default: 1."""
    group: str | None
    """The group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see
    `assign_tenant`. Default: "default".
    """
    versions: Topics
    """The versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other versions
    wait for another worker. Default: all.
    """
    keep_done: int | None
    """How many tasks that are done or cancelled are kept, with their results: the newest ones of each of its kinds
    and each tenant, this number times the pool's `slots`. Default: 100.
    """
    keep_done_for: float | timedelta | None
    """How long it keeps tasks that are done or cancelled. In seconds. Default: one day."""
    keep_dead: int | None
    """How many dead letters are kept of each kind and tenant: the newest ones, this number times `slots`. Default:
    1,000.
    """
    keep_dead_for: float | timedelta | None
    """How long it keeps dead letters. In seconds. Default: 14 days."""
    max_blocked: float | timedelta | None
    """How long a handler may block the thread that calls all handlers, before other workers take over. This worker
    joins again when it is free. In seconds. Default: 10 min.
    """
    defaults: Mapping[str, KindOptions] | None
    """Defaults for the tasks of some kinds, by kind, such as `retries`, `time_limit`, `compensates` and `on_dead`.
    They apply whichever program adds a task, unless it gives its own.
    """
    keep_ids_for: float | timedelta | None
    """How long after its end a task with a `task_id` is kept however many others end, so that the id protects
    against repeats. A shorter `keep_done_for` or `keep_dead_for` comes first. In seconds. Default: 10 min.
    """
    keep_record_bytes: int | None
    """How many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest records go
    first. Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
    """
