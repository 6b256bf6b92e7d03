"""How the values of a map or stream become bytes: chosen for each, its name kept with it at the engine."""

from __future__ import annotations

import re
from collections.abc import Callable
from json import JSONDecoder, JSONEncoder
from reprlib import repr as shown
from typing import Any, Generic, NoReturn, Protocol, TypeVar, get_origin

import msgspec

from ._ponos import Handle
from .error import PonosError
from .errors import InvalidError
from .values import models
from .values.declared import Declared, warn_once
from .values.hints import is_record
from .values.marks import warn_if_changed
from .values.restore import has_unknown_name
from .values.tolerance import Rule, loose, similar, stored

V = TypeVar("V")


class Codec(Protocol[V]):
    """Anything with these: write your own, and open the map with it in every language.

    `name` (1 to 64 bytes) is kept with the map: a client that opens it with another gets `InvalidError`. `encode` is
    called by the call that writes, `decode` by the first read of a value; both on the caller's thread. What `decode` makes
    is kept for later reads if it cannot be changed, or is of lists and dictionaries, which each reader gets a copy of.
    """

    @property
    def name(self) -> str:
        """What the codec is called in all languages."""

    def encode(self, value: V, /) -> bytes:
        """The bytes of a value; if it raises, the call that writes raises `InvalidError`, and nothing is written. A
        `TypeError`, for a value of another type, passes as it is."""

    def decode(self, data: bytes, /) -> V:
        """The value of bytes; if it raises, the read raises `InvalidError`."""


class Checked(Generic[V]):
    """A codec with the checks around it: a value of another type is a `TypeError`, and what goes wrong `InvalidError`."""

    #: Whether it is `ponos.json`, with or without a type. A codec of the program may have that name too.
    is_json = False

    def __init__(self, name: str, write: Callable[[V], bytes], read: Callable[[bytes], V], *of: type) -> None:
        self.name, self._write, self._read, self._kinds = name, write, read, of
        #: The type of its values, if it is `ponos.json` with one.
        self.declared: Declared | None = None

    def encode(self, value: V, /) -> bytes:
        if not isinstance(value, self._kinds):
            wanted, given = self._kinds[0].__name__, type(value).__name__
            raise TypeError(f"the values here are {wanted}, not {given}: {shown(value)}")
        try:
            return self._write(value)
        except PonosError, TypeError:
            raise
        except Exception as error:
            raise InvalidError(f"the codec {self.name!r} cannot write the value: {error!r:.600}") from error

    def decode(self, data: bytes, /) -> V:
        try:
            return self._read(data)
        except PonosError:
            raise
        except Exception as error:
            raise InvalidError(f"the codec {self.name!r} cannot read the value: {error!r:.600}") from error

    def for_tasks(self) -> Checked[V]:
        """The codec that a pool uses in place of this one."""
        return self

    def encode_result(self, value: Any, /) -> bytes:
        """As `encode`, for what a handler has returned."""
        return self.encode(value)

    def decode_result(self, data: bytes, /) -> V:
        """As `decode`, for what a handler has returned."""
        return self.decode(data)

    def read_command_result(self, result: Any, /) -> Any:
        """Decodes a result of `Store.execute`. A handler that returns `None` sends no bytes, which few codecs can read."""
        try:
            return result.decoded()
        except InvalidError:
            if result.encoded():
                raise
            return None


class _Raw(Checked[bytes]):
    """Values are bytes. The default; its name is `bytes`."""

    def encode(self, value: bytes, /) -> bytes:  # with less around it: it is used most
        return value if isinstance(value, (bytes, bytearray, memoryview)) else super().encode(value)


def _refuse(constant: str) -> NoReturn:
    raise ValueError(f"{constant} is not JSON")


class _Json(Checked[Any]):
    """Values are JSON, as the other languages write it: UTF-8, no spaces. `NaN` and infinities are refused.

    Counters read as numbers. Two things are Python's own: a whole float is written as `1.0`, and the keys of an object
    keep their order.
    """

    is_json = True

    def __call__(self, kind: type[V], *, strict: bool = False) -> Codec[V]:
        """JSON for the values of a class: a dataclass, a pydantic model or a msgspec struct; also `list[Order]` and the like.

            from dataclasses import dataclass

            @dataclass
            class Order:
                id: int
                items: list[str]

            client = await ponos.open("memory://")
            orders = await client.map("orders", codec=ponos.json(Order))
            await orders.set("7", Order(7, ["pen"]))
            assert orders["7"].items == ["pen"]

        Others read it as JSON, in any language. Fields that the class does not know are left out.

        Args:
            strict: Whether a field that does not fit its annotation is refused. Default: in a dataclass, it passes with a warning.
        """
        is_class = isinstance(kind, type) and is_record(kind)
        if not is_class and get_origin(kind) is None:
            raise TypeError(f"json(…) takes a dataclass, a pydantic model or a msgspec struct, not {kind!r}")
        return _Typed(kind, stored, strict)

    def for_tasks(self) -> Checked[Any]:
        return _task_json


