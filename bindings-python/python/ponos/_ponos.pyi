"""@generated from the source of the native half by `make generate`. What `ponos` itself does not export is for it alone."""

from asyncio import Future
from types import GenericAlias
from typing import Any, ClassVar, Generic, Literal, TypeAlias, TypeVar, final, overload

from typing_extensions import Self, disjoint_base  # noqa: UP035 (as for 3.10)

from ._generated.objects import DeliveryCalls
from ._generated.records import Deleted, Gap
from .record import Data

_V = TypeVar("_V")
_T = TypeVar("_T")

@disjoint_base
class Event(Data, Generic[_V]):
    """A change of a map.

    If the watcher was too slow, one event can stand for several changes of a key. Then `coalesced` is their
    number, and `old` is the value before the first of them.
    """

    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    __match_args__ = ("kind", "key", "value")
    kind: Literal["set", "delete", "expire", "clear", "synced", "resynced"]
    """What happened. After `synced` the watcher gets changes as they happen. `resynced` means that changes were
    missed, and that the events up to the next change are the difference.
    """
    key: str | None
    """The key; nothing for events about the whole map."""
    value: _V | None
    """The new value of a `set`."""
    shape: Literal["plain", "list", "set"] | None
    """Whether the new value is plain, a list or a set."""
    old: _V | None
    """The value before the change, if it is known."""
    revision: int
    """The revision of the change."""
    coalesced: int
    """How many changes the event stands for; 0 for `synced` and `resynced`."""
    reason: Literal["trimmed", "forked", "new_generation"] | None
    """Why the map was `resynced`."""
    def __copy__(self) -> Self: ...
    def __new__(cls, packed: bytes, decode: object) -> Self: ...

@final
class _SetEvent(Event[_V]):
    """A key has a new value."""

    kind: Literal["set"]
    key: str
    value: _V
    shape: Literal["plain", "list", "set"]
    old: _V | None
    reason: None

@final
class _DeleteEvent(Event[_V]):
    """A key was deleted."""

    kind: Literal["delete"]
    key: str
    value: None
    shape: None
    old: _V | None
    reason: None

@final
class _ExpireEvent(Event[_V]):
    """A key's time to live ended."""

    kind: Literal["expire"]
    key: str
    value: None
    shape: None
    old: _V | None
    reason: None

@final
class _ClearEvent(Event[_V]):
    """Every key was removed."""

    kind: Literal["clear"]
    key: None
    value: None
    shape: None
    old: None
    reason: None

@final
class _SyncedEvent(Event[_V]):
    """The watcher has received everything up to this revision. From now on it gets changes as they happen."""

    kind: Literal["synced"]
    key: None
    value: None
    shape: None
    old: None
    reason: None

@final
class _ResyncedEvent(Event[_V]):
    """Changes were missed and are not available one by one. The events that follow, up to the next change, are the
    difference between the old local copy and the content of the engine.
    """

    kind: Literal["resynced"]
    key: None
    value: None
    shape: None
    old: None
    reason: Literal["trimmed", "forked", "new_generation"]

_MapEvent: TypeAlias = (  # noqa: PYI047 (`objects` uses it)
    _SetEvent[_V]
    | _DeleteEvent[_V]
    | _ExpireEvent[_V]
    | _ClearEvent[_V]
    | _SyncedEvent[_V]
    | _ResyncedEvent[_V]
)

@disjoint_base
class StreamEvent(Data, Generic[_V]):
    """An event of a stream."""

    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    __match_args__ = ("topic", "value")
    kind: Literal["event"]
    id: str
    """Its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for another
    event.
    """
    topic: str
    """The topic that it was published to."""
    key: str | None
    """The ordering key that it was published with."""
    headers: dict[str, bytes]
    """Names and values that were published with the payload."""
    value: _V
    """The payload, decoded by the codec of the stream."""
    at: float
    """When it was published, by the engine's clock. For a delayed event, that is the end of its delay."""
    seq: int
    """Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted."""
    payload: bytes
    """The payload as bytes."""
    def __copy__(self) -> Self: ...
    def __new__(cls, packed: bytes, decode: object) -> Self: ...

