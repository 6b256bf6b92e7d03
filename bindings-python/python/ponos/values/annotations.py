"""Reads annotations without failing on one that cannot be evaluated.

Such an annotation needs no quotes, and raises when it is read. Here it becomes a forward reference or a text.
"""

import inspect
from annotationlib import Format, get_annotations
from collections.abc import Callable
from contextlib import suppress
from types import FunctionType, MethodType
from typing import Any


def annotations_of(owner: Any) -> dict[str, Any]:
    """Those of a function or a class."""
    # An annotation may be any expression, and only a missing name is sure to become a forward reference.
    with suppress(Exception):
        return get_annotations(owner, format=Format.FORWARDREF)
    with suppress(Exception):
        return get_annotations(owner, format=Format.STRING)
    return {}


def signature_of(function: Callable[..., object], follow_wrapped: bool = True) -> inspect.Signature:
    """As `inspect.signature`."""
    with suppress(Exception):
        return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)
    with suppress(Exception):
        return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.STRING)
    # Python cannot even quote an expression of constants that fails, such as `"Cart" | None`.
    return inspect.signature(_without_annotations(function, follow_wrapped), follow_wrapped=False)


def _without_annotations(function: Callable[..., object], follow_wrapped: bool) -> Callable[..., object]:
    if isinstance(function, MethodType):
        return MethodType(_without_annotations(function.__func__, follow_wrapped), function.__self__)
    if follow_wrapped:
        function = inspect.unwrap(function)
    if not isinstance(function, FunctionType):
        return function
    return FunctionType(
        function.__code__,
        function.__globals__,
        argdefs=function.__defaults__,
        closure=function.__closure__,
        kwdefaults=function.__kwdefaults__,
    )
