"""@generated from the source of the native half by `make generate`: the events of maps and streams."""

from types import GenericAlias
from typing import Any, ClassVar, Generic, Literal, Self, TypeAlias, TypeVar, disjoint_base, final

from .calls import DeliveryCalls
from .record import Data
from .records import Deleted, Gap

_V = TypeVar("_V")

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
    """A key has a new value."""
    key: str
    """The key; nothing for events about the whole map."""
    value: _V
    """The new value of a `set`."""
    shape: Literal["plain", "list", "set"]
    """Whether the new value is plain, a list or a set."""
    old: _V | None
    """The value before the change, if it is known."""
    reason: None
    """Why the map was `resynced`."""

@final
class _DeleteEvent(Event[_V]):
    """A key was deleted."""

    kind: Literal["delete"]
    """A key was deleted."""
    key: str
    """The key; nothing for events about the whole map."""
    value: None
    """The new value of a `set`."""
    shape: None
    """Whether the new value is plain, a list or a set."""
    old: _V | None
    """The value before the change, if it is known."""
    reason: None
    """Why the map was `resynced`."""

@final
class _ExpireEvent(Event[_V]):
    """A key's time to live ended."""

    kind: Literal["expire"]
    """A key's time to live ended."""
    key: str
    """The key; nothing for events about the whole map."""
    value: None
    """The new value of a `set`."""
    shape: None
    """Whether the new value is plain, a list or a set."""
    old: _V | None
    """The value before the change, if it is known."""
    reason: None
    """Why the map was `resynced`."""

@final
class _ClearEvent(Event[_V]):
    """Every key was removed."""

    kind: Literal["clear"]
    """Every key was removed."""
    key: None
    """The key; nothing for events about the whole map."""
    value: None
    """The new value of a `set`."""
    shape: None
    """Whether the new value is plain, a list or a set."""
    old: None
    """The value before the change, if it is known."""
    reason: None
    """Why the map was `resynced`."""

@final
class _SyncedEvent(Event[_V]):
    """The watcher has received everything up to this revision. From now on it gets changes as they happen."""

    kind: Literal["synced"]
    """The watcher has received everything up to this revision. From now on it gets changes as they happen."""
    key: None
    """The key; nothing for events about the whole map."""
    value: None
    """The new value of a `set`."""
    shape: None
    """Whether the new value is plain, a list or a set."""
    old: None
    """The value before the change, if it is known."""
    reason: None
    """Why the map was `resynced`."""

@final
class _ResyncedEvent(Event[_V]):
    """Changes were missed and are not available one by one. The events that follow, up to the next change, are the
    difference between the old local copy and the content of the engine.
    """

    kind: Literal["resynced"]
    """Changes were missed and are not available one by one. The events that follow, up to the next change, are the
    difference between the old local copy and the content of the engine.
    """
    key: None
    """The key; nothing for events about the whole map."""
    value: None
    """The new value of a `set`."""
    shape: None
    """Whether the new value is plain, a list or a set."""
    old: None
    """The value before the change, if it is known."""
    reason: Literal["trimmed", "forked", "new_generation"]
    """Why the map was `resynced`."""

_MapEvent: TypeAlias = (  # noqa: PYI047 (`calls` uses it)
    _SetEvent[_V]
    | _DeleteEvent[_V]
    | _ExpireEvent[_V]
    | _ClearEvent[_V]
    | _SyncedEvent[_V]
    | _ResyncedEvent[_V]
)
"""A change of a map: an `Event`. After a test of its `kind`, a type checker knows which fields it has."""

@disjoint_base
class StreamEvent(Data, Generic[_V]):
    """An event of a stream."""

    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    __match_args__ = ("topic", "value")
    kind: Literal["event"]
    """The word that tells it from the other items of a loop."""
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
    """Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted. Each part has
    its own.
    """
    payload: bytes
    """The payload as bytes."""
    def __copy__(self) -> Self: ...
    def __new__(cls, packed: bytes, decode: object) -> Self: ...

@final
class Merged(Data, Generic[_V]):
    """An item of one of several streams."""
    def __class_getitem__(cls, key: Any) -> GenericAlias: ...
    stream: int
    """The number of its stream, in the order in which the streams were given, from 0."""
    late: bool
    """Whether it came too late: an event that belongs after it was already returned."""
    item: StreamEvent[_V] | Gap | Deleted
    """The item."""
    __match_args__ = ("stream", "item")
    _names: ClassVar[str]
    def __new__(cls, stream: int, late: bool, item: StreamEvent[_V] | Gap | Deleted) -> Self: ...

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
    """Whether that waits for the answer, as all of `ponos.sync` does."""
    _group: str
    """The name of its group, for traces."""
    count: int
    """How often it has been delivered, this time included."""

__all__ = ["Delivery", "Event", "Merged", "StreamEvent"]
