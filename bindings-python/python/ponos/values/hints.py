"""What annotations consist of."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from fractions import Fraction
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from pathlib import PurePath
from types import NoneType
from typing import Annotated, Any, Final, NoExtraItems, TypeVar, cast, get_args, get_origin, get_type_hints
from zoneinfo import ZoneInfo

from .annotations import annotations_of

#: The types that JSON has beside arrays and objects.
SCALARS = frozenset({str, int, float, bool, NoneType})

#: The types of the standard library that are made from their text, and that msgspec does not know.
TEXT_TYPES = (PurePath, IPv4Address, IPv6Address, IPv4Network, IPv6Network, ZoneInfo, Fraction)
#: Such a value is an object with this key. Bare text has to arrive as text, whatever its annotation: released programs rely on that.
TEXT_KEY = "$text"

#: What an annotation raises that only type checkers can evaluate.
EVALUATION_ERRORS = (NameError, AttributeError, SyntaxError, TypeError)

F = TypeVar("F", bound=Callable[..., object])


def cached(function: F) -> F:
    """A bounded cache that keeps the signature of its function."""
    return cast(F, lru_cache(maxsize=4_096)(function))


def class_of(hint: Any) -> Any:
    """A hint without its type arguments."""
    return get_origin(hint) or hint


def is_typed_dict(hint: Any) -> bool:
    """Whether it is a `TypedDict`, also one of `typing_extensions`."""
    return hasattr(class_of(hint), "__required_keys__")


def is_alias(hint: Any) -> bool:
    """Whether a `type` statement has made it, or `typing_extensions`."""
    return type(class_of(hint)).__name__ == "TypeAliasType"


def is_record(kind: Any) -> bool:
    """Whether it is a dataclass, a pydantic model or a msgspec struct."""
    return is_dataclass(kind) or hasattr(kind, "model_validate_json") or hasattr(kind, "__struct_fields__")


def is_hashable(value: object) -> bool:
    """Unlike `isinstance(value, Hashable)`, this also looks at the parts of the value."""
    try:
        hash(value)
    except TypeError:
        return False
    return True


def usable_hint(annotation: Any) -> Any:
    """An annotation may be any expression. One that has no hash, such as `[int]`, counts as `Any`."""
    return annotation if is_hashable(annotation) else Any


def unwrapped(hint: Any) -> Any:
    """The type behind aliases, `NewType`, `Annotated`, `Final` and type variables."""
    if isinstance(hint, TypeVar):
        return unwrapped(_lazy_part(hint, "__bound__") or Any)
    if get_origin(hint) in (Annotated, Final):
        return unwrapped(get_args(hint)[0])
    if hasattr(hint, "__supertype__"):
        return unwrapped(hint.__supertype__)
    if is_alias(hint):
        return unwrapped(_filled(_lazy_part(hint, "__value__"), _type_arguments(hint)))
    return hint


def _lazy_part(hint: Any, name: str) -> Any:
    """An attribute that Python evaluates when it is first read. Of a name that only type checkers have, nothing is known."""
    try:
        return getattr(hint, name)
    except EVALUATION_ERRORS:
        return Any


@cached
def field_hints(hint: Any) -> dict[str, Any]:
    """The types of the fields of a dataclass, a named tuple or a `TypedDict`."""
    kind = class_of(hint)
    written = (
        {field.name: field.type for field in fields(kind)} if is_dataclass(kind) else annotations_of(kind)
    )
    try:
        hints = get_type_hints(kind)
    except EVALUATION_ERRORS:
        hints = {name: _evaluated(annotation, kind) for name, annotation in written.items()}
    arguments = _type_arguments(hint)
    return {name: _filled(usable_hint(hints[name]), arguments) for name in written}


def extra_items(hint: Any) -> Any:
    """The type of the items of a `TypedDict` beside its fields."""
    extra = getattr(class_of(hint), "__extra_items__", NoExtraItems)
    return Any if extra is NoExtraItems else _filled(usable_hint(extra), _type_arguments(hint))


def _evaluated(annotation: object, kind: type) -> Any:
    """Of a name that only type checkers have, nothing is known."""
    names = getattr(sys.modules.get(kind.__module__), "__dict__", {})
    holder = type("Holder", (), {"__annotations__": {"it": annotation}})
    try:
        return get_type_hints(holder, names, {kind.__name__: kind})["it"]
    except EVALUATION_ERRORS:
        return Any


def _type_arguments(hint: Any) -> dict[Any, Any]:
    kind = class_of(hint)
    parameters = getattr(kind, "__parameters__", ())
    own = {
        each: _lazy_part(each, "__default__")
        for each in parameters
        if isinstance(each, TypeVar) and each.has_default()
    }
    own |= zip(parameters, get_args(hint), strict=False)
    inherited: dict[Any, Any] = {}
    for base in getattr(kind, "__orig_bases__", ()):
        inherited |= {name: _filled(each, own) for name, each in _type_arguments(base).items()}
    return inherited | own


def _filled(hint: Any, arguments: Mapping[Any, Any]) -> Any:
    if isinstance(hint, TypeVar):
        return arguments.get(hint, hint)
    variables = getattr(hint, "__parameters__", ()) if get_origin(hint) else ()
    return hint[tuple(arguments.get(each, each) for each in variables)] if variables else hint


@cached
def parts_of(hint: Any) -> tuple[Any, ...]:
    """A hint and all hints within it, also behind aliases and in the fields of its dataclasses."""
    seen: list[Any] = []
    waiting = [hint]
    while waiting:
        part = waiting.pop()
        if part in seen:
            continue
        seen.append(part)
        if (inner := unwrapped(part)) is not part:
            waiting.append(inner)
            continue
        waiting += get_args(part)
        if is_dataclass(class_of(part)) or is_typed_dict(part):
            waiting += field_hints(part).values()
        if is_typed_dict(part) and (extra := extra_items(part)) is not Any:
            waiting.append(extra)
    return tuple(seen)


@cached
def classes_within(hint: Any) -> frozenset[Any]:
    """All classes that a hint names, also in the fields of its dataclasses."""
    kinds = (class_of(unwrapped(part)) for part in parts_of(hint))
    return frozenset(kind for kind in kinds if isinstance(kind, type))
