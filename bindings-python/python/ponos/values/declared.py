"""A declared type. A value of it arrives as it was given, or is refused when it is given: each is read back and compared."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Sequence
from dataclasses import is_dataclass
from enum import EnumMeta
from types import UnionType
from typing import Any

from .. import log_text
from ..errors import InvalidError
from .changes import Change, changes
from .hints import SCALARS, cached, class_of, classes_within, is_typed_dict
from .plain import plain
from .restore import intolerant, restored

_log = log_text.logger("ponos.values")


@cached
def warn_once(text: str) -> None:
    """Logs a warning, unless it was logged before."""
    _log.warning("%s", text)


class Declared:
    """Converts the values of one parameter, result or codec. `what` names that in errors and warnings.

    Unless it is `strict`, it only warns of what 0.2.0 let pass: a tuple that arrives as a list, or a number in place of text.
    """

    def __init__(self, hint: Any, what: str, *, strict: bool = False) -> None:
        self._hint: Any = hint if isinstance(hint, Hashable) else Any  # an annotation may be any expression
        self._what = what
        self._strict = strict
        self._tolerance = intolerant if strict else self._tolerates

    def needs_conversion(self) -> bool:
        """Whether it names a class that a codec does not return by itself."""
        others = classes_within(self._hint) - SCALARS - {list, dict, bytes, object, Any, UnionType}
        return any(not is_typed_dict(kind) and kind.__module__ != "collections.abc" for kind in others)

    def is_narrower_than(self, hint: Any) -> bool:
        """Whether the hint is a base class of this type, or a protocol."""
        return hint in getattr(self._hint, "__mro__", ())[1:] or getattr(hint, "_is_protocol", False)

    def write(self, value: Any) -> Any:
        """A value as plain JSON. Raises `TypeError` if it would arrive changed, and `InvalidError` for NaN and the like."""
        try:
            written = plain(value)
        except (ValueError, RecursionError) as error:
            raise InvalidError(f"{self._what} cannot be written: {error!s:.600}") from error
        self._check(value, written)
        return written

    def read(self, written: Any) -> Any:
        """The value of plain JSON. Raises `TypeError` if that does not fit."""
        try:
            return restored(self._hint, written, self._tolerance)
        except Exception as error:  # noqa: BLE001 (a constructor may raise anything)
            raise TypeError(f"{self._what} does not fit its type: {_reason(error):.600}") from None

    def write_result(self, value: Any) -> Any:
        """As `write`, but a change is a warning: a task whose work is done must not die of it."""
        written = plain(value)
        try:
            self._check(value, written)
        except TypeError as error:
            warn_once(str(error))
        return written

    def read_result(self, written: Any) -> Any:
        """As `read`, but what does not fit stays plain JSON."""
        try:
            return None if written is None else self.read(written)
        except TypeError as error:
            warn_once(str(error))
            return written

    def _check(self, value: Any, written: Any) -> None:
        arrived = self.read(written)
        if arrived is value:
            return
        for change in changes(value, arrived):
            if self._allows(change):
                continue
            text = f"{self._what}: {change}; declare a type that restores it"
            if self._strict or not change.is_customary:
                raise TypeError(text)
            warn_once(text)

    def _allows(self, change: Change) -> bool:
        """Whether the hint leaves open which of the two types arrives."""
        if change.arrived in SCALARS:
            return self._hint is change.arrived and change.arrived in change.given.__mro__[1:]
        is_abstract = bool(classes_within(self._hint) & {Sequence, Collection, Iterable})
        return is_abstract and change.given is tuple and change.arrived is list

    def _tolerates(self, hint: Any, value: Any) -> bool:
        if value is None:  # as in `name: str = None`
            return True
        if not self._is_unchecked(hint, value):
            return False
        warn_once(f"{self._what} has a {type(value).__name__} in place of {getattr(hint, '__name__', hint)}")
        return True

    def _is_unchecked(self, hint: Any, value: Any) -> bool:
        if hint in (str, int, float, bool):
            return type(value) in SCALARS
        is_base_class = type(value) in getattr(hint, "__mro__", ())
        return is_base_class and not isinstance(hint, EnumMeta)


class Stored(Declared):
    """The type of a map, stream or store. No other worker can take over there, so all that 0.2.0 has read is still read."""

    def _is_unchecked(self, hint: Any, value: Any) -> bool:
        return hint is not type(None) and not is_dataclass(class_of(hint))


def _reason(error: Any) -> str:
    """The message of pydantic repeats the input, which may be a secret."""
    if type(error).__module__.startswith("pydantic_core") and hasattr(error, "errors"):
        return "; ".join(f"{each['msg']} at {each['loc']}" for each in error.errors())
    return str(error)
