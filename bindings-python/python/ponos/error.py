"""What all exceptions of Ponos have: there is one class for each kind of error, by what a caller should do about it."""

from __future__ import annotations

from asyncio import CancelledError
from collections.abc import Callable
from functools import cache
from typing import Any, ClassVar


class PonosError(Exception):
    """An error of any Ponos call. Its class says what the caller can do next."""

    kind: ClassVar[str] = "internal"
    """Its kind in lower case, the same in every language."""
    #: All its kinds, if it has several.
    _kinds: ClassVar[str] = ""
    message: str
    """The text that says what happened."""
    operation: str
    """The call that failed, such as `map.set`."""
    object: str
    """The name of the map, stream or pool that it failed on."""
    maybe_applied: bool
    """Whether the write may have taken effect in spite of the error. `False` means that it surely did not."""

    def __init__(
        self, message: str, *, operation: str = "", object: str = "", maybe_applied: bool = False
    ) -> None:
        """Makes an error, for a test or a codec of the program.

        Args:
            operation: The call that failed. Default: none.
            object: The name of what it failed on. Default: none.
            maybe_applied: Whether the write may have taken effect. Default: no.
        """
        super().__init__(message)
        self.message, self.operation, self.object = message, operation, object
        self.maybe_applied = maybe_applied

    def __str__(self) -> str:
        place = f'{self.operation} "{repr(self.object)[1:-1]}"' if self.object else self.operation
        doubt = " (the write may have been applied)" if self.maybe_applied else ""
        return f"{place}: {self.message}{doubt}" if place else f"{self.message}{doubt}"

    def __reduce__(self) -> tuple[Any, ...]:
        return make, (self._kinds or self.kind, self.message, self.operation, self.object, self.maybe_applied)


class Interruption(CancelledError):
    """What ends a handler that has not failed. It is no `Exception`, so code that undoes failed work does not catch it."""

    kind: ClassVar[str]


def _new_class(kinds: str) -> type[PonosError]:
    """An error with several kinds is caught by each of their classes, and has the name and the `kind` of the first."""
    known = {each.kind: each for each in reversed(PonosError.__subclasses__())}
    first, *others = (known.get(kind, PonosError) for kind in kinds.split(" "))
    names = {"_kinds": kinds, "__module__": first.__module__}
    return type(first.__name__, (first, *others), names) if others else first


_class_of: Callable[[str], type[PonosError]] = cache(_new_class)


def make(
    kind: str, message: str, operation: str, object: str, maybe_applied: bool, *more: Any
) -> BaseException:
    """The exception for an error of the core; one of Python's own for an argument that has the wrong type or size."""
    for interruption in Interruption.__subclasses__():
        if interruption.kind == kind:
            return interruption(message)
    error = _class_of(kind)(message, operation=operation, object=object, maybe_applied=maybe_applied)
    wrong = {"type": TypeError, "range": OverflowError}.get(more[-1]) if more else None
    return wrong(str(error)) if wrong else error
