"""What keeps programs of earlier releases working."""

from __future__ import annotations

import asyncio
import sys
import warnings
from collections.abc import Callable, Coroutine, Generator, Iterator
from dataclasses import replace
from functools import wraps
from inspect import isawaitable, iscoroutinefunction
from typing import Any, Self, TypeVar
from warnings import deprecated
from zlib import crc32

from ._call_site import may_await

__all__ = ["Unpackable", "awaitable", "deprecated", "renamed", "still_awaited"]

T = TypeVar("T")


def renamed(old: str, new: str, value: T) -> T:
    """The value of an argument that was given by its old name. The warning names the line of the method's caller."""
    warnings.warn(f"{old} is deprecated: use {new}", DeprecationWarning, stacklevel=3)
    return value


class Unpackable:
    """A dataclass that can still be read as the named tuple that it was.

    Only what a program itself writes warns. Libraries take the length of any value, and compare it with anything.
    """

    @deprecated("unpacking a status is deprecated: use its fields")
    def __iter__(self) -> Iterator[Any]:
        return iter(vars(self).values())

    @deprecated("indexing a status is deprecated: use its fields")
    def __getitem__(self, at: int | slice) -> Any:
        return tuple(vars(self).values())[at]

    @deprecated("_asdict is deprecated: use to_dict")
    def _asdict(self) -> dict[str, Any]:
        return dict(vars(self))

    @deprecated("_replace is deprecated: use dataclasses.replace")
    def _replace(self, **fields: Any) -> Self:
        return replace(self, **fields)  # type: ignore[type-var]

    def __len__(self) -> int:
        return len(vars(self))

    def __eq__(self, other: object) -> bool:
        if isinstance(other, tuple):
            return tuple(vars(self).values()) == other
        return vars(self) == vars(other) if type(other) is type(self) else NotImplemented

    def __hash__(self) -> int:
        return hash(tuple(vars(self).values()))


class _Answered(Coroutine[Any, Any, Any]):
    """The answer of a call that has waited for it, in the place of the coroutine that the call used to return."""

    _answer: Any = None

    def __await__(self) -> Generator[Any, Any, Any]:
        yield from ()
        return self._answer

    def send(self, value: Any) -> Any:
        return self.__await__().send(value)

    def throw(self, *why: Any) -> Any:
        return self.__await__().throw(*why)

    def close(self) -> None:
        pass

    def __bool__(self) -> bool:
        return bool(self._answer)


class _AnsweredText(str, _Answered):
    """The same for an answer that is text."""


_ANSWERED: dict[type, type] = {str: _AnsweredText}
_ANSWERED |= {base: type(base.__name__, (base, _Answered), {}) for base in (bytes, dict, float, int, list)}
# `bool` can have no subclass.
_ANSWERED[bool] = type("flag", (int, _Answered), {"__repr__": lambda flag: repr(flag._answer)})


def _answered(answer: Any) -> _Answered:
    """A coroutine that gives the answer. If that is of a built-in type, it can also be used as the answer."""
    subclass = _ANSWERED.get(type(answer))
    answered: _Answered = subclass(answer) if subclass else _Answered()
    answered._answer = answer
    return answered


def awaitable(answer: Any) -> Any:
    """An answer that a `def` handler may still return to be awaited, or give to `asyncio.run`.

    These are the types of all calls that such a handler had to await in 0.1.0, except `once`.
    """
    return _answered(answer) if answer is None or type(answer) in (str, bool) else answer


class _Unfinished(BaseException):
    """The function of a `once` in a `def` handler has left its work to an awaitable."""


def _once(
    waits: Callable[..., Any],
    awaited: Callable[..., Any],
    job: Any,
    name: str,
    run: Callable[[], Any],
    **options: Any,
) -> Any:
    """`job.once` in a `def` handler: its result can be awaited if that of `run` can.

    A retry does not call `run`, so this fact is stored with the task, before the result.
    """
    if not callable(run):
        return waits(job, name, run, **options)  # it says why
    marker = f"ponos-awaited-{crc32(name.encode()):08x}"  # of one length, since names have a limit
    unfinished: list[Any] = []

    @wraps(run)
    def begin() -> Any:
        result = run()
        if not isawaitable(result):
            return result
        job._ask("job.remember", marker, "", b"")
        if isinstance(result, _Answered):
            return result._answer
        unfinished.append(result)
        raise _Unfinished

    @wraps(run)
    def finish() -> Any:
        return unfinished.pop() if unfinished else run()

    try:
        result = waits(job, name, begin, **options)
    except _Unfinished:
        return awaited(job, name, finish, **options)
    return _answered(result) if job.remembers(marker) else result


def still_awaited(waits: Callable[..., Any], awaited: Callable[..., Any]) -> Callable[..., Any]:
    """A method that waits for its answer, for `def` handlers that were written for the one that is awaited.

    It is the latter on an event loop, to which such a handler may pass its job, and if it is given an `async def` function.
    """

    @wraps(waits)
    def method(*args: Any, **named: Any) -> Any:
        if asyncio._get_running_loop() or any(map(iscoroutinefunction, [*args, *named.values()])):
            return awaited(*args, **named)
        if waits.__name__ == "once":
            return _once(waits, awaited, *args, **named)
        answer = waits(*args, **named)
        if isinstance(answer, bool) and not may_await(sys._getframe(1)):
            return answer
        return awaitable(answer)

    return method