class _Typed(Checked[Any]):
    """JSON for the values of a declared type."""

    is_json = True
    declared: Declared

    def __init__(self, kind: Any, rule: Rule, strict: bool) -> None:
        self._kind = kind
        self._strict = strict
        super().__init__(
            "json", self._write_checked, self._read_checked, object if get_origin(kind) else kind
        )
        what = f"a value of json({getattr(kind, '__name__', kind)})"
        self.declared = Declared(kind, what, strict=strict, rule=rule)
        # Maps and streams leave these to their libraries, which is several times as fast as reading each value back.
        if rule is stored and hasattr(kind, "model_validate_json"):
            self._write = _write_model
            self._read = models.reader(kind)
        elif rule is stored and hasattr(kind, "__struct_fields__") and not has_unknown_name(kind):
            self._write = msgspec.json.encode
            self._read = msgspec.json.Decoder(kind).decode

    def _write_checked(self, value: Any) -> bytes:
        return _write(self.declared.write(value))

    def _read_checked(self, data: bytes) -> Any:
        value = self.declared.read(_read(data))
        if not isinstance(value, self._kinds):
            raise TypeError(f"expected {self._kind.__name__}, got {type(value).__name__}")
        return value

    def for_tasks(self) -> Checked[Any]:
        # 0.2.0 took only classes here, so no program relies on a loose `list[int]`.
        rule = loose if get_origin(self._kind) is None else similar
        return _TypedTasks(self._kind, rule, self._strict)


class _TypedTasks(_Typed):
    """The same on a pool, whose handlers may also return JSON of another type."""

    def for_tasks(self) -> Checked[Any]:
        return self

    def encode_result(self, value: Any, /) -> bytes:
        declared = self.declared if isinstance(value, self._kinds) else _ANY_RESULT
        return _write(declared.write_result(value))

    def decode_result(self, data: bytes, /) -> Any:
        try:
            return self.decode(data)
        except InvalidError:
            return _task_json.decode(data)


_ANY_RESULT = Declared(Any, "the result of a handler")


def _write_model(model: Any) -> bytes:
    text: str = model.model_dump_json()
    if f'"{models.MASK}"' in text:
        warn_once(f"a secret of {type(model).__name__} is stored as asterisks: give its field a serializer")
    return text.encode()


_encoder = JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False)
_decoder = JSONDecoder(parse_constant=_refuse)


def _write(value: Any) -> bytes:
    return _encoder.encode(value).encode()


#: Finds keys that may have been something other than text.
_CONVERTED_KEY = re.compile(rb'"(?:-?[0-9][0-9.e+-]*|true|false|null)":')


def _write_for_task(value: Any) -> bytes:
    data = _encoder.encode(value).encode()
    if _CONVERTED_KEY.search(data) and _has_other_keys(value):
        warn_once(
            "the keys of a dict arrive as str with ponos.json: declare their type, as in dict[int, str]"
        )
    return data


def _has_other_keys(value: object) -> bool:
    if isinstance(value, (dict, frozendict)):
        return any(not isinstance(key, str) or _has_other_keys(each) for key, each in value.items())
    return isinstance(value, (list, tuple)) and any(map(_has_other_keys, value))


def _read(data: bytes) -> Any:
    return _decoder.decode(data.decode())


def _read_for_task(data: bytes) -> Any:
    warn_if_changed(data)
    return _read(data)


raw: Codec[bytes] = _Raw("bytes", bytes, bytes, bytes)
"""The codec of values that are bytes and stay so. It is the default, and the same as `ponos.bytes`."""
text: Codec[str] = Checked("text", str.encode, bytes.decode, str)
"""The codec of values that are `str`, stored as UTF-8."""
json = _Json("json", _write, _read, object)
"""The codec of values that are stored as JSON. `ponos.json(Order)` is one for a dataclass, a pydantic model or a msgspec struct."""
_task_json = Checked("json", _write_for_task, _read_for_task, object)
_task_json.is_json = True


def known(codec: Any) -> Any:
    """The codec that a caller has named, or `raw`."""
    codec = raw if codec is None else codec
    if not hasattr(codec, "name"):
        raise TypeError(f"a codec is ponos.json or the like, or has name, encode and decode; not {codec!r}")
    return codec if isinstance(codec, Checked) else Checked(codec.name, codec.encode, codec.decode, object)


class Held(Generic[V]):
    """A thing of the core, with the codec of its values and the name that it was opened by."""

    __slots__ = ("_ask", "_codec", "_encode", "_handle", "_name", "_origin", "_run")

    _codec: Checked[Any]
    _origin: tuple[Any, ...]

    def __init__(self, handle: Handle[Any], codec: Any = raw, name: str = "") -> None:
        self._handle, self._ask, self._name = handle, handle._ask, name
        self._codec, self._encode = codec, codec.encode
        #: Of a job: its `Run`, once that is needed.
        self._run: Any = None
