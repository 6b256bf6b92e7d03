"""What is made of an exception that a handler has raised."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from contextlib import suppress
from dis import opmap
from itertools import islice
from threading import current_thread, main_thread
from traceback import StackSummary, walk_tb
from typing import Any

from .error import PonosError
from .errors import InvalidError

#: How many characters of a message are kept, how many of the innermost frames, and the packages whose frames are not.
MESSAGE, FRAMES, OURS = 2_000, 8, ("ponos", "ponos.app", "ponos.django", "ponos.celery", "asyncio")

#: How many errors of a group are named.
MAX_GROUP_MEMBERS = 8


def described(error: BaseException) -> str:
    """Its type and message, then the program's own frames and its cause: always text that the core takes."""
    frames = [at for at in walk_tb(error.__traceback__) if at[0].f_globals.get("__package__") not in OURS]
    lines = [_said(error), *StackSummary.extract(iter(frames[-FRAMES:])).format()]
    lines.append(described_members(error))
    if (cause := error.__cause__ if error.__suppress_context__ else error.__context__) is not None:
        lines.append(f"caused by {_said(cause)}")
    return "".join(lines).rstrip().encode(errors="backslashreplace").decode()


def class_path(error: BaseException) -> str:
    """The dotted path of its class."""
    return f"{type(error).__module__}.{type(error).__qualname__}"


def named_by_path(error: BaseException) -> Exception:
    """A copy whose class has the dotted path as its name. A pool stores only that name, and some frameworks need the path."""
    copy: Exception = type(class_path(error), (Exception,), {"__module__": "builtins"})(str(error))
    return copy.with_traceback(error.__traceback__)


def described_members(error: BaseException) -> str:
    """A line for each error of a group. Its own text only counts them."""
    if not isinstance(error, BaseExceptionGroup):
        return ""
    lines = [f"with {_said(member)}" for member in islice(_members(error), MAX_GROUP_MEMBERS)]
    return "".join(lines).encode(errors="backslashreplace").decode()


def _members(group: Any) -> Iterator[BaseException]:
    pending = [group]
    while pending:
        error = pending.pop()
        if isinstance(error, BaseExceptionGroup):
            pending.extend(reversed(error.exceptions))
        else:
            yield error


def _said(error: BaseException) -> str:
    try:
        return f"{type(error).__name__}: {str(error)[:MESSAGE]}\n"
    except BaseException:  # noqa: BLE001 (its `__str__` may raise anything)
        return f"{type(error).__name__}: <str() failed>\n"


def passes_cancel_on(job: Any, failure: str) -> bool:
    """Whether a handler with this described error has only compensated."""
    with suppress(PonosError):  # the process may be ending
        return bool(job._ask("job.passes_cancel_on", failure))
    return False


def decline_if_unreadable(job: Any, error: BaseException) -> None:
    """Declines the task of a handler that has failed because the codec cannot read its payload or its message."""
    if not any(isinstance(each, InvalidError) for each in (error, error.__cause__, error.__context__)):
        return
    with suppress(PonosError):  # the process may be ending, or the task is no resident
        if not _can_read(job, "payload"):
            job.decline(described(error))
            return
        _ = job.asks  # fails unless there is a message
        if not _can_read(job, "message"):
            job.decline(described(error))


def _can_read(job: Any, part: str) -> bool:
    try:
        getattr(job, part)
    except InvalidError:
        return False
    return True


def is_from_signal(error: BaseException) -> bool:
    """Whether a signal has raised it while the handler happened to run. Then it is meant for the process."""
    if isinstance(error, Exception) or not (last := error.__traceback__) or current_thread() != main_thread():
        return False
    handlers = map(signal.getsignal, signal.valid_signals())
    codes = [getattr(getattr(each, "func", each), "__code__", None) for each in handlers]
    while last.tb_next and last.tb_frame.f_code not in codes:
        last = last.tb_next
    # Python's own handler of Ctrl-C leaves no frame, and no `raise` statement.
    is_raised = last.tb_frame.f_code.co_code[last.tb_lasti] == opmap["RAISE_VARARGS"]
    return last.tb_frame.f_code in codes or (isinstance(error, KeyboardInterrupt) and not is_raised)
