"""The type that a function says it returns."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Coroutine
from functools import partial
from types import NoneType, SimpleNamespace
from typing import Any, get_args, get_origin, get_type_hints

from .annotations import annotations_of
from .hints import unwrapped


def returned(function: Any) -> Any:
    """The annotation of its result, after any `await`; `Any` if it has none that can be evaluated."""
    function = inspect.unwrap(function)
    if isinstance(function, partial):
        return returned(function.func)
    hint = annotations_of(function).get("return", Any)
    if not isinstance(hint, type):
        hint = _evaluated(hint, function)
    if get_origin(hint) in (Awaitable, Coroutine) and get_args(hint):
        hint = get_args(hint)[-1] or NoneType
    return Any if unwrapped(hint) in (Any, object) else hint


def _evaluated(annotation: object, function: Any) -> Any:
    if annotation is None or annotation is Any:
        return annotation or NoneType
    holder = SimpleNamespace(__annotations__={"it": annotation})
    try:
        return get_type_hints(holder, function.__globals__, _enclosed(function))["it"]
    except Exception:  # noqa: BLE001 (an annotation may be any expression)
        return Any


def _enclosed(function: Any) -> dict[str, type]:
    """The classes that it uses of the functions around it."""
    cells = zip(function.__code__.co_freevars, function.__closure__ or (), strict=True)
    found = {}
    for name, cell in cells:
        try:
            content = cell.cell_contents
        except ValueError:  # it has no value yet
            continue
        if isinstance(content, type):
            found[name] = content
    return found
