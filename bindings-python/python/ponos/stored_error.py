"""The error of a function of `once` as JSON, and its copy in a later run. `error_detail` of bindings-core prunes that JSON.

A stored name calls no `__init__`: it only selects among the exceptions and enums that the program has imported, lazily or not.
"""

from __future__ import annotations

import asyncio
import json
import sys
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, time
from decimal import Decimal
from enum import Enum
from importlib.util import find_spec
from inspect import isdatadescriptor
from itertools import islice
from pathlib import Path
from types import BuiltinFunctionType, MemberDescriptorType, SimpleNamespace
from typing import Any
from uuid import UUID

from . import lazy_imports
from .stand_ins import Headers, Record, Response
from .unreadable import warn_of_copy

#: How many errors deep attributes are kept, how many dictionaries and lists deep, how many items of one, and how many in all.
MAX_DEPTH = 4
MAX_DATA_DEPTH = 16
MAX_ITEMS = 128
MAX_OBJECTS = 1_024
MAX_TEXT_LENGTH = 8_192
MAX_JSON_LENGTH = 262_144

#: The properties that are read of an object within an error. Others may read from a socket.
STATUS = ("code", "ok", "reason", "status", "status_code")

#: Those that a response of httpx or requests computes from its head.
RESPONSE = (
    *("encoding", "headers", "http_version", "reason_phrase", "has_redirect_location"),
    *("is_client_error", "is_error", "is_informational", "is_redirect", "is_server_error", "is_success"),
)

#: An error of gRPC shows its status only by these methods.
RPC_METHODS = ("code", "details")

#: Only pydantic's own function can make one.
VALIDATION_ERROR = "pydantic_core._pydantic_core:ValidationError"

#: The usual ways to write JSON. The one that gives the original text is stored.
_LAYOUTS: list[dict[str, Any]] = [
    spacing | {"ensure_ascii": is_ascii}
    for spacing in list[dict[str, Any]]([{"separators": (",", ":")}, {}, {"indent": 2}, {"indent": 4}])
    for is_ascii in (False, True)
]

#: The classes that are stored as text, each with what reads that.
_PARSERS: dict[type, Callable[[str], object]] = {
    int: int,
    float: float,
    Decimal: Decimal,
    UUID: UUID,
    date: date.fromisoformat,
    datetime: datetime.fromisoformat,
    time: time.fromisoformat,
    type(Path()): Path,
}
_PARSERS_BY_NAME = {kind.__name__: parse for kind, parse in _PARSERS.items()} | {"bytes": bytes.fromhex}
_COLLECTIONS: dict[str, Any] = {"list": list, "tuple": tuple, "set": set, "frozenset": frozenset}


def store(error: BaseException) -> str | None:
    """It never fails."""
    with suppress(Exception):
        text = json.dumps({"python": _Snapshot().error(error, MAX_DEPTH)}, ensure_ascii=False)
        return text.encode(errors="replace").decode()
    return None


def restore(
    text: str, local_values: Callable[[], Iterable[object]], doubt: Callable[[str], None] = warn_of_copy
) -> BaseException | None:
    """The copy; `None` if another language has stored the error. Of classes with one name, it takes that among the values.

    `doubt` hears why an `except` may miss the copy.
    """
    copier, copy = _Copier(local_values), None
    with suppress(Exception):
        copy = copier.error(json.loads(text)["python"])
    for reason in copier.doubts:
        doubt(reason)
    return copy


def _name_of(kind: type) -> str:
    # A child process has the main module under another name.
    module = "__main__" if kind.__module__ == "__mp_main__" else kind.__module__
    return f"{module}:{kind.__qualname__}"


def _listed(name: str) -> object:
    """What a loaded module has under this name, if anything."""
    module, _, qualified = name.partition(":")
    found: object = sys.modules.get(module)
    for part in qualified.split("."):
        found = getattr(found, "__dict__", {}).get(part)
    return found


def _awaits_import(module: str) -> bool:
    """Whether it is installed, but not loaded. Only a package that is loaded is looked into, because that imports nothing."""
    parts = module.split(".")
    for count in range(1, len(parts) + 1):
        if (name := ".".join(parts[:count])) not in sys.modules:
            with suppress(ImportError, ValueError):
                return find_spec(name) is not None
            break
    return False


def _subclasses(*roots: type) -> list[type]:
    kinds = list(roots)
    for kind in kinds:
        kinds.extend(type.__subclasses__(kind))
    return kinds


def _is_gone(name: str, stored: dict[str, Any]) -> bool:
    """Whether a class that is not loaded was renamed or removed. Otherwise only the step, which a replay skips, has loaded it."""
    scope, is_local, _ = name.rpartition("<locals>.")
    if is_local:
        # Its function has run, and has declared another one.
        return any(_name_of(kind).rpartition("<locals>.")[0] == scope for kind in _subclasses(Exception))
    return name not in stored.get("unlisted", ()) and not _awaits_import(name.partition(":")[0])


