"""What the binding knows of one run of a handler: where it runs, and which of its calls has raised which error."""

from __future__ import annotations

import threading
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any
from weakref import WeakSet

from .error import PonosError
from .errors import TaskCancelledError
from .greenlets import track_descendants

#: A resident may catch errors for ever.
MAX_CALL_ERRORS = 10_000


@dataclass(slots=True, eq=False)
class Run:
    """One call of a task's handler."""

    #: Whether the handler is in another process, and its calls are only passed on here.
    is_relayed: bool = False
    #: The thread of a `def` handler, until another one waits with its job; and the threads that are not its branches.
    thread: int | None = None
    other_threads: list[threading.Thread] = field(default_factory=list)
    #: Under gevent, the greenlets that a `def` handler has started.
    greenlets: WeakSet[Any] | None = None
    #: What observes its tasks while some of them wait.
    watch: Any = None
    #: The errors of its calls by their `id`, each with the name of the last call that has raised it.
    errors: dict[int, tuple[BaseException, str]] = field(default_factory=dict)
    #: The functions of `once` that have begun in a thread, and go on as awaitables.
    unfinished: tuple[str, ...] = ()

    @classmethod
    def on_this_thread(cls) -> Run:
        """That of a handler which is about to be called here."""
        return cls(
            thread=threading.get_ident(), other_threads=threading.enumerate(), greenlets=track_descendants()
        )

    def note(self, error: BaseException | None, name: str) -> None:
        """Notes the error of a call, if it has one."""
        if error is not None and len(self.errors) < MAX_CALL_ERRORS:
            self.errors[id(error)] = error, name


def run_of(job: Any) -> Run:
    """That of a job. Most handlers never need one."""
    run: Run = job._run or Run()
    job._run = run
    return run


def blame(job: Any, failure: BaseException) -> None:
    """Tells the core of the outermost errors of calls in a handler's failure. The next attempt makes those calls anew."""
    known_errors = {} if job._run is None else job._run.errors
    seen = set()
    errors: list[Any] = [failure]
    while errors:
        error = errors.pop()
        if error is None or id(error) in seen:
            continue
        seen.add(id(error))
        if isinstance(error, TaskCancelledError):
            with suppress(PonosError):  # the process may be ending
                job._tell("job.blame_cancel", _is_only_cancel(failure))
        if known := known_errors.get(id(error)):
            # The process may be ending, or the call was refused for its name.
            with suppress(PonosError, TypeError, UnicodeError):
                job._tell("job.blame", known[1])
        elif isinstance(error, BaseExceptionGroup):
            errors.extend(error.exceptions)
        else:
            errors.append(error.__context__ if error.__cause__ is None else error.__cause__)


def _is_only_cancel(error: Any) -> bool:
    if isinstance(error, BaseExceptionGroup):
        return all(map(_is_only_cancel, error.exceptions))
    return isinstance(error, TaskCancelledError)
