"""How handlers of the program are called: on the running event loop, or in threads."""

from __future__ import annotations

import asyncio
import inspect
import logging
from collections import deque
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import Context, ContextVar, copy_context
from dataclasses import dataclass
from functools import partial
from typing import Any, Generic, Literal, TypeAlias, TypeVar

from . import log_text
from ._ponos import Handle, Pending
from .errors import ClosedError, SuspendedError
from .failure import decline_if_unreadable, described, is_from_signal, passes_cancel_on
from .greenlets import confine_running_loop
from .outcomes import encoded_result
from .run import Run, blame

V = TypeVar("V")
Handler: TypeAlias = Callable[[Any], Any]
Level: TypeAlias = Literal["draining", "cancelled", "deadline", "fenced", "closed"] | None

#: How many calls begin at once at most, before the event loop has its turn.
BATCH = 64

#: How many iterations of a busy event loop an outcome gets to reach its handler. Each nested task takes up to three.
MAX_ROUND_ITERATIONS = 24

#: What a handler takes, by the object that has it called.
TAKES = {"serving": "an event", "worker": "a job"}

#: The levels at which a handler may go on.
GO_ON = (None, "draining")

#: What is said of a call that has neither returned nor raised.
CANCELLED = "it was cancelled, or the process is ending"

ORIGINAL_ATTRIBUTE = "_ponos_original"

_log = log_text.logger("ponos.serve")


@dataclass(slots=True)
class _Call:
    """One call of a handler."""

    #: What is cancelled to end it; nothing while a thread works on it, because nobody can interrupt that.
    task: asyncio.Task[None] | None = None
    #: Why it is to end.
    level: Level = None
    #: Whether its handler is a `def` function.
    in_thread: bool = False
    #: Its job or event. After a pause of the process, that knows of a loss before `level` does.
    given: Any = None
    #: The context variables as they were when its handler failed.
    failure_context: Context | None = None
    #: What its `def` handler has returned and what it has raised, if the event loop has to go on with that.
    outcome: tuple[Any, BaseException | None] | None = None
    #: What its handler has returned, if there is middleware around it.
    result: Any = None

    def tell(self, level: Level) -> None:
        """Each level cancels it only once: a second time would interrupt its `finally` blocks."""
        if level == "draining":
            self.level = self.level or level
        elif level != self.level:
            self.level = level
            if self.task is not None:
                self.task.cancel()


_current = ContextVar("ponos_call", default=_Call())  # noqa: B039 (nobody changes this one)


def cancellation() -> Literal["draining", "cancelled", "deadline", "fenced", "closed"] | None:
    """Why the handler that asks is to end; `None` while it may go on, and outside of one.

    `"draining"`: the group or worker closes, and the handler may finish; `"cancelled"`: it is to stop; `"deadline"`: its time
    is over; `"fenced"`: another has its event or task. An `async def` handler is cancelled then, as tasks are; a `def` handler, which nobody can
    interrupt, asks between its steps.
    """
    call = _current.get()
    return getattr(call.given, "stop_reason", None) or call.level


async def unwind() -> None:
    """Cancels the handler of a call that has found its task suspended.

    The worker would do so a moment later. By then `gather` or a task group may have taken the error for an outcome, and gone on.
    """
    call = _current.get()
    if call.task is not None and call.task.get_loop() is asyncio.get_running_loop() and call.level in GO_ON:
        call.tell("fenced")
        await asyncio.sleep(0)  # where the cancellation arrives, if the handler awaits this call


def cannot_await() -> bool:
    """Whether the caller is a `def` handler, on a thread without an event loop."""
    return _current.get().in_thread and asyncio._get_running_loop() is None


def keep_failure_context() -> None:
    """Keeps the context variables of a handler that has just failed, before its middleware or the end of its thread resets them."""
    call = _current.get()
    if call.given is not None and call.failure_context is None:
        call.failure_context = copy_context()


def stand_in(copy: BaseException, original: BaseException | None) -> BaseException:
    """Marks an exception that is raised in place of a handler's own. The log gets the original; `None` if it has that already."""
    vars(copy)[ORIGINAL_ATTRIBUTE] = original
    return copy