def _text_of(error: BaseException) -> str | None:
    with suppress(Exception):
        return str(error)[:MAX_TEXT_LENGTH]
    return None


class _Snapshot:
    def __init__(self) -> None:
        self._objects = 0
        #: The ids of the objects around the current one.
        self._path: list[int] = []

    def error(self, error: Any, depth: int) -> dict[str, Any]:
        bases = [kind for kind in type(error).__mro__ if issubclass(kind, BaseException)]
        classes = [_name_of(kind) for kind in bases[:-1]]
        computed = [name for kind in bases for name, member in vars(kind).items() if isdatadescriptor(member)]
        is_group = isinstance(error, BaseExceptionGroup)
        names = ["message"] if is_group else computed
        fields = self._attributes(error, [*names, *vars(error)], depth)
        if error.__cause__ is not None:
            fields["__cause__"] = self.value(error.__cause__, depth - 1)
        if notes := getattr(error, "__notes__", None):
            fields["__notes__"] = self.value(notes, 1)
        for name in RPC_METHODS if "grpc:RpcError" in classes else ():
            with suppress(Exception):  # only the error of a call has them
                fields[name] = {"kind": "method", "value": self.value(getattr(error, name)(), 1)}
        if VALIDATION_ERROR in classes:
            with suppress(Exception):
                details = error.errors(include_url=False, include_context=False, include_input=False)
                fields["details"] = self.value(details, 1)
        # The core leaves out a field named `request`, and httpx raises for one that is missing.
        with suppress(Exception):
            fields["request_line"] = self.value([error.request.method, str(error.request.url)], 1)
        return {
            "kind": "error",
            "classes": classes,
            # A library such as botocore makes these on demand.
            "unlisted": [name for name in classes if _listed(name) is None],
            "text": _text_of(error) or "",
            "fields": fields,
            "causes": [self.error(each, depth) for each in error.exceptions[:MAX_ITEMS]] if is_group else [],
        }

    def _attributes(self, owner: object, names: list[str], depth: int) -> dict[str, Any]:
        fields = {}
        for name in islice((name for name in dict.fromkeys(names) if not name.startswith("_")), MAX_ITEMS):
            with suppress(Exception):  # a property may raise anything
                fields[name] = self._attribute(owner, name, depth - 1)
        return fields

    def _attribute(self, owner: object, name: str, depth: int) -> Any:
        value = getattr(owner, name)
        if name == "args" and isinstance(owner, BaseException) and depth > 0:
            return {
                "kind": "tuple",
                "value": [self._argument(owner, each, depth) for each in value[:MAX_ITEMS]],
            }
        if name == "headers" and type(value) is dict:
            return self._dictionary(value, 1)
        if name == "headers" and hasattr(value, "items"):
            headers = {key.lower(): each for key, each in islice(value.items(), MAX_ITEMS)}
            return self._dictionary(headers, 1) | {"ignores_case": True}
        return self.value(value, depth)

    def _argument(self, error: BaseException, value: object, depth: int) -> Any:
        """One that is an attribute too is stored only there, where its name shows whether it is a secret."""
        is_compound = isinstance(value, Mapping) or (
            isinstance(value, str) and _stored_json(value) is not None
        )
        for name, attribute in vars(error).items():
            if is_compound and attribute is value and not name.startswith("_"):
                return {"kind": "attribute", "name": name}
        return self.value(value, depth)

    def value(self, value: Any, depth: int) -> Any:
        kind = type(value)
        if value is None or kind is bool or (kind is int and value.bit_length() < 64):
            return value
        if isinstance(value, Enum):
            return {"kind": "enum", "class": _name_of(kind), "value": self.value(value.value, 1)}
        if isinstance(value, str):
            return _stored_json(value) or value[:MAX_TEXT_LENGTH]
        if kind is sentinel:
            return {"kind": "sentinel", "name": f"{value.__module__}:{value.__name__}"}
        if kind is bytes:
            return _stored_bytes(value)
        if kind in _PARSERS:
            return {"kind": kind.__name__, "value": str(value)}
        self._objects += 1
        is_beyond_limits = depth <= 0 or self._objects > MAX_OBJECTS or len(self._path) >= MAX_DATA_DEPTH
        if is_beyond_limits or id(value) in self._path or callable(value):
            return None
        self._path.append(id(value))
        try:
            return self._object(value, depth)
        finally:
            self._path.pop()

    def _object(self, value: Any, depth: int) -> Any:
        if isinstance(value, BaseException):
            return self.error(value, depth)
        # Stripe's records were dictionaries, and now have one.
        items = value if isinstance(value, dict) else getattr(value, "__dict__", {}).get("_data")
        if isinstance(items, dict) and hasattr(type(value), "__getattr__"):
            return self._dictionary(items, depth) | {"has_attributes": True}
        if isinstance(value, dict):
            return self._dictionary(value, depth)
        if isinstance(value, frozendict):
            return self._dictionary(value, depth) | {"is_frozen": True}
        if type(value) in _COLLECTIONS.values():
            values = [self.value(each, depth) for each in islice(value, MAX_ITEMS)]
            return {"kind": type(value).__name__, "value": values}
        names = [name for place in ("__dict__", "__slots__", "_fields") for name in getattr(value, place, ())]
        if "status_code" in names and callable(getattr(type(value), "json", None)):
            return self._response(value)
        # Only its scalars: it may refer to a connection, and that to all settings of the client.
        return {"kind": "object", "fields": self._attributes(value, [*STATUS, *names], 1)}

    def _dictionary(self, value: Mapping[Any, Any], depth: int) -> dict[str, Any]:
        items = list(islice(value.items(), MAX_ITEMS))
        fields = {key: self.value(each, depth) for key, each in items if isinstance(key, str)}
        others = [item for item in items if not isinstance(item[0], str)]
        pairs = [[self.value(part, depth) for part in item] for item in others]
        return {"kind": "dict", "fields": fields, "value": pairs}

    def _response(self, response: Any) -> dict[str, Any]:
        fields = self._attributes(response, [*STATUS, *RESPONSE, *vars(response)], 1)
        with suppress(Exception):  # it has none without a request
            fields["url"] = str(response.url)[:MAX_TEXT_LENGTH]
        # The public `content` of requests would read a body that is still on its way.
        if isinstance(content := vars(response).get("_content"), bytes):
            fields["content"] = _stored_bytes(content)
        return {"kind": "object", "is_response": True, "fields": fields}


