"""A declared type. A value of it arrives as it was given, or is refused when it is given: each is read back and compared."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from types import UnionType
from typing import Any

from .. import log_text
from ..errors import InvalidError
from .changes import Change, changes
from .hints import SCALARS, cached, classes_within, is_typed_dict, usable_hint
from .plain import plain
from .restore import restored
from .tolerance import Rule, Tolerance, exact, loose, similar

CURE = "correct the annotation or the value"

_log = log_text.logger("ponos.values")


@cached
def warn_once(text: str) -> None:
    """Logs a warning, unless it was logged before."""
    _log.warning("%s", text)


class Declared:
    """Converts the values of one parameter, result or codec. `what` names that in errors and warnings.

    A part that does not fit passes with a warning if the `rule` allows it. With `strict`, none does.
    """

    def __init__(self, hint: Any, what: str, *, strict: bool = False, rule: Rule = loose) -> None:
        self._hint = usable_hint(hint)
        self._what = what
        self._strict = strict
        self._rule = exact if strict else rule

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
        self._check(value, self.read(written))
        return written

    def read(self, written: Any) -> Any:
        """The value of plain JSON. Raises `TypeError` for a mismatch that may not pass."""
        return self._read(written, self._rule)

    def read_if_similar(self, written: Any) -> Any:
        """For JSON that may rightly be of another type, which then stays plain and causes no warning."""
        try:
            return self._read(written, exact if self._strict else similar)
        except TypeError:
            return written

    def write_result(self, value: Any) -> Any:
        """As `write`, but a change is a warning: a task whose work is done must not die of it."""
        written = plain(value)
        try:
            self._check(value, self.read_result(written))
        except TypeError as error:
            warn_once(str(error))
        return written

    def read_result(self, written: Any) -> Any:
        """As `read`, but what does not fit stays plain JSON."""
        try:
            return None if written is None else self.read(written)
        except TypeError:
            # The error may quote the value, which would leak it and make each warning a new one.
            warn_once(f"{self._what} does not fit its type, and stays plain JSON; {CURE}")
            return written

    def _read(self, written: Any, rule: Rule) -> Any:
        if type(written) is self._hint:
            return written
        tolerance = Tolerance(rule)
        try:
            value = restored(self._hint, written, tolerance)
        except Exception as error:  # noqa: BLE001 (a constructor may raise anything)
            raise TypeError(f"{self._what} does not fit its type: {_reason(error):.600}") from None
        for hint, found in tolerance.mismatches:
            wanted = hint.__name__ if isinstance(hint, type) else hint
            warn_once(f"{self._what}: the {found.__name__} in place of {wanted} passes as it is; {CURE}")
        return value

    def _check(self, value: Any, arrived: Any) -> None:
        if arrived is value:
            return
        for change in changes(value, arrived):
            if self._allows(change):
                continue
            text = f"{self._what}: {change}; declare a type that restores it"
            if self._strict or not self._is_customary(change):
                raise TypeError(text)
            warn_once(text)

    def _allows(self, change: Change) -> bool:
        """Whether the hint leaves open which of the two types arrives."""
        if change.arrived in SCALARS:
            return self._hint is change.arrived and change.arrived in change.given.__mro__[1:]
        is_abstract = bool(classes_within(self._hint) & {Sequence, Collection, Iterable})
        return is_abstract and change.given is tuple and change.arrived is list

    def _is_customary(self, change: Change) -> bool:
        # A class that the hint names has to arrive as itself, not as another member of its union.
        is_stand_in = change.is_other_record and change.given not in classes_within(self._hint)
        return change.is_customary or is_stand_in


def _reason(error: Any) -> str:
    """The message of pydantic repeats the input, which may be a secret."""
    if type(error).__module__.startswith("pydantic_core") and hasattr(error, "errors"):
        return "; ".join(f"{each['msg']} at {each['loc']}" for each in error.errors())
    return str(error)
