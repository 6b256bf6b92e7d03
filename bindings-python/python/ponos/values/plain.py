"""Values as the lists, dictionaries and scalars of JSON."""

from __future__ import annotations

import json
import math
from collections import deque
from dataclasses import fields, is_dataclass
from datetime import time
from typing import Any

import msgspec

from . import models
from .hints import SCALARS, TEXT_KEY, TEXT_TYPES


def plain(value: Any) -> Any:
    """What a reader of its JSON gets. Raises `TypeError` or `ValueError` if it has no such form."""
    kind = type(value)
    if kind is float and not math.isfinite(value):
        raise ValueError(f"JSON has no {value}")
    if kind in SCALARS:
        return value
    if isinstance(value, (dict, frozendict)):
        return {plain_key(key): plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple, set, frozenset, deque)):
        return [plain(each) for each in value]
    if models.is_pydantic(kind):
        return models.dumped(value, plain)
    if is_dataclass(kind):
        # msgspec leaves out a constant field with `init=False`, by which other languages may tell classes apart.
        return {field.name: plain(getattr(value, field.name)) for field in fields(value)}
    if isinstance(value, time) and value.tzinfo is not None and value.utcoffset() is None:
        raise TypeError("a time of a named zone has no offset without a date: give a datetime")
    return plain(msgspec.to_builtins(value, enc_hook=_unknown))


def plain_key(key: object) -> str:
    """A key of a dictionary as that of an object."""
    written = plain(key)
    if type(written) not in SCALARS:
        raise TypeError(f"a key in JSON cannot be a {type(key).__name__}")
    return written if isinstance(written, str) else json.dumps(written)


def _unknown(value: object) -> Any:
    if models.is_pydantic(type(value)):
        return models.dumped(value, plain)
    if isinstance(value, TEXT_TYPES):
        return {TEXT_KEY: str(value)}
    if isinstance(value, (str, int, float)):  # of a subclass
        return json.loads(json.dumps(value))
    raise TypeError(f"an object of type {type(value).__name__} is not JSON serializable")
