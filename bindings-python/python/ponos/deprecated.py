"""What keeps programs of earlier releases working."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import wraps
from inspect import iscoroutinefunction
from typing import TYPE_CHECKING, Any, TypeVar

__all__ = ["Unpackable", "deprecated", "renamed"]

T = TypeVar("T")

if TYPE_CHECKING:
    from typing_extensions import Self, deprecated  # noqa: UP035 (neither is in the standard library of 3.10)
else:

    def deprecated(message: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
        """Makes a function warn when it is called, as `warnings.deprecated` does from Python 3.13 on."""

        def mark(function: Callable[..., Any]) -> Callable[..., Any]:
            def warns(*args: Any, **named: Any) -> Any:
                warnings.warn(message, DeprecationWarning, stacklevel=2)
                return function(*args, **named)

            async def awaited(*args: Any, **named: Any) -> Any:
                warnings.warn(message, DeprecationWarning, stacklevel=2)
                return await function(*args, **named)

            return wraps(function)(awaited if iscoroutinefunction(function) else warns)

        return mark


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
