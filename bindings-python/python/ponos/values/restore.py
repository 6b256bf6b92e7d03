"""Plain JSON as a declared type.

msgspec does this. What it refuses as a whole is given to it part by part: it takes no union of several classes, and no value
that 0.2.0 has stored against its annotation.
"""

from __future__ import annotations

import json
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Iterable, Mapping, Set  # noqa: PYI025 (the abstract one is meant)
from contextlib import suppress
from dataclasses import fields, is_dataclass
from enum import EnumMeta
from types import NoneType, UnionType
from typing import Any, Literal, NamedTuple, get_args

import msgspec

from . import models
from .hints import (
    SCALARS,
    TEXT_KEY,
    TEXT_TYPES,
    cached,
    class_of,
    classes_within,
    extra_items,
    field_hints,
    is_alias,
    is_hashable,
    is_record,
    is_typed_dict,
    parts_of,
    unwrapped,
)
from .plain import plain
from .tolerance import Tolerance, exact

MISFITS = (TypeError, ValueError, NameError, msgspec.ValidationError)


def restored(hint: Any, value: Any, tolerance: Tolerance) -> Any:
    """The value with the type of the hint. Raises one of `MISFITS`, or whatever a constructor raises."""
    if hint is Any or type(value) is hint:
        return value
    refusal: Exception | None = None
    if _suits_msgspec(hint):
        try:
            return msgspec.convert(value, hint, str_keys=True, dec_hook=_unknown)
        except MISFITS as error:
            refusal = error
    if (inner := unwrapped(hint)) is not hint:
        return restored(inner, value, tolerance)
    made = _by_parts(hint, value, tolerance)
    if made is not NotImplemented:
        return made
    if tolerance.admit(hint, value):
        return value
    raise refusal or TypeError(f"expected {hint}, got {type(value).__name__}")


@cached
def _suits_msgspec(hint: Any) -> bool:
    """It would drop the unknown keys of a `TypedDict`, and bypass the validators of pydantic's dataclasses.

    It also ignores the defaults of type parameters, and overflows the stack for an alias that refers to itself.
    """
    if any(is_typed_dict(kind) or models.is_pydantic(kind) for kind in classes_within(hint)):
        return False
    return not any(map(_misleads_msgspec, parts_of(hint)))


def _misleads_msgspec(part: Any) -> bool:
    kind = class_of(part)
    if not is_alias(part) and not is_dataclass(kind):
        return False
    if any(each.has_default() for each in getattr(kind, "__parameters__", ())[len(get_args(part)) :]):
        return True
    return is_alias(part) and any(class_of(each) is kind for each in parts_of(unwrapped(part)))


def _unknown(hint: Any, value: Any) -> Any:
    if hint is object or getattr(hint, "_is_protocol", False):
        return value
    if models.is_pydantic(hint):
        return models.reader(hint)(json.dumps(value))
    if _is_text_of(hint, value):
        return _from_text(hint, value[TEXT_KEY])
    raise TypeError(f"JSON cannot be read as {hint}")


def _is_text_of(hint: Any, value: Any) -> bool:
    has_form = isinstance(value, dict) and len(value) == 1 and isinstance(value.get(TEXT_KEY), str)
    return has_form and isinstance(hint, type) and issubclass(hint, TEXT_TYPES)


def _from_text(kind: Callable[[str], object], text: str) -> object:
    try:
        return kind(text)
    except (KeyError, ZeroDivisionError, OSError) as error:  # of a zone that is unknown, or of a fraction
        raise ValueError(f"the text is no {kind}") from error


def _by_parts(hint: Any, value: Any, tolerance: Tolerance) -> Any:
    """`NotImplemented` if the value does not have the shape of the hint."""
    kind = class_of(hint)
    if kind is UnionType:
        return _member(get_args(hint), value, tolerance)
    if kind is Literal or isinstance(kind, EnumMeta):
        choices: Iterable[Any] = get_args(hint) or hint
        return next((each for each in choices if plain(each) == value), NotImplemented)
    if not isinstance(kind, type) or getattr(kind, "_is_protocol", False):
        return value  # nothing is known of it
    if models.is_pydantic(kind) and value is not None:
        return _pydantic(hint, value, tolerance)
    if isinstance(value, dict) and (is_dataclass(kind) or is_typed_dict(kind)):
        return _record(hint, value, tolerance)
    if isinstance(value, dict) and hasattr(kind, "__struct_fields__") and has_unknown_name(hint):
        return _struct(hint, value, tolerance)
    if isinstance(value, dict) and issubclass(kind, Mapping):
        keys, items, *_ = (*get_args(hint), Any, Any)
        made = {_key(keys, key, tolerance): restored(items, each, tolerance) for key, each in value.items()}
        return (
            kind(made) if kind in (OrderedDict, Counter, frozendict) else _in_place_of(kind, made, tolerance)
        )
    if isinstance(value, list) and issubclass(kind, Iterable):
        return _collection(hint, value, tolerance)
    return value if isinstance(value, bool) and kind in (int, float) else NotImplemented


