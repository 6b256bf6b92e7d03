"""Arguments, results and errors as JSON. The types that Celery's JSON restores have a tag."""

from __future__ import annotations

import json
import sys
from base64 import b64decode, b64encode
from collections.abc import Callable
from contextlib import suppress
from datetime import date, datetime, time
from decimal import Decimal
from typing import Any
from uuid import UUID

from .exceptions import EncodeError, TaskError, Unsupported
from .refusals import refuse

_TYPE, _VALUE = "__type__", "__value__"

#: By tag: the class, and the functions that write and read it. A `datetime` is also a `date`, so it comes first.
_TAGGED: dict[str, tuple[type, Callable[[Any], str], Callable[[str], object]]] = {
    "datetime": (datetime, datetime.isoformat, datetime.fromisoformat),
    "date": (date, date.isoformat, date.fromisoformat),
    "time": (time, time.isoformat, time.fromisoformat),
    "decimal": (Decimal, str, Decimal),
    "uuid": (UUID, str, UUID),
    "base64": (bytes, lambda data: b64encode(data).decode(), b64decode),
}


def write(value: object) -> Any:
    """A value as plain JSON. Raises `EncodeError` if it has no such form, and `Unsupported` if it has one only in Celery."""
    try:
        written = json.loads(
            json.dumps(value, default=_tagged), parse_constant=lambda text: {_TYPE: "float", _VALUE: text}
        )
    except (TypeError, ValueError) as error:
        raise EncodeError(str(error)) from error
    return written


def _tagged(value: Any) -> object:
    if hasattr(value, "__json__"):
        return value.__json__()
    # A lazy translation of Django.
    if isinstance(value, getattr(sys.modules.get("django.utils.functional"), "Promise", ())):
        return str(value)
    _check_registered(value)
    for tag, (kind, to_text, _) in _TAGGED.items():
        if isinstance(value, kind):
            return {_TYPE: tag, _VALUE: to_text(value)}
    raise TypeError(f"an object of type {type(value).__name__} is not JSON serializable")


def _check_registered(value: object) -> None:
    """Refuses a value that the program has given a form of its own with Kombu's `register_type`."""
    registered = getattr(sys.modules.get("kombu.utils.json"), "_encoders", {})
    for kind, (tag, _) in registered.items():
        # Kombu itself registers those that have a tag here.
        if isinstance(value, kind) and not (tag in _TAGGED and _TAGGED[tag][0] is kind):
            refuse(f"Kombu's register_type, which {type(value).__name__} needs", "register_type")


def read(written: Any) -> Any:
    """The value that `write` was given."""
    if isinstance(written, list):
        return [read(each) for each in written]
    if not isinstance(written, dict):
        return written
    if written.keys() == {_TYPE, _VALUE} and written[_TYPE] == "float":
        return float(written[_VALUE])
    if written.keys() == {_TYPE, _VALUE} and written[_TYPE] in _TAGGED:
        return _TAGGED[written[_TYPE]][2](written[_VALUE])
    return {key: read(each) for key, each in written.items()}


def write_error(error: BaseException) -> list[Any]:
    """The module, the name and the arguments of an exception."""
    try:
        arguments = write(error.args)
    except EncodeError, Unsupported:
        arguments = [repr(each) for each in error.args]
    return [type(error).__module__, type(error).__qualname__, arguments]


def read_error(written: list[Any]) -> Exception:
    """A copy of that exception. Its class is only looked up: a name from the server is never imported."""
    module, name, arguments = written
    kind: Any = sys.modules.get(module)
    for part in name.split("."):
        kind = getattr(kind, part, None)
    if not isinstance(kind, type) or not issubclass(kind, Exception):
        kind = type(name, (TaskError,), {"__module__": module})
    with suppress(Exception):  # its constructor may need other arguments
        return kind(*read(arguments))  # type: ignore[no-any-return]
    return kind.__new__(kind, *read(arguments))  # type: ignore[no-any-return]
