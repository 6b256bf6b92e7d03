"""How the values of a map or stream become bytes: chosen for each, its name kept with it at the engine."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import asdict, fields, is_dataclass
from importlib import import_module
from json import JSONDecoder, JSONEncoder
from reprlib import repr as shown
from types import UnionType
from typing import Any, Generic, NoReturn, Protocol, TypeVar, Union, get_args, get_origin, get_type_hints

from ._generated.errors import InvalidError
from ._ponos import Handle
from .error import PonosError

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

    def __init__(self, name: str, write: Callable[[V], bytes], read: Callable[[bytes], V], *of: type) -> None:
        self.name, self._write, self._read, self._kinds = name, write, read, of

    def encode(self, value: V, /) -> bytes:
        if not isinstance(value, self._kinds):
            wanted, given = self._kinds[0].__name__, type(value).__name__
            raise TypeError(f"the values here are {wanted}, not {given}: {shown(value)}")
        try:
            return self._write(value)
        except (PonosError, TypeError):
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

    def __call__(self, kind: type[V]) -> Codec[V]:
        """JSON for the values of a class: a dataclass, a pydantic model or a msgspec struct.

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
        """
        return Checked(self.name, *_ways(kind, self), kind)


def _ways(kind: Any, plain: Codec[Any]) -> tuple[Callable[[Any], bytes], Callable[[bytes], Any]]:
    """How values of a class are written and read."""
    if hasattr(kind, "model_validate_json"):
        return lambda value: value.model_dump_json().encode(), kind.model_validate_json
    if hasattr(kind, "__struct_fields__"):
        msgspec = import_module("msgspec.json")
        return msgspec.encode, msgspec.Decoder(kind).decode
    if is_dataclass(kind) and isinstance(kind, type):
        return lambda value: plain.encode(asdict(value)), lambda data: _make(kind, plain.decode(data))
    raise TypeError(f"json(…) takes a dataclass, a pydantic model or a msgspec struct, not {kind!r}")


def _make(kind: Any, value: Any) -> Any:
    """What a type hint says, made of what JSON has. Fields that a class does not know are left out: another version of the
    program may have written them."""
    if is_dataclass(kind) and isinstance(kind, type):
        hints = get_type_hints(kind)
        known = (field.name for field in fields(kind) if field.init and field.name in value)
        return kind(**{name: _make(hints[name], value[name]) for name in known})
    origin, args = get_origin(kind), get_args(kind)
    if origin in (Union, UnionType) and value is not None:
        choices = [choice for choice in args if choice is not type(None)]
        return _make(choices[0], value) if len(choices) == 1 else value
    if origin is tuple and args[-1:] != (...,):
        return tuple(_make(*part) for part in zip(args, value, strict=True))
    if origin in (list, tuple):
        return origin(_make(args[0], part) for part in value)
    if origin is dict:
        return {key: _make(args[1], part) for key, part in value.items()}
    return value


_encoder = JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False)
_decoder = JSONDecoder(parse_constant=_refuse)


def _write(value: Any) -> bytes:
    return _encoder.encode(value).encode()


def _read(data: bytes) -> Any:
    return _decoder.decode(data.decode())


raw: Codec[bytes] = _Raw("bytes", bytes, bytes, bytes)
text: Codec[str] = Checked("text", str.encode, bytes.decode, str)
json = _Json("json", _write, _read, object)


def known(codec: Any) -> Any:
    """The codec that a caller has named, or `raw`."""
    codec = raw if codec is None else codec
    if not hasattr(codec, "name"):
        raise TypeError(f"a codec is ponos.json or the like, or has name, encode and decode; not {codec!r}")
    return codec if isinstance(codec, Checked) else Checked(codec.name, codec.encode, codec.decode, object)


class Held(Generic[V]):
    """A thing of the core, with the codec of its values and the name that it was opened by."""

    __slots__ = ("_ask", "_codec", "_encode", "_handle", "_name", "_origin")

    _origin: tuple[Any, ...]

    def __init__(self, handle: Handle[Any], codec: Codec[Any] = raw, name: str = "") -> None:
        self._handle, self._ask, self._name = handle, handle._ask, name
        self._codec, self._encode = codec, codec.encode
