"""The `OPTIONS` of a backend in the setting `TASKS`."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields, is_dataclass
from typing import Annotated, Any

import msgspec
from django.core.exceptions import ImproperlyConfigured
from msgspec import Meta

from .database import check_database

_COUNT = Meta(ge=0)
_NAME = Meta(min_length=1)
_SECONDS = Meta(gt=0)


@dataclass(frozen=True, kw_only=True)
class RetryOptions:
    """The keys of an entry of the option `tasks`. Each replaces the backend's option of the same name."""

    retries: Annotated[int, _COUNT] | None = None
    """How often the task is retried after a failure."""
    retry_after: Annotated[float, _SECONDS] | None = None
    """The pause before its first retry, in seconds."""
    time_limit: Annotated[float, _SECONDS] | None = None
    """After how many seconds an attempt has failed."""
    retry_after_max: Annotated[float, _SECONDS] | None = None
    """The longest pause before a retry, in seconds."""
    on_dead: str | None = None
    """The dotted path of a task that is added with the same arguments and queue when this one has failed for good.
    Empty text ends that. The backend has no such option."""


@dataclass(frozen=True, kw_only=True)
class BackendOptions:
    """The keys of `OPTIONS`. Either `url` or `database` is required."""

    url: Annotated[str, _NAME] = ""
    """The engine, such as `redis://localhost:6379` or `sqlite://tasks.db`: see `ponos.open`."""
    pool: Annotated[str, _NAME] = "django"
    """The name of the pool. Projects that share a server need different names."""
    enqueue_on_commit: bool = True
    """Whether a task that is enqueued within `atomic()` waits for the commit. A rollback then drops it."""
    retries: Annotated[int, _COUNT] = 0
    """How often a task is retried after a failure. Django's own backends do not retry."""
    retry_after: Annotated[float, _SECONDS] = 1.0
    """The pause before the first retry, in seconds. It doubles with each failure, up to `retry_after_max`."""
    time_limit: Annotated[float, _SECONDS] | None = None
    """After how many seconds an attempt has failed. Only a worker with `--processes` also stops the function."""
    tasks: dict[str, RetryOptions] = field(default_factory=dict)
    """Options of single tasks, by their dotted paths: `{"shop.tasks.send": {"retries": 3}}`."""
    keep_done_for: Annotated[float, _SECONDS] | None = None
    """How many seconds the result of a successful task is kept. Default: one day."""
    keep_dead_for: Annotated[float, _SECONDS] | None = None
    """How many seconds a failed task is kept. Default: 14 days."""
    database: Annotated[str, _NAME] | None = None
    """The alias of a Postgres database in `DATABASES`, which then stores the tasks. They commit with its transactions."""
    parameters: dict[str, str] = field(default_factory=dict)
    """Parameters for the URL that is made of `database`, such as `{"schema": "jobs"}`. They cannot name another database."""
    retry_after_max: Annotated[float, _SECONDS] | None = None
    """The longest pause before a retry, in seconds. Default: 5 minutes."""
    use_time_zone: bool | None = None
    """Whether a schedule without a `zone` goes by `TIME_ZONE`. Default: it goes by UTC, with a warning if they differ."""


def read_options(alias: str, params: Mapping[str, Any]) -> BackendOptions:
    """Checks one entry of `TASKS`, and returns its options."""
    place = f"TASKS[{alias!r}]"
    _convert(f"{place}['QUEUES']", params.get("QUEUES", []), list[Annotated[str, _NAME]])
    given = params.get("OPTIONS", {})
    options: BackendOptions = _convert(f"{place}['OPTIONS']", given, BackendOptions)
    for path, own in given.get("tasks", {}).items():
        _convert(f"{place}['OPTIONS']['tasks'][{path!r}]", own, RetryOptions)
    if not options.url and options.database is None:
        raise ImproperlyConfigured(f"{place}['OPTIONS']: missing required field `url` or `database`")
    # Nobody could tell whether both name the same database.
    if options.url and (options.database is not None or options.parameters):
        raise ImproperlyConfigured(f"{place}['OPTIONS'] has a url, so it cannot have database or parameters")
    if options.database is not None:
        check_database(f"{place}['OPTIONS']", options.database, options.parameters)
    return options


def _convert(place: str, given: Any, wanted: Any) -> Any:
    if is_dataclass(wanted) and isinstance(given, Mapping):
        known = [each.name for each in fields(wanted)]
        if unknown := [name for name in given if name not in known]:
            raise ImproperlyConfigured(f"{place} has the unknown key {unknown[0]!r}; use {', '.join(known)}")
    try:
        return msgspec.convert(given, wanted)
    except msgspec.ValidationError as error:
        raise ImproperlyConfigured(f"{place}: {error}") from None


def options_of_task(options: BackendOptions, path: str) -> dict[str, Any]:
    """The `RetryOptions` that hold for the task with this dotted path."""
    own = asdict(options.tasks.get(path, RetryOptions()))
    return {name: getattr(options, name, None) if value is None else value for name, value in own.items()}
