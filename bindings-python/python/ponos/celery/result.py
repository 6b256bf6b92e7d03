"""The result of a call: Celery's states, read from the pool's."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from .. import ConflictError, NotFoundError, TaskInfo, errors, sync
from . import payloads, states
from .current import current
from .exceptions import TaskError, TaskRevokedError, TimeoutError, Unsupported
from .refusals import check_value, refuse_attribute, refusing

#: How often `get` asks for a task that is not stored yet, in seconds.
_POLL_SECONDS = 0.1

#: How the error of a task begins that the pool has given up because of `expires`.
_EXPIRED = "its time was over"

#: The only key of the stored result of a task that has raised `Ignore`. It has the last state of that task.
IGNORED = "__ignored__"

GroupResult = refusing("GroupResult")


class AsyncResult:
    """A task by its id. One that is unknown, or not kept any more, is `PENDING`."""

    id: str
    """The id of the task."""
    task_id: str
    """The same as `id`."""

    def __init__(self, id: object, *, app: Any = None) -> None:
        """It reads nothing yet.

        Args:
            app: The app of its task. Default: the one that was made last.
        """
        if id is None:
            raise ValueError("AsyncResult needs the id of a task")
        self.id = self.task_id = str(id)
        self._app = app

    @property
    def app(self) -> Any:
        """The app of its task."""
        return self._app or current.app()

    def _task(self) -> sync.Task[Any]:
        pool: sync.Pool[Any] = self.app.ponos.open_sync().pool
        return pool.task(f"t.{self.id}")

    def _read(self) -> tuple[str, Any, str | None]:
        """Its state, the result or error that goes with that, and the traceback."""
        try:
            task = self._task()
            info = task.info()
            if info.state == "done":
                return *_read_done(task.result()), None
        except NotFoundError:
            return states.PENDING, None, None
        report = _report_of(info)
        if _is_ending(info, report):
            return report["outcome"], _error_of(report, report["traceback"]), report["traceback"]
        return *self._read_unfinished(info, report), info.error

    def _read_unfinished(self, info: TaskInfo, report: dict[str, Any]) -> tuple[str, Any]:
        if info.state == "cancelled" or (info.state == "dead" and (info.error or "").startswith(_EXPIRED)):
            return states.REVOKED, TaskRevokedError("revoked" if info.state == "cancelled" else "expired")
        error = _error_of(report, info.error)
        if info.state == "dead":
            return states.FAILURE, error
        if info.state == "running" and "state" in report:
            return report["state"], payloads.read(report["meta"])
        task = self.app._find(info.kind.rpartition(":")[2])
        if info.state == "running" and (
            self.app.conf.task_track_started or getattr(task, "track_started", False)
        ):
            return states.STARTED, None
        return (states.RETRY, error) if info.failures else (states.PENDING, None)

    @property
    def state(self) -> str:
        """One of `states`, or what the running task has given to `update_state`."""
        return self._read()[0]

    @property
    def result(self) -> Any:
        """What the task has returned or raised, or the `meta` of its own state."""
        return self._read()[1]

    @property
    def traceback(self) -> str | None:
        """Its last error, with the innermost frames."""
        return self._read()[2]

    @property
    def status(self) -> str:
        """The same as `state`."""
        return self.state

    @property
    def info(self) -> Any:
        """The same as `result`."""
        return self.result

    def ready(self) -> bool:
        """Whether it has ended."""
        return self.state in states.READY_STATES

    def successful(self) -> bool:
        """Whether it has ended with a result."""
        return self.state == states.SUCCESS

    def failed(self) -> bool:
        """Whether it has ended with an error."""
        return self.state == states.FAILURE

    def get(
        self,
        timeout: float | None = None,
        propagate: bool = True,
        interval: float = 0.5,
        no_ack: bool = True,
        follow_parents: bool = True,
        callback: Callable[[str, Any], object] | None = None,
        disable_sync_subtasks: bool = True,
        **options: object,
    ) -> Any:
        """Waits until it has ended. Returns its result, or raises a copy of its exception.

        `callback` gets the id and what is returned. `interval`, `no_ack`, `follow_parents` and `disable_sync_subtasks` have no effect.

        Errors: `TimeoutError` of `exceptions`; `Unsupported` without the setting `result_backend`, and for any other option.
        """
        for name, value in options.items():
            check_value(f"get with {name}", name, value)
        self._wait(timeout)
        state, result, _ = self._read()
        if propagate and state in states.PROPAGATE_STATES:
            raise result if isinstance(result, BaseException) else TaskError(result)
        # Celery does not call it for an eager task.
        if callback is not None and not isinstance(self, EagerResult):
            callback(self.id, result)
        return result

    def wait(self, *args: Any, **options: Any) -> Any:
        """The same as `get`."""
        return self.get(*args, **options)

    def _wait(self, timeout: float | None) -> None:
        if not self.app.conf.result_backend:
            raise Unsupported(
                "results are not kept: set result_backend to any text, such as the broker's url"
            )
        deadline = None if timeout is None else time.monotonic() + timeout
        while not self.ready():
            left = None if deadline is None else deadline - time.monotonic()
            if left is not None and left <= 0:
                raise TimeoutError(f"the task {self.id} has not ended within {timeout} s")
            try:
                self._task().result(timeout=None if left is None else max(left, 0.001))
                if not self.ready():  # it has raised `Ignore`
                    time.sleep(_POLL_SECONDS)
            except NotFoundError:
                time.sleep(_POLL_SECONDS)
            except ConflictError, errors.TimeoutError:
                continue  # its state says how it has ended

    def revoke(self, terminate: bool = False, **_how: object) -> None:
        """Keeps it from starting. With `terminate`, a running one is stopped too."""
        with suppress(ConflictError, NotFoundError):  # it has ended
            task = self._task()
            if terminate or task.info().state != "running":
                task.cancel()

    def forget(self) -> None:
        """Deletes its result, if it has ended."""
        with suppress(ConflictError, NotFoundError):
            if self.ready() and (task := self._task()).info().state != "running":
                task.delete()

    def as_tuple(self) -> tuple[tuple[str, None], None]:
        """The form in which it is stored if a task returns it."""
        return (self.id, None), None

    def __eq__(self, other: object) -> bool:
        return self.id == getattr(other, "id", other)

    def __hash__(self) -> int:
        return hash(self.id)

    def __str__(self) -> str:
        return self.id

    def __repr__(self) -> str:
        return f"<{type(self).__name__}: {self.id}>"

    if not TYPE_CHECKING:  # a type checker still finds misspelt names

        def __getattr__(self, name):
            refuse_attribute("AsyncResult", name)


class EagerResult(AsyncResult):
    """The result of a task that has run in its caller."""

    def __init__(self, id: object, result: object, state: str, traceback: str | None = None) -> None:
        super().__init__(id)
        self._outcome = state, result, traceback

    def _read(self) -> tuple[str, Any, str | None]:
        return self._outcome

    def _wait(self, timeout: float | None) -> None:
        """It has ended already."""

    def revoke(self, terminate: bool = False, **_how: object) -> None:
        """Only changes its state."""
        self._outcome = states.REVOKED, *self._outcome[1:]

    def forget(self) -> None:
        """Does nothing."""


def report(job: sync.Job[Any], **fields: object) -> None:
    """Stores the own state or the exception of an attempt, as the progress of its task."""
    job.progress(json.dumps({"attempt": job.attempt, **fields}))


def _error_of(report: dict[str, Any], text: str | None) -> Exception:
    return payloads.read_error(report["error"]) if "error" in report else TaskError(text)


def _read_done(stored: Any) -> tuple[str, Any]:
    if isinstance(stored, dict) and stored.keys() == {IGNORED}:
        last = stored[IGNORED] or {"state": states.PENDING, "meta": None}
        return last["state"], payloads.read(last["meta"])
    return states.SUCCESS, payloads.read(stored)


def _is_ending(info: TaskInfo, report: dict[str, Any]) -> bool:
    """Whether the running attempt has failed, and only its hooks are left."""
    return info.state == "running" and "outcome" in report and report["attempt"] == info.failures + 1


def _report_of(info: TaskInfo) -> dict[str, Any]:
    """An error counts if it is that of the last failure, and a state if it is that of the running attempt."""
    with suppress(ValueError, TypeError, KeyError):
        found: dict[str, Any] = json.loads(info.progress)
        if _is_ending(info, found) or found["attempt"] == info.failures + ("state" in found):
            return found
    return {}
