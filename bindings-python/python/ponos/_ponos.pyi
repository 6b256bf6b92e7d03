"""@generated from the source of the native half by `make generate`. What `ponos` itself does not export is for it alone."""

from asyncio import Future
from types import GenericAlias
from typing import Any, Generic, Self, TypeVar, disjoint_base, final, overload

from .events import Delivery, Event, Merged, StreamEvent

_V = TypeVar("_V")
_T = TypeVar("_T")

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

def shutdown(seconds: float) -> None:
    """Ends the runtime, with calls in flight, within `seconds`."""

def process_generation() -> int:
    """A number that changes in the child of a fork, also if that runs none of Python's hooks."""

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
    def get(self, key: str, default: _V | _T, /) -> _V | _T:
        """The value of `key` in the local copy, or `default`; of a list a list of its items, of a set a frozen set."""
    def __getitem__(self, key: str, /) -> _V:
        """As `get`; a `KeyError` if the key is absent."""
    def __len__(self) -> int: ...
    def __contains__(self, key: object, /) -> bool: ...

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
    "process_generation",
    "shutdown",
]