@final
class Value(Generic[_V]):
    """An encoded value, decoded when somebody asks, once."""
    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    def __new__(cls, bytes: bytes, shape: int, decode: object | None) -> Self:
        """One that was copied, from what `__getnewargs__` gives."""
    def decoded(self) -> _V:
        """The value."""
    def encoded(self) -> bytes:
        """Its bytes."""
    def items(self) -> list[_V] | None:
        """The items of a list or set, in order; `None` for a plain value."""

@final
class Merged(Data, Generic[_V]):
    """An item of one of several streams."""
    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    stream: int
    late: bool
    item: StreamEvent[_V] | Gap | Deleted
    __match_args__ = ("stream", "item")
    _names: ClassVar[str]
    def __new__(cls, stream: int, late: bool, item: StreamEvent[_V] | Gap | Deleted) -> Self: ...

def shutdown(seconds: float) -> None:
    """Ends the runtime, with calls in flight, within `seconds`."""

@final
class Logger:
    """Calls `write` with the records up to a level, on a thread that exists only while there are some."""
    def __new__(cls, level: str, write: object) -> Self: ...
    def close(self) -> list[tuple[str, str, str]]:
        """Ends it, and returns the records that were not written."""

@disjoint_base
class Handle(Generic[_V]):
    """A client, map, snapshot, watcher, stream, sink or reader; or nothing, for what is done on no object."""
    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    def __new__(
        cls,
        of: Handle[_V] | None = None,
        *_rest: object,
        codec: object | None = None,
        waits: bool | None = None,
    ) -> Self:
        """The same as another, or on no object; with a codec if one is given, as of a map that was just opened, or with
        those of a list of streams, as of a reader that merges them. Calls wait for their answers if that is said, or
        if those of the other do.
        """
    def _ask(self, op: str, *args: object) -> Any:
        """Does an operation: gives its answer, or a `Pending` if it has to wait and is not to do so here."""
    @overload
    def get(self, key: str, default: None = None, /) -> _V | None:
        """The value of `key` in the local copy, or `default`; of a list a list of its items, of a set a frozen set."""
    @overload
    def get(self, key: str, default: _V | _T, /) -> _V | _T: ...
    def __getitem__(self, key: str, /) -> _V:
        """As `get`; a `KeyError` if the key is absent."""
    def __len__(self) -> int: ...
    def __contains__(self, key: object, /) -> bool: ...

@final
class Delivery(DeliveryCalls, StreamEvent[_V]):
    """An event that a sink gave, to be answered once: with `ack`, `nack`, `term` or `ack_with`. Unanswered, it is
    delivered again when its `ack_wait` is over. A copy of it for another process is an event: nobody can answer
    that.
    """
    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    def _ask(self, op: str, *args: object) -> _V:
        """Asks its sink about it."""
    _waits: bool
    _group: str
    count: int

@final
class Queue:
    """Where finished calls wait for an event loop."""
    def __new__(cls, owner: object) -> Self: ...
    def fileno(self) -> int:
        """What the loop has to watch: readable when something waits."""
    def drain(self) -> None:
        """Settles what has finished; to be called when `fileno` is readable."""
    def close(self) -> None:
        """Cancels what is in flight and takes nothing more: the loop is gone."""

@final
class Pending:
    """A call in flight: `future` gets its result."""

    future: Future[Any]
    def cancel(self) -> None:
        """Ends the call; a write may still be applied."""

def is_due() -> bool:
    """Whether whoever has things at hand is to let the running loop have its turn before it takes the next one."""

__all__ = [
    "Delivery",
    "Event",
    "Handle",
    "Logger",
    "Merged",
    "Pending",
    "Queue",
    "StreamEvent",
    "Value",
    "is_due",
    "shutdown",
]