def _in_place_of(kind: type, made: Any, tolerance: Tolerance) -> Any:
    """A class such as `defaultdict` cannot be made of its items alone."""
    return made if isinstance(made, kind) or tolerance.admit(kind, made) else NotImplemented


def _pydantic(hint: Any, value: Any, tolerance: Tolerance) -> Any:
    try:
        return _unknown(hint, value)
    except MISFITS:
        if is_record(class_of(hint)) or not tolerance.admit(hint, value):
            raise
        return value


def _member(members: tuple[Any, ...], value: Any, tolerance: Tolerance) -> Any:
    """The value as the member of a union that reads it under the strictest rule."""
    if type(value) in SCALARS and type(value) in members:
        return value
    choices = [member for member in members if member is not NoneType]
    for rule in tolerance.rules_from_strictest():
        readings = []
        for member in choices:
            # Only the mismatches of the chosen member count.
            trial = Tolerance(rule)
            with suppress(*MISFITS):
                readings.append(_Reading(restored(member, value, trial), trial))
        if readings:
            best = _best(readings, value)
            tolerance.mismatches += best.tolerance.mismatches
            return best.value
    return NotImplemented


class _Reading(NamedTuple):
    """A value as one member of a union."""

    value: Any
    tolerance: Tolerance


def _best(readings: list[_Reading], written: Any) -> _Reading:
    """The first that writes this very JSON, or else the first. One that only lets it pass comes last."""
    if len(readings) == 1:
        return readings[0]
    converted = [each for each in readings if each.value is not written or not each.tolerance.mismatches]
    candidates = converted or readings
    return next((each for each in candidates if plain(each.value) == written), candidates[0])


def _record(hint: Any, value: dict[str, Any], tolerance: Tolerance) -> Any:
    kind = class_of(hint)
    hints = field_hints(hint)
    known = {name: restored(hints[name], each, tolerance) for name, each in value.items() if name in hints}
    if is_typed_dict(kind):
        extra = extra_items(hint)
        return {
            name: known[name] if name in known else restored(extra, each, tolerance)
            for name, each in value.items()
        }
    later = {field.name for field in fields(kind) if not field.init}
    made = kind(**{name: each for name, each in known.items() if name not in later})
    for name in later & known.keys():
        object.__setattr__(made, name, known[name])
    return made


@cached
def has_unknown_name(hint: Any) -> bool:
    """Whether msgspec refuses a type because an annotation within it has a name that only type checkers have."""
    try:
        msgspec.inspect.type_info(hint)
    except NameError:
        return True
    except TypeError:
        return False
    return False


def _struct(hint: Any, value: dict[str, Any], tolerance: Tolerance) -> Any:
    kind = class_of(hint)
    hints = {name: each for base in reversed(kind.__mro__[1:]) for name, each in field_hints(base).items()}
    hints |= field_hints(hint)
    names = dict(zip(kind.__struct_encode_fields__, kind.__struct_fields__, strict=True))
    known = {names[key]: each for key, each in value.items() if key in names}
    return kind(**{name: restored(hints.get(name, Any), each, tolerance) for name, each in known.items()})


def _key(hint: Any, key: str, tolerance: Tolerance) -> Any:
    with suppress(*MISFITS):
        return restored(hint, key, Tolerance(exact))
    with suppress(*MISFITS):
        return restored(hint, json.loads(key), Tolerance(exact))
    return restored(hint, key, tolerance)


def _collection(hint: Any, value: list[Any], tolerance: Tolerance) -> Any:
    kind = class_of(hint)
    hints = get_args(hint) or (Any, ...)
    if issubclass(kind, (str, bytes, bytearray, Mapping)):
        return NotImplemented
    if hasattr(kind, "_fields"):
        if len(value) != len(kind._fields):
            return NotImplemented
        named = field_hints(hint)
        parts = zip(kind._fields, value, strict=True)
        return kind(*(restored(named.get(name, Any), each, tolerance) for name, each in parts))
    if kind is tuple and hints[-1] is not ...:
        if len(value) != len(hints):
            raise ValueError(f"the tuple has {len(value)} items, and its annotation has {len(hints)}")
        return tuple(restored(part, each, tolerance) for part, each in zip(hints, value, strict=True))
    items = [restored(hints[0], each, tolerance) for each in value]
    if issubclass(kind, Set) and not all(map(is_hashable, items)):
        return _in_place_of(kind, items, tolerance)
    if kind in (tuple, frozenset, deque):
        return kind(items)
    return _in_place_of(kind, set(items) if issubclass(kind, Set) else items, tolerance)
