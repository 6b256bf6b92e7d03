"""How a value that was read back differs from the one that was given."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields, is_dataclass, replace
from datetime import datetime
from decimal import Decimal
from enum import Enum
from typing import Any

from .plain import plain, plain_key

#: The types that the standard library writes as JSON.
WRITABLE = (str, int, float, list, tuple, dict, frozendict, type(None))
DICTIONARIES = (dict, frozendict)


@dataclass(frozen=True)
class Change:
    """A part of a value that arrives as something else. It names no value, which may be a secret."""

    given: type
    arrived: type
    #: Whether 0.2.0 made the same change, and a sound program may rely on it.
    is_customary: bool
    place: str = ""
    #: Whether a dataclass, model or struct arrives as an unrelated one that its fields fit.
    is_other_record: bool = False

    def __str__(self) -> str:
        how = "with another value" if self.given is self.arrived else f"as {self.arrived.__name__}"
        place = f" at {self.place}" if self.place else ""
        return f"the {self.given.__name__}{place} arrives {how}"


def changes(given: Any, arrived: Any, in_model: bool = False) -> Iterator[Change]:
    """Within a pydantic model or a msgspec struct, 0.2.0 wrote more types than `WRITABLE`."""
    if isinstance(given, Enum) and given is not arrived:
        yield Change(type(given), type(arrived), in_model or given == arrived)
    elif given == arrived:
        return
    elif (
        isinstance(given, (list, tuple)) and isinstance(arrived, (list, tuple)) and len(given) == len(arrived)
    ):
        if isinstance(given, list) != isinstance(arrived, list):
            yield Change(type(given), type(arrived), True)
        for part, other in zip(given, arrived, strict=True):
            yield from changes(part, other, in_model)
    elif isinstance(given, DICTIONARIES) and isinstance(arrived, DICTIONARIES) and len(given) == len(arrived):
        yield from _of_dictionary(given, arrived, in_model)
    elif _fields(given) is not None and isinstance(given, (type(arrived), _generic(arrived))):
        yield from _of_record(given, arrived, in_model or not is_dataclass(given))
    elif is_dataclass(given) and isinstance(arrived, dict):
        yield Change(type(given), dict, True)
        for field in fields(given):
            yield from changes(getattr(given, field.name), arrived.get(field.name), in_model)
    elif not in_model and _fields(given) is not None and _fields(arrived) is not None:
        yield Change(type(given), type(arrived), False, is_other_record=True)
        yield from _of_fields(given, arrived, not is_dataclass(given))
    elif type(given) is type(arrived):
        # A time in an hour that comes twice equals none of another zone, and NaN equals nothing.
        if not (isinstance(given, (datetime, Decimal)) and str(given) == str(arrived)):
            yield Change(type(given), type(arrived), False)
    else:
        yield Change(type(given), type(arrived), _is_other_form(given, arrived, in_model))


def _is_other_form(given: Any, arrived: Any, in_model: bool) -> bool:
    """Whether one of the two is the plain JSON of the other."""
    if isinstance(arrived, (bytes, bytearray)):
        return False  # text that happens to be base64 was not meant so
    if in_model and isinstance(given, str) and isinstance(arrived, (int, float)):
        return True  # pydantic parses text that was assigned to a field without validation
    if isinstance(given, WRITABLE):
        return not isinstance(arrived, WRITABLE) or plain(arrived) == given
    return (in_model or _fields(given) is not None) and isinstance(arrived, WRITABLE)


def _of_dictionary(given: Mapping[Any, Any], arrived: Mapping[Any, Any], in_model: bool) -> Iterator[Change]:
    for (key, part), (other_key, other) in zip(given.items(), arrived.items(), strict=True):
        if key != other_key:
            was_written = in_model or isinstance(key, WRITABLE)
            is_same_text = plain_key(key) == plain_key(other_key)
            is_parsed = isinstance(key, str) and not isinstance(other_key, (str, bytes))
            yield Change(type(key), type(other_key), is_parsed or (was_written and is_same_text), "(a key)")
        yield from changes(part, other, in_model)


def _of_record(given: Any, arrived: Any, in_model: bool) -> Iterator[Change]:
    if _generic(given) is not _generic(arrived):
        yield Change(type(given), type(arrived), True)
    yield from _of_fields(given, arrived, in_model)


def _of_fields(given: Any, arrived: Any, in_model: bool) -> Iterator[Change]:
    for name, is_carried in (_fields(arrived) or {}).items():
        if not hasattr(given, name):
            continue  # it gets its default, and nothing is lost
        for change in changes(getattr(given, name), getattr(arrived, name, None), in_model):
            is_customary = change.is_customary or not is_carried
            yield replace(change, place=f".{name}{change.place}", is_customary=is_customary)


def _generic(value: object) -> type:
    """Its class without type arguments, for which pydantic makes a subclass."""
    return getattr(value, "__pydantic_generic_metadata__", {}).get("origin") or type(value)


def _fields(value: Any) -> dict[str, bool] | None:
    """The fields of a dataclass, model or struct, each with whether its class means it to be carried along."""
    kind: Any = type(value)
    if hasattr(kind, "model_fields"):
        declared = {name: not field.exclude for name, field in kind.model_fields.items()}
        return declared | {"model_extra": True}
    if hasattr(kind, "__struct_fields__"):
        return dict.fromkeys(kind.__struct_fields__, True)
    return {field.name: field.init for field in fields(kind)} if is_dataclass(kind) else None
