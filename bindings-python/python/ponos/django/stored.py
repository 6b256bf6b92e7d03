"""The form that Django's tasks have in a pool. Tasks outlive a deploy, so later releases have to read it."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field
from typing import Any

import msgspec

from ..values.declared import warn_once
from .framework import TaskError, normalize_json

DEFAULT_QUEUE = "default"

#: Django's priorities are -100 to 100, and those of a pool 0 to 255.
PRIORITY_OFFSET = 100

#: An error that begins with the dotted path of its class, as that of `named_by_path` does.
_CLASS_PATH = re.compile(r"([\w<>]+(?:\.[\w<>]+)+): ")


@dataclass(frozen=True)
class Call:
    """The payload of a task, and with `return_value` its result: a pool drops the payload of a task that is done."""

    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    run_after: float | None = None
    return_value: Any = None

    def to_json(self) -> dict[str, Any]:
        """Its fields that have a value."""
        return {name: value for name, value in vars(self).items() if value is not None}


def read_call(value: Any) -> Call:
    """A schedule or another program may give no payload. Raises `msgspec.ValidationError` for one of another form."""
    return Call() if value is None else msgspec.convert(value, Call)


def kind_of(queue: str, path: str) -> str:
    """Each function has a kind in each queue. So a worker gets only tasks of its queues, and only those that it knows."""
    return path if queue == DEFAULT_QUEUE else f"{queue}:{path}"


def split_kind(kind: str) -> tuple[str, str]:
    """The queue and the dotted path."""
    queue, _, path = kind.rpartition(":")
    return queue or DEFAULT_QUEUE, path


def as_json(value: Any) -> Any:
    """A copy as it comes back from the server. Raises `TypeError` or `ValueError` if JSON cannot carry the value."""
    normalized = normalize_json(value)
    copy = json.loads(json.dumps(normalized, allow_nan=False, ensure_ascii=False).encode())
    if copy != normalized:
        warn_once(
            "a dictionary of a task has keys that are no texts, and they arrive as texts: convert them yourself"
        )
    return copy


def read_error(text: str) -> TaskError:
    """A failure that no exception has caused, such as a time limit or a crash, has the class `PonosError`."""
    found = _CLASS_PATH.match(text)
    return TaskError(exception_class_path=found[1] if found else "ponos.PonosError", traceback=text)
