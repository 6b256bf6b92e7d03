"""The backend: it adds Django's tasks to a pool, and reads their results."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext, suppress
from functools import partial
from typing import Any, ParamSpec, TypeVar
from uuid import uuid4

import msgspec
from django.apps import apps
from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.db import connections
from django.utils import timezone

from .. import App, ConflictError, InvalidError, NotFoundError, TaskOptions, sync, write_hook
from .commit_hooks import after_commit, after_commits
from .database import atomic_connections, is_in_transaction, url_of
from .declared import note_task
from .defaults import RoutedKind
from .framework import (
    BaseTaskBackend,
    Task,
    TaskResult,
    TaskResultDoesNotExist,
    TaskResultStatus,
    signals,
    task_backends,
)
from .options import BackendOptions, read_options
from .project_app import ProjectApp
from .results import read_result, update
from .stored import PRIORITY_OFFSET, Call, as_json, kind_of
from .uncommitted import Inserted, Unsent, cancel_uncommitted

P = ParamSpec("P")
R = TypeVar("R")

#: Django makes a backend for each thread. Those with the same alias and options share an app, and so one client.
_apps: dict[tuple[str, bytes], App[Any]] = {}


class PonosBackend(BaseTaskBackend):
    """Stores Django's tasks in a pool. `python manage.py ponos_worker` runs them. `BackendOptions` lists its `OPTIONS`.

    It connects at its first use in each process, so a server may fork at any time.

    Errors: `ImproperlyConfigured` for wrong `OPTIONS` or `QUEUES`.
    """

    supports_async_task = True
    """A task may be an `async def` function."""
    supports_defer = True
    """A task may have a `run_after`."""
    supports_get_result = True
    """Any process can read a result."""
    supports_priority = True
    """Higher priorities start first. Half a minute of waiting is worth one level."""

    settings: BackendOptions
    """Its `OPTIONS`, with their defaults."""
    app: App[Any]
    """The `ponos.App` that adds and runs its tasks. Use it for workflows, schedules, hooks and middleware."""

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        self.settings = read_options(alias, params)
        super().__init__(alias, params)
        key = (alias, msgspec.json.encode(self.settings))
        self.app = _apps.get(key) or _apps.setdefault(key, ProjectApp(alias, self.settings))

    def _pool(self) -> sync.Pool[Any]:
        # Django's own tasks share a database with its transactions, even if the program has assigned another URL.
        if self.settings.database is not None:
            self.app.url = url_of(self.settings.database, self.settings.parameters)
        return self.app.open_sync().pool

    def enqueue(self, task: Task[P, R], args: Sequence[Any], kwargs: Mapping[str, Any]) -> TaskResult[P, R]:
        """Adds a task. Within `atomic()` it is added at the commit, unless `enqueue_on_commit` is off. With the
        option `database`, it is a part of that database's transaction.

        Errors: `TypeError` or `ValueError` if an argument is not JSON, and the errors of `Pool.enqueue`. Within `atomic()`,
        those of the sending, such as `UnavailableError`, are raised at the end of the block, after the commit. A task that is
        a part of the transaction raises them at once, and also Django's `DatabaseError`.
        Cost: one round trip.
        """
        self.validate_task(task)
        run_after = None if task.run_after is None else task.run_after.timestamp()
        call = Call(as_json(args), as_json(kwargs), run_after)
        name = uuid4().hex
        result = TaskResult(
            task=task,
            id=f"t.{name}",  # the id that a pool gives to this `task_id`; the caller needs it before the commit
            status=TaskResultStatus.READY,
            enqueued_at=None,
            started_at=None,
            last_attempted_at=None,
            finished_at=None,
            args=call.args,
            kwargs=call.kwargs,
            backend=self.alias,
            errors=[],
            worker_ids=[],
        )
        options = TaskOptions(
            task_id=name, priority=int(task.priority) + PRIORITY_OFFSET, not_before=run_after
        )
        kind = RoutedKind(kind_of(task.queue_name, task.module_path))
        database = self.settings.database
        if self.settings.enqueue_on_commit and database is not None and is_in_transaction(database):
            self._store_in(database, result, kind, call, options)
        elif self.settings.enqueue_on_commit and atomic_connections():
            self._store_after_commits(result, kind, call, options)
        else:
            self._store(result, partial(self._pool().enqueue, kind, call.to_json(), **options))
        return result

    def _store(self, result: TaskResult[..., Any], send: Callable[[], sync.Task[Any]]) -> None:
        # A task that could not wait for a commit is reported, unless the settings ask for that.
        with nullcontext() if self.settings.enqueue_on_commit else write_hook.muted():
            # The id differs if middleware has set a tenant.
            update(result, id=send().id)
        self._announce(result)

    def _store_after_commits(
        self, result: TaskResult[..., Any], kind: str, call: Call, options: TaskOptions
    ) -> None:
        """Only the sending waits. Middleware has to see the context of the call, and an error has to undo the transaction."""
        pool: Any = self._pool()
        if (prepared := pool._prepare(kind, call.to_json(), options)) is not None:
            task_id, send = prepared
            update(result, id=task_id or result.id)
            after_commits(partial(self._store, result, Unsent(result.id, send, self.cancel).send))

    def _store_in(
        self, database: str, result: TaskResult[..., Any], kind: str, call: Call, options: TaskOptions
    ) -> None:
        connection = connections[database]
        statement = self._pool().enqueue_statement(kind, call.to_json(), **options)
        update(result, id=sync.submit(connection, statement))
        if connection.in_atomic_block:
            after_commit(
                connection, Inserted(result.id, connection, partial(self._announce, result)).announce
            )
        else:  # Django does not tell of a manual commit
            self._announce(result)

    def _announce(self, result: TaskResult[..., Any]) -> None:
        update(result, enqueued_at=timezone.now())
        signals.task_enqueued.send(type(self), task_result=result)

    def get_result(self, result_id: str) -> TaskResult[..., Any]:
        """Reads the status, the errors and the return value of a task. It does not wait for the task.

        Errors: `TaskResultDoesNotExist` if the task is not committed yet, is not kept any more, or is no task of this
        project; `TimeoutError` and `UnavailableError` of Ponos.
        Cost: a few round trips.
        """
        pool = self._pool()
        try:
            return read_result(self.alias, pool.task(str(result_id)))
        except (InvalidError, NotFoundError, msgspec.ValidationError) as error:
            raise TaskResultDoesNotExist(result_id) from error

    def cancel(self, result_id: str) -> None:
        """Cancels a task, which is then `FAILED`. A running function is stopped only in a worker with `--processes`: else it may succeed.
        It does nothing if the task has ended, or is not kept any more. One that waits for a commit in this process is stored as cancelled.

        Errors: `InvalidError` for what is no id; `TimeoutError` and `UnavailableError` of Ponos; with the option `database`,
        Django's `TransactionManagementError` within the `atomic()` that has added the task.
        Cost: one round trip.
        """
        if cancel_uncommitted(str(result_id)):
            return
        with suppress(ConflictError, NotFoundError):
            self._pool().task(str(result_id)).cancel()

    def validate_task(self, task: Task[..., Any]) -> None:
        """Checks a task. Django calls this when one is declared."""
        super().validate_task(task)
        note_task(task)

    def check(self, **kwargs: Any) -> list[checks.CheckMessage]:
        """Warns if `manage.py` lacks the worker's command. Django's system checks call this."""
        if apps.is_installed("ponos.django"):
            return []
        hint = "Add 'ponos.django' to INSTALLED_APPS."
        return [checks.Warning("The command ponos_worker is not installed.", hint=hint, id="ponos.W001")]


def get_app(backend: str = "default") -> App[Any]:
    """The `ponos.App` of a backend in `TASKS`. Unlike `default_task_backend.app`, type checkers know its type.

    Errors: `ImproperlyConfigured` if that is no `PonosBackend`.
    """
    found = task_backends[backend]
    if not isinstance(found, PonosBackend):
        raise ImproperlyConfigured(f"TASKS[{backend!r}]['BACKEND'] is not 'ponos.django.PonosBackend'")
    return found.app
