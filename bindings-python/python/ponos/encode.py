"""What a program gives, on its way to the core."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from types import EllipsisType as NotGiven
from typing import Any, TypeAlias, TypeVar

from .values.declared import warn_once

V = TypeVar("V")

Headers: TypeAlias = Mapping[str, str | bytes | bytearray | memoryview]
Topics: TypeAlias = list[str] | tuple[str, ...]

#: The default of a condition, which differs from a `None` that the caller has given.
LEFT_OUT: Any = ...


def by_name(**options: object) -> dict[str, object]:
    """The options that are not left out."""
    return {name: value for name, value in options.items() if value is not LEFT_OUT}


def packed(messages: Iterable[Any], encode: Callable[[Any], bytes]) -> list[Any]:
    """Messages. The core refuses what is none."""
    return [each._plain(encode) if hasattr(each, "_plain") else each for each in messages]


def given(value: V | NotGiven, encode: Callable[[V], bytes]) -> bytes | NotGiven:
    """An option that may have any value, `None` too."""
    return value if isinstance(value, NotGiven) else encode(value)


def checked_items(items: Iterable[V]) -> Iterable[V]:
    """Text and dicts are iterable too, but are usually a single value whose list was forgotten."""
    if isinstance(items, (str, bytes)):
        raise TypeError(f"items are given in a list, not {type(items).__name__}")
    if isinstance(items, Mapping):
        warn_once("a dict was given as items, so only its keys are used: pass [value], or value.keys()")
    return items


def encode_all(encode: Callable[[V], bytes], items: Iterable[V]) -> list[bytes]:
    """Encodes the items of a list."""
    return [encode(item) for item in checked_items(items)]


def with_handles(parts: Iterable[Any]) -> list[Any]:
    """Tuples in which each object is replaced by its handle. The core refuses anything else."""
    return [
        [getattr(each, "_handle", each) for each in part] if isinstance(part, (tuple, list)) else part
        for part in parts
    ]