def log_failure(given: Any, error: BaseException, level: int = logging.ERROR) -> None:
    """Writes the one record of a failed handler. Log filters and error trackers see the handler's context variables."""
    original = vars(error).get(ORIGINAL_ATTRIBUTE, error)
    if original is None:
        return
    context = _current.get().failure_context or copy_context()
    # As a tuple, because `logging` ignores an exception that is false, such as one with an empty `len`.
    exc_info = type(original), original, original.__traceback__
    context.run(_log.log, level, "the handler of %s %s failed", given.kind, given.id, exc_info=exc_info)


def has_failure_log() -> bool:
    """Whether the program has said where `log_failure` writes to."""
    return _log.hasHandlers()


def taking(view: Callable[[Any, Any], object], handlers: Mapping[str, Handler]) -> dict[str, Handler]:
    """Handlers that get another class in place of a job. None of its calls waits, so plain functions need no thread."""

    async def call(handler: Handler, job: Any) -> Any:
        result = handler(view(job._handle, job._codec))
        return await result if inspect.isawaitable(result) else result

    return {name: partial(call, each) if callable(each) else each for name, each in handlers.items()}


class Handlers(Generic[V]):
    """Fetches what there is for handlers, calls them, and hands in how they have ended; also if nobody keeps it."""

    #: What it is in the core, and what makes a job of what was fetched; events are given as they are.
    _of: str
    _job: Any = None
    #: What a `def` handler gets for a job or an event.
    _for_thread: Any = staticmethod(lambda given: given)

    def __init__(self, handle: Handle[V], handlers: Mapping[str, Handler], codec: Any = None) -> None:
        """The handlers are by the kind of what they take; the codec encodes what they return."""
        for handler in handlers.values():
            if not callable(handler):
                raise TypeError(f"a handler is a function that takes {TAKES[self._of]}, not {handler!r}")
        confine_running_loop()
        self._handle = handle
        self._ask, self._codec = handle._ask, codec
        #: The same for the event loop that calls handlers, which never waits within a call.
        self._turns = Handle(handle, waits=False)._ask
        self._handlers = dict(handlers)
        #: The kinds whose handlers are `def` functions.
        self._thread_kinds = {
            kind
            for kind, handler in handlers.items()
            if not any(map(inspect.iscoroutinefunction, (handler, type(handler).__call__)))
        }
        # As many threads as are needed: the core says how much is worked on at once.
        self._threads = ThreadPoolExecutor(100_000, "ponos-serve")
        self._running: dict[int, _Call] = {}
        #: How calls have ended: each with its number, its result, and what is said of its failure.
        self._ended: list[Any] = []
        #: The running calls of `def` handlers. The thread that pops a call owns it, and reports its end.
        self._in_threads: dict[int, _Call] = {}
        self._news, self._over = asyncio.Event(), False
        self._is_closing = False

    async def _run(self) -> None:
        """Hands in what handlers have done, and begins what is there for them, until the end."""
        self._pump: Any = asyncio.current_task()
        self._loop = asyncio.get_running_loop()
        self._context = copy_context()
        waits: asyncio.Future[None] | None = None
        calls: deque[tuple[int, Any]] = deque()
        rounds = asyncio.create_task(self._run_rounds())
        try:
            while (turn := self._turn(BATCH)) is not None:
                self._news.clear()
                first, _, begins, ends = turn
                calls = self._calls(first, begins)
                self._running.update((number, _Call(given=given)) for number, given in calls)
                for number, level, _ in ends:
                    if call := self._running.get(number):
                        call.tell(level)
                if self._thread_kinds:
                    calls = deque(each for each in calls if not self._start_in_thread(*each))
                    if len(begins) == BATCH:
                        await asyncio.sleep(0)
                while calls:
                    # Handlers that need not wait share a task, which costs more than most of them.
                    for _ in range(min(1 + 2 * (len(self._running) - len(calls)), len(calls))):
                        asyncio.create_task(self._call(calls))  # noqa: RUF006 (`_running` has it)
                    await asyncio.sleep(0)  # they begin, and many are done by then
                    # Nothing is left to one that had to wait: it keeps its task for itself.
                    calls = deque(calls.popleft() for _ in range(len(calls)))
                if len(begins) == BATCH or self._ended:
                    continue
                if waits is None or waits.done():
                    pending = self._turns(f"{self._of}.wait")
                    if not isinstance(pending, Pending):
                        continue
                    waits = pending.future
                    waits.add_done_callback(self._note_news)
                await self._news.wait()
        except ClosedError:
            pass  # the process is ending
        except BaseException:  # the event loop is ending
            self._close()
            raise
        finally:
            self._over = True
            with suppress(RuntimeError):  # the event loop is closed
                rounds.cancel()
            self._threads.shutdown(wait=False)
            for number in list(self._in_threads):
                self._abandon_thread_call(number)
            self._give_back(calls)

    def _note_news(self, waits: asyncio.Future[None]) -> None:
        if not waits.cancelled():
            waits.exception()  # the next turn raises it
        self._news.set()

    async def _run_rounds(self) -> None:
        """Tells the core when the handlers have acted on what they have got."""
        # Other event loops than that of asyncio do not show their callbacks.
        ready = getattr(asyncio.get_running_loop(), "_ready", True)
        with suppress(ClosedError):
            while self._of == "worker":
                answer = self._turns("worker.next_round")
                if not (await answer.future if isinstance(answer, Pending) else answer):
                    return
                for _ in range(MAX_ROUND_ITERATIONS):
                    await asyncio.sleep(0)
                    if not ready:
                        break

    def _calls(self, first: int, begins: list[Any]) -> deque[tuple[int, Any]]:
        given = begins if self._job is None else [self._job(task, self._codec) for task in begins]
        return deque(enumerate(given, first))

    def _give_back(self, calls: Iterable[tuple[int, Any]] = ()) -> None:
        """After the end: hands in what has ended, and each call that no handler will begin. The core waits for them."""
        with suppress(ClosedError):
            for number, given in calls:
                self._running.pop(number, None)
                if self._job is not None:
                    given.postpone(0)  # which costs it no retry
                self._ended.append([number, None, CANCELLED] if self._job is None else number)
            if (turn := self._turn(BATCH)) and turn[2]:
                self._give_back(self._calls(turn[0], turn[2]))
            elif turn and (loop := asyncio._get_running_loop()) and not self._running:
                loop.call_later(0.05, self._give_back)  # more may be on their way while it closes

    def _turn(self, most: int) -> Any:
        ended, self._ended = self._ended, []
        return self._turns(f"{self._of}.turn", most, ended)

    def _close(self) -> None:
        self._is_closing = True
        with suppress(ClosedError):
            self._turns(f"{self._of}.close")

    async def _call(self, calls: deque[tuple[int, Any]]) -> None:
        """Calls handlers one after the other, until one has to wait, or leaves context variables or a cancellation in the
        task. However they end, that is handed in."""
        task: Any = asyncio.current_task()
        with suppress(ValueError):  # an array was left in a variable, and does not say whether it is equal
            while calls and not self._over:
                number, given = calls.popleft()
                _current.set(call := self._running[number])
                before = copy_context()
                end: Any = [number, None, CANCELLED]
                try:
                    if call.outcome is None:
                        if call.level not in GO_ON:  # it was told to end before its first step
                            continue
                        call.task = task
                        out = await self._handlers[given.kind](given)
                    else:
                        out, failure = call.outcome
                        if failure is not None:
                            raise failure
                        if inspect.isawaitable(out):
                            call.task = task
                            if call.level not in GO_ON:
                                task.cancel()
                            out = await out
                    end = self._result(number, given, out)
                except BaseException as error:
                    if call.task and is_from_signal(error):
                        raise
                    end[2] = described(error)
                    if self._job is not None:
                        blame(given, error)
                    if isinstance(error, asyncio.CancelledError) and self._is_own_cancel(given, error):
                        log_failure(given, error, logging.WARNING)
                    if isinstance(error, (asyncio.CancelledError, GeneratorExit)):
                        return  # this task may be ending
                    if self._job is not None:
                        decline_if_unreadable(given, error)
                    if not self._has_compensated(given, end[2]):
                        log_failure(given, error)
                finally:
                    self._end(number, end)
                if task._must_cancel or copy_context() != before:
                    return

    def _has_compensated(self, given: Any, failure: str) -> bool:
        return self._job is not None and passes_cancel_on(given, failure)

    def _is_own_cancel(self, given: Any, error: asyncio.CancelledError) -> bool:
        """Whether the program has cancelled the handler, and not the core. That counts as a failure."""
        # The end of an event loop cancels all tasks, in any order.
        is_ending = self._over or self._is_closing or self._pump.cancelling() > 0
        if is_ending or isinstance(error, SuspendedError) or _current.get().level not in GO_ON:
            return False
        return not self._has_compensated(given, described(error))

    def _result(self, number: int, job: Any, out: object) -> Any:
        """The end of a call that has returned. Its work is done, so it must not run again."""
        if self._codec is None or out is None:
            return number
        data = encoded_result(self._codec, job, out)
        return number if data is None else [number, data]

    def _forget(self, number: int) -> None:
        call = self._running.pop(number)
        call.task = None  # which may go on with another handler
        call.failure_context = None  # which refers to the call
        call.outcome = call.result = None
        if self._job is None:
            call.given = None  # an event that is done counts as lost, but its handler was not stopped
        elif call.given._run is not None:
            call.given._run.errors.clear()  # their tracebacks refer to the job

    def _end(self, number: int, end: Any) -> None:
        self._forget(number)
        self._ended.append(end)
        self._news.set()
        if self._over:  # the event loop is ending
            self._give_back()

    def _set_timed(self, call: _Call, is_timed: bool) -> None:
        """A time limit does not count the wait for a thread."""
        if self._job is not None:
            call.given._ask("job.set_timed", is_timed)

    def _start_in_thread(self, number: int, given: Any) -> bool:
        """Returns whether the call is that of a `def` handler, which needs no task of the event loop."""
        call = self._running[number]
        if given.kind not in self._thread_kinds or call.level not in GO_ON:
            return False
        call.in_thread = True
        self._set_timed(call, False)
        self._in_threads[number] = call
        try:
            self._threads.submit(self._context.copy().run, self._run_in_thread, number, call)
        except RuntimeError:  # the interpreter is ending, and runs no more threads
            self._close()
            self._abandon_thread_call(number)
        return True

    def _run_in_thread(self, number: int, call: _Call) -> None:
        """Calls a `def` handler. The success of a task goes to the core from here, and all else through the event loop."""
        given = call.given
        if number not in self._in_threads:
            return
        _current.set(call)
        try:
            given = self._for_thread(given)
            self._set_timed(call, True)
            if self._job is not None:
                given._run = call.given._run = Run.on_this_thread()
            out = self._handlers[given.kind](given)
            if self._job is not None and (out is None or not inspect.isawaitable(out)):
                self._finish_from_thread(number, self._result(number, call.given, out))
                return
            call.outcome = out, None
        except BaseException as error:  # noqa: BLE001 (it is raised again on the event loop)
            keep_failure_context()
            if number not in self._in_threads:  # abandoned, so the event loop does not log it
                if isinstance(error, Exception) and not isinstance(error, (ClosedError, SuspendedError)):
                    log_failure(given, error)
                return
            call.outcome = None, error
        with suppress(RuntimeError):  # the event loop is closed
            self._loop.call_soon_threadsafe(self._resume_on_loop, number, context=self._context.copy())

    def _finish_from_thread(self, number: int, end: Any) -> None:
        if self._in_threads.pop(number, None):
            self._forget(number)
            self._ask("worker.finish", [end])

    def _abandon_thread_call(self, number: int) -> None:
        if self._in_threads.pop(number, None):
            self._end(number, [number, None, CANCELLED])

    def _resume_on_loop(self, number: int) -> None:
        if call := self._in_threads.get(number):
            self._loop.create_task(self._resume(number, call))

    async def _resume(self, number: int, call: _Call) -> None:
        # Taken only here, because a task that is cancelled before its start runs no code.
        if self._in_threads.pop(number, None):
            await self._call(deque([(number, call.given)]))