def _stored_bytes(data: bytes) -> dict[str, Any]:
    with suppress(UnicodeDecodeError):
        if stored := _stored_json(data[: MAX_JSON_LENGTH + 1].decode()):
            return stored | {"is_bytes": True}
    return {"kind": "bytes", "value": data[:MAX_TEXT_LENGTH].hex()}


def _stored_json(text: str) -> dict[str, Any] | None:
    """Text that is a JSON object or array is stored by its parts, so that secrets and large parts can be left out."""
    if len(text) > MAX_JSON_LENGTH or not text.lstrip().startswith(("{", "[")):
        return None
    try:
        document = json.loads(text)
        layouts = (layout for layout in _LAYOUTS if json.dumps(document, **layout) == text.rstrip())
        layout = next(layouts, {})
        return {
            "kind": "json",
            "value": _with_fields(document),
            "layout": layout,
            "end": text[len(text.rstrip()) :],
        }
    except ValueError, RecursionError:
        return None


def _with_fields(document: Any, depth: int = MAX_DATA_DEPTH) -> Any:
    """Parsed JSON in the stored form. Unlike a snapshot, it has all items: the text is bounded."""
    if isinstance(document, (dict, list)) and depth == 0:
        return None
    if isinstance(document, dict):
        fields = {key: _with_fields(each, depth - 1) for key, each in document.items()}
        # The core sorts the keys. This is where each of them was.
        places = {key: place for place, key in enumerate(document)}
        return {"kind": "dict", "fields": fields, "order": [places[key] for key in sorted(document)]}
    if isinstance(document, list):
        return {"kind": "list", "value": [_with_fields(each, depth - 1) for each in document]}
    return _Snapshot().value(document, 0)


@dataclass
class _Attribute:
    """Stands for an argument of an error until its attributes are restored."""

    name: str


