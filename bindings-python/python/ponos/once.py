"""Runs the function of `job.once` between the calls that the core has for it."""

from __future__ import annotations

import asyncio
import queue
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar, copy_context
from datetime import timedelta
from functools import partial
from inspect import isawaitable, iscoroutine, iscoroutinefunction
from traceback import walk_stack
from typing import Any

from . import stored_error
from .checkpoint import Form
from .deprecated import _Unfinished
from .error import Interruption
from .errors import ConflictError
from .failure import described
from .handling import _current
from .loop_state import frames_of
from .origin import current_origin, from_origin
from .run import run_of
from .task_branches import TaskWait, in_function
from .thread_branches import ThreadWait
from .unreadable import doubt_copy

#: Stands for the result of a function whose time is over.
_TIMED_OUT = object()

#: Gets the name of a step, and returns a context manager for one try of it.
around_steps: ContextVar[Callable[[str], AbstractContextManager[object]]] = ContextVar(
    "ponos_around_steps", default=nullcontext
)


class Once:
    """One call of `once`. The core is told how each try has ended: until then the task cannot be suspended."""

    def __init__(
        self,
        job: Any,
        name: str,
        function: Callable[[], Any],
        form: Form,
        retries: int | None,
        timeout: float | timedelta | None,
        retry_if: Callable[[BaseException], bool] | None = None,
    ) -> None:
        if not callable(function):
            if iscoroutine(function):
                function.close()  # or Python warns that it was never awaited
            raise TypeError(
                f"once takes a function, not a {type(function).__name__}: write `f` or `lambda: f(x)`"
            )
        check_retry_if(retry_if)
        self._job = job
        self._name = name
        self._function = function
        self._form = form
        self._retries = retries
        self._has_failed = False
        #: What the core calls the current try.
        self._try = ""
        self._retry_if = retry_if
        self._timeout = timeout.total_seconds() if isinstance(timeout, timedelta) else timeout
        self._run = run_of(job)

    async def on_loop(self) -> None:
        """Returns when the result is stored."""
        try:
            while await self._begin_on_loop():
                if await self._try_on_loop() == "return":
                    break
        except BaseException as error:
            self._run.note(error, self._name)
            raise

    def in_thread(self) -> None:
        """The same for a caller that blocks."""
        try:
            while self._begin_in_thread():
                if self._try_in_thread() == "return":
                    break
        except BaseException as error:
            self._run.note(error, self._name)
            raise

    async def _begin_on_loop(self) -> bool:
        if self._name in self._run.unfinished:
            self._run.unfinished = tuple(name for name in self._run.unfinished if name != self._name)
            return True
        try:
            with self._pause(TaskWait):
                start = await self._begin()
        except asyncio.CancelledError:
            self._abandon()  # the answer to run the function may have been on its way
            raise
        except ConflictError as conflict:
            self._add_cause(conflict)
            raise
        return self._has_to_run(*start)

    def _begin_in_thread(self) -> bool:
        try:
            with self._pause(ThreadWait):
                start = self._begin()
        except ConflictError as conflict:
            self._add_cause(conflict)
            raise
        return self._has_to_run(*start)

    def _add_cause(self, conflict: ConflictError) -> None:
        """The run in which the function has failed gets a copy too, so that all runs see the same."""
        if json := self._job._local("job.stored_error", self._name):
            conflict.__cause__ = self._copy(json)

    def _copy(self, json: str) -> BaseException | None:
        return stored_error.restore(json, _local_values, partial(doubt_copy, self._job, self._name))

    def _pause(self, wait: type[TaskWait | ThreadWait]) -> Any:
        """Only the pause before a retry can suspend the task."""
        return wait(self._job, self._name) if self._retries or self._has_failed else nullcontext()

    def _begin(self) -> Any:
        return self._job._checkpoint("job.once", self._name, current_origin(), self._retries, [self._timeout])

    def _has_to_run(self, action: str, detail: str = "", conflict: str = "") -> bool:
        if action != "raise":
            self._try = detail
            return action == "run"
        error = self._copy(detail)
        raise ConflictError(conflict, operation="job.once", object=self._job.kind) if error is None else error

    async def _try_on_loop(self) -> Any:
        task: Any = asyncio.current_task()
        # A cancellation that is yet to be raised is counted already.
        cancels = task.cancelling() - task._must_cancel
        try:
            with around_steps.get()(self._name), from_origin(self._try):
                result = await (self._call() if self._timeout is None else self._call_in_task(self._timeout))
        except BaseException as error:
            if not _is_failure(error, is_cancelled=task.cancelling() > cancels):
                self._abandon()
                raise
            if await self._fail(error) == "raise":
                raise
            return "repeat"
        return await self._end(result)

    def _try_in_thread(self) -> Any:
        threads = threading.enumerate()
        try:
            with around_steps.get()(self._name), from_origin(self._try):
                result = self._function() if self._timeout is None else self._call_in_thread(self._timeout)
        except _Unfinished:
            self._run.unfinished += (self._name,)
            raise
        except BaseException as error:
            if not _is_failure(error, is_cancelled=False):
                self._abandon()
                raise
            if self._fail(error) == "raise":
                raise
            return "repeat"
        finally:
            # What the function leaves behind, such as the threads of a connection pool, is no branch.
            if self._run.thread == threading.get_ident() and (now := threading.enumerate()) != threads:
                self._run.other_threads.extend(set(now).difference(threads))
        return self._end(result)

    async def _call(self) -> Any:
        outer = in_function.get()
        in_function.set(self._run)
        try:
            result = self._function()
            # A plain function has done its work by now, and must not fail for that.
            return await result if isawaitable(result) else result
        finally:
            in_function.set(outer)  # `reset` would fail if the garbage collector closes this

    async def _call_in_task(self, timeout: float) -> Any:
        task = asyncio.create_task(self._call())
        try:
            await asyncio.wait([task], timeout=timeout)
        finally:
            if is_late := task.cancel():
                await asyncio.wait([task])
        # Work that was finished in spite of the cancellation must not be done again.
        has_failed = task.cancelled() or task.exception() is not None
        return _TIMED_OUT if is_late and has_failed else task.result()

    def _call_in_thread(self, timeout: float) -> Any:
        # The class is looked up now, because gevent may have replaced it since the import.
        outcome: queue.SimpleQueue[tuple[Any, BaseException | None]] = queue.SimpleQueue()

        def call() -> None:
            try:
                outcome.put((self._function(), None))
            except BaseException as error:  # noqa: BLE001 (it is raised for the caller)
                outcome.put((None, error))

        threading.Thread(target=copy_context().run, args=(call,), name="ponos-once", daemon=True).start()
        try:
            result, error = outcome.get(timeout=max(timeout, 0) if timeout < threading.TIMEOUT_MAX else None)
        except queue.Empty:
            return _TIMED_OUT
        if error is not None:
            raise error
        return result

    def _end(self, result: object) -> Any:
        outcome = ("timed_out", b"") if result is _TIMED_OUT else self._form.outcome(result)
        return self._job._checkpoint("job.end_once", self._name, *outcome)

    def _fail(self, error: BaseException) -> Any:
        self._has_failed = True
        outcome = "failed"
        try:
            if self._retry_if is not None and not self._retry_if(error):
                outcome = "failed_for_good"
        except Exception as mistake:  # noqa: BLE001 (as the error of this try, it is logged and replayed)
            error = mistake
        return self._job._checkpoint(
            "job.end_once", self._name, outcome, described(error), stored_error.store(error)
        )

    def _abandon(self) -> None:
        self._job._tell("job.abandon_once", self._name)


def check_retry_if(retry_if: Any) -> None:
    """Refuses what is no predicate."""
    # What these return is always true.
    is_no_predicate = isinstance(retry_if, type) or iscoroutinefunction(retry_if)
    if retry_if is not None and (is_no_predicate or not callable(retry_if)):
        raise TypeError("retry_if takes a plain function: write `lambda error: isinstance(error, X)`")


def _is_failure(error: BaseException, *, is_cancelled: bool) -> bool:
    """A function that awaits a cancelled task raises `CancelledError`, though nobody has cancelled its caller."""
    if isinstance(error, asyncio.CancelledError):
        return not is_cancelled and not isinstance(error, Interruption)
    return isinstance(error, Exception)


def _local_values() -> Iterator[object]:
    """Those of the caller and of its handler, where a class is that the handler has declared."""
    frames = [frame for frame, _ in walk_stack(sys._getframe())]
    if (task := _current.get().task) is not None:
        frames.extend(frames_of(task))
    for frame in frames:
        if frame.f_globals.get("__package__") != __package__:
            yield from list(frame.f_locals.values())
