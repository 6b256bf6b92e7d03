"""The values of checkpoints: results of `once`, signals, and results of children. Each has a type of its own.

The codec of the pool writes what it can, as in 0.2.0. With the codecs of this package, any other value is JSON.
"""

from __future__ import annotations

from types import NoneType, UnionType
from typing import Any, get_args

from .codec import Checked, json, raw, text
from .errors import InvalidError
from .failure import described
from .values.changes import changes
from .values.declared import Declared, warn_once
from .values.hints import SCALARS, class_of, unwrapped
from .values.marks import CHANGED
from .values.plain import plain
from .values.returned import returned

#: The codecs that take only some classes, with those.
_CLASSES: dict[object, tuple[type, ...]] = {text: (str,), raw: (bytes, bytearray, memoryview)}


def encode_any(codec: Checked[Any], value: object) -> bytes:
    """A value whose type the receiver declares: a signal, a message, an answer, or the payload of a child."""
    data, written = _encoded(codec, value)
    if written is value or codec in _CLASSES or _is_unchanged(value, written):
        return data
    if codec.is_json:
        return data + CHANGED
    # A custom codec cannot store a type marker, so the sender gets a warning.
    warn_once(
        f"the codec {codec.name!r} refuses a {type(value).__name__}, which is sent in its plain form: "
        "it arrives changed unless its receiver gives `type`"
    )
    return data


def _encoded(codec: Checked[Any], value: object) -> tuple[bytes, object]:
    """The bytes, and what they were made of: the value, or its plain form if the codec refuses it."""
    try:
        data = codec.encode(value)
    except TypeError, InvalidError:
        if value is None:
            return b"", None
        value = plain(value)
        data = (json if codec.is_json or codec in _CLASSES else codec).encode(value)
    # A codec of the program may return text, or something that the core would refuse.
    return b"".join([data.encode() if isinstance(data, str) else data]), value


def _is_unchanged(value: object, written: object) -> bool:
    """A tuple is a list in all JSON, which no call warns of."""
    return all(change.given is tuple and not change.place for change in changes(value, written))


class Form:
    """How a checkpoint without a declared type is written and read."""

    def __init__(self, codec: Checked[Any], name: str) -> None:
        self._codec = codec
        self._name = name

    def outcome(self, result: object) -> tuple[str, bytes | str]:
        """What the core is told of a function that has returned this. It never fails, because that would repeat the function."""
        try:
            return "returned", self._encode(result)
        except Exception as error:  # noqa: BLE001 (a codec may raise anything)
            return "unencodable", described(error)

    def _encode(self, value: object) -> bytes:
        if self._codec in _CLASSES and not isinstance(value, (*_CLASSES[self._codec], NoneType)):
            raise TypeError(f"a result of type {type(value).__name__} needs `type`, or a return annotation")
        data, _ = _encoded(self._codec, value)
        if self._codec.is_json and type(value) not in SCALARS:
            self._warn_of_change(value, self.decode(data))
        return data

    def _warn_of_change(self, value: object, arrived: object) -> None:
        if arrived != value and not _is_written_as_it_is(value, arrived):
            given = type(value).__name__
            warn_once(f"a {given} that once stores comes back changed: give `type`, or a return annotation")

    def decode(self, data: bytes) -> Any:
        """The value of stored bytes. No bytes are `None`, unless the codec has a value for them, such as empty text."""
        try:
            return self._codec.decode_result(data)
        except InvalidError:
            if data:
                raise
            return None

    def result(self, found: Any) -> Any:
        """The value of what a child has returned, if anything."""
        return None if found is None else self.decode(found.encoded())


def _is_written_as_it_is(value: object, arrived: object) -> bool:
    """Whether only the usual losses of JSON have changed it, such as a tuple that is a list now."""
    try:
        return bool(json.decode(json.encode(value)) == arrived)
    except TypeError, InvalidError:
        return False


class _Usual(Form):
    """That of a job which declares a type for its values: what fits that type gets it."""

    def __init__(self, codec: Checked[Any], name: str, usual: Declared) -> None:
        super().__init__(codec, name)
        self._usual = usual

    def decode(self, data: bytes) -> Any:
        return self._usual.read_if_similar(super().decode(data))


class _Annotated(Form):
    """That of a function with a return annotation. 0.2.0 has ignored annotations, so a value that does not fit is only a warning."""

    def __init__(self, codec: Checked[Any], name: str, declared: Declared) -> None:
        super().__init__(codec, name)
        self._declared = declared

    def _encode(self, value: object) -> bytes:
        data, _ = _encoded(self._codec, None if value is None else self._declared.write_result(value))
        return data

    def decode(self, data: bytes) -> Any:
        return self._declared.read_result(super().decode(data))


class _Required(_Annotated):
    """That of a call with `type`."""

    def _encode(self, value: object) -> bytes:
        return super()._encode(value) if self._codec.is_json else _encoded(self._codec, value)[0]

    def decode(self, data: bytes) -> Any:
        try:
            return self._declared.read(Form.decode(self, data))
        except TypeError as error:
            raise InvalidError(f"the checkpoint {self._name!r} cannot be read: {error}") from None

    def result(self, found: Any) -> Any:
        return self.decode(b"" if found is None else found.encoded())


def form_of(codec: Checked[Any], name: str, declared: Any, run: object = None) -> Form:
    """The form for the `type` of a call, or else for the annotation of its function. A `Declared` as the type comes last."""
    is_required = declared is not None and not isinstance(declared, Declared)
    hint = declared if is_required else returned(run)
    usual = declared if isinstance(declared, Declared) else codec.declared
    # The type of the pool or the job restores more of a value than a base class of it.
    if hint is Any or (not is_required and usual is not None and usual.is_narrower_than(hint)):
        return _Usual(codec, name, declared) if isinstance(declared, Declared) else Form(codec, name)
    if codec in _CLASSES and _may_be(hint, _CLASSES[codec]):
        return Form(codec, name)
    if codec.is_json or codec in _CLASSES:
        codec = json
    elif not is_required:
        return Form(codec, name)  # a codec of the program restores its values itself
    values = Declared(hint, "the value of a checkpoint", strict=is_required)
    return (_Required if is_required else _Annotated)(codec, name, values)


def _may_be(hint: Any, classes: tuple[type, ...]) -> bool:
    """Whether a value of this type may be of one of these classes."""
    hint = unwrapped(hint)
    kind = class_of(hint)
    if kind is UnionType:
        return any(_may_be(member, classes) for member in get_args(hint))
    if not isinstance(kind, type) or getattr(kind, "_is_protocol", False):
        return True
    return issubclass(kind, classes) or kind in classes[0].__mro__