class _Copier:
    def __init__(self, local_values: Callable[[], Iterable[object]]) -> None:
        self._local_values = local_values
        self.doubts: list[str] = []

    def error(self, stored: dict[str, Any]) -> BaseException:
        text = stored["text"]
        fields = self._fields(stored)
        members = [self.error(each) for each in stored["causes"]]
        if members:
            fields["args"] = fields.pop("message", ""), members
        arguments = fields.get("args", (text,))
        fields["args"] = tuple(
            fields.get(each.name) if isinstance(each, _Attribute) else each for each in arguments
        )
        if request_line := fields.pop("request_line", None):
            fields["request"] = SimpleNamespace(method=request_line[0], url=request_line[1])
        for name in stored["classes"]:
            try:
                kind = self._loaded(name, Exception, asyncio.CancelledError)
            except LookupError:
                if _is_gone(name, stored):
                    self.doubts.append(f"its class {name} is gone: keep that name as an alias")
                else:
                    warn_of_copy(f"its class {name} is not loaded: load it before the step")
                continue
            with suppress(Exception):  # then its base is the nearest
                if name == VALIDATION_ERROR:
                    return _validation_error(kind, fields)
                return _copy(kind, text, fields)
            self.doubts.append(f"it cannot have the class {name}: catch that in the step, and raise your own")
        raise LookupError(text)

    def _fields(self, stored: dict[str, Any]) -> dict[str, Any]:
        fields = {}
        for name, value in stored["fields"].items():
            with suppress(Exception):  # the class of the error matters more
                fields[name] = self._value(value)
        return fields

    def _value(self, stored: Any) -> Any:
        if not isinstance(stored, dict):
            return stored
        match stored["kind"]:
            case "error":
                return self.error(stored)
            case "dict":
                pairs = stored.get("value", ())
                items = self._fields(stored) | {self._value(key): self._value(each) for key, each in pairs}
                if len(order := stored.get("order", ())) == len(items):
                    items = {key: items[key] for _, key in sorted(zip(order, sorted(items), strict=True))}
                if stored.get("ignores_case"):
                    return Headers(items)
                if stored.get("is_frozen"):
                    return frozendict(items)
                return Record(items) if stored.get("has_attributes") else items
            case "object":
                fields = self._fields(stored)
                return Response(fields) if stored.get("is_response") else SimpleNamespace(**fields)
            case "json":
                text = json.dumps(self._value(stored["value"]), **stored["layout"]) + stored["end"]
                return text.encode() if stored.get("is_bytes") else text
            case "attribute":
                return _Attribute(stored["name"])
            case "sentinel":
                found = _listed(stored["name"])
                return found if type(found) is sentinel else sentinel(stored["name"].partition(":")[2])
            case "method":
                answer = self._value(stored["value"])
                return lambda: answer
            case "enum":
                value = self._value(stored["value"])
                with suppress(LookupError, ValueError):
                    return self._loaded(stored["class"], Enum)(value)
                return value
            case kind if kind in _COLLECTIONS:
                return _COLLECTIONS[kind](map(self._value, stored["value"]))
            case kind:
                return _PARSERS_BY_NAME[kind](stored["value"])

    def _loaded(self, name: str, *roots: type) -> Any:
        kinds = _subclasses(*roots)
        qualified = name.partition(":")[2]
        named = [kind for kind in kinds if kind.__qualname__ == qualified and _name_of(kind) == name]
        found = {id(kind): kind for kind in named if "_is_stand_in" not in vars(kind)}
        # A class that was renamed or moved may have left an alias.
        if not found and isinstance(alias := _listed(name), type) and issubclass(alias, roots):
            return alias
        if not found and lazy_imports.resolve(name.partition(":")[0]):
            return self._loaded(name, *roots)
        newest = list(found.values())[-1]
        if len(found) == 1:
            return newest
        return next((value for value in self._local_values() if id(value) in found), newest)


def _validation_error(kind: Any, fields: dict[str, Any]) -> BaseException:
    """It lacks the input, which may hold secrets."""
    custom = sys.modules["pydantic_core"].PydanticCustomError
    details = [
        {"type": custom(each["type"], each["msg"]), "loc": each["loc"], "input": None}
        for each in fields["details"]
    ]
    error: BaseException = kind.from_exception_data(fields["title"], details, hide_input=True)
    return error


def _copy(kind: type, text: str, fields: dict[str, Any]) -> BaseException:
    """An instance of the class; or of a subclass with its name, if its text or its properties need what is not stored."""
    error = _instance(kind, fields)
    overrides = {name: value for name, value in fields.items() if not _has(error, name, value)}
    if _text_of(error) != text:
        overrides["__str__"] = lambda _: text
    if overrides:
        names = {"__module__": kind.__module__, "__qualname__": kind.__qualname__, "_is_stand_in": True}
        with suppress(Exception):  # it may allow no subclass
            return _instance(type(kind.__name__, (kind,), overrides | names), fields)
    return error


def _instance(kind: Any, fields: dict[str, Any]) -> BaseException:
    native = kind
    while not isinstance(vars(native).get("__new__"), BuiltinFunctionType):
        native = native.__base__
    error: BaseException = native.__new__(
        kind, *(fields["args"] if issubclass(kind, BaseExceptionGroup) else ())
    )
    for name, value in fields.items():
        # The text of an `OSError` shows a file name that was set to `None`.
        is_unset = isinstance(getattr(kind, name, None), MemberDescriptorType) and _has(error, name, value)
        if not is_unset:
            with suppress(Exception):  # a property may have no setter
                object.__setattr__(error, name, value)
    return error


def _has(error: BaseException, name: str, value: object) -> bool:
    with suppress(Exception):
        return bool(getattr(error, name) == value)
    return False
