"""@generated from bindings-core/src/api by `make generate`: the classes whose calls never wait, which both forms share."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here.

from __future__ import annotations

from collections.abc import (
    Callable,
)
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from .codec import Held
from .records import (
    Entry,
)

V = TypeVar("V")


class ReadsCalls(Generic[V]):
    """The calls of a `Reads`.

    Consistency: the result shows one revision.
    Cost: no round trip.
    """

    __slots__ = ()

    if TYPE_CHECKING:
        _ask: Callable[..., Any]

    @property
    def position(self) -> str:
        """Returns the position of the last change that the local copy shows. A watch that starts there, also in another
        process, gets all later changes.
        """
        return "{}-{}".format(*self._ask("map.position"))

    @property
    def generation(self) -> int:
        """The generation. A new one begins when the map is deleted, or when the server may have lost changes."""
        return self._ask("map.position")[0]

    @property
    def revision(self) -> int:
        """The last change of that generation."""
        return self._ask("map.position")[1]

    def entry(self, key: str) -> Entry[V] | None:
        """Returns the value of a key with its revision, its shape and the end of its time to live, or nothing if it is
        absent. Unlike `get`, it decodes the value again in each call.
        """
        found = self._ask("map.entry", key)
        return None if found is None else Entry(*found)

    def prefix(self, prefix: str) -> list[tuple[str, V]]:
        """Returns the entries whose keys begin with a prefix, sorted by key.

        Consistency: all from one revision.
        Cost: O(keys), or O(log keys + results) if the map was opened with `ordered`.
        """
        return self._ask("map.prefix", prefix)

    def range(self, start: str | None = None, end: str | None = None) -> list[tuple[str, V]]:
        """Returns the entries from `start` (included) to `end` (excluded), sorted by the UTF-8 bytes of the keys. Both
        may be left out. Consistency and cost are those of `prefix`.
        """
        return self._ask("map.range", start, end)


class Command(Held[V]):
    """A call of a command with the state of its key, as a handler of `define` gets it. Its changes are stored when
    the handler returns, and dropped if it fails.
    """

    __slots__ = ()

    @property
    def name(self) -> str:
        """Returns the name that it was defined under."""
        return self._ask("command.name")

    @property
    def key(self) -> str:
        """Returns its key."""
        return self._ask("command.key")

    @property
    def payload(self) -> V:
        """Returns the payload that the caller has sent."""
        return (self._ask("command.payload")).decoded()

    @property
    def now(self) -> float:
        """Returns the time of the command, to the millisecond. Use it in place of the clock of the machine, which may be
        behind that of the peer that had the key before. In seconds since 1970.
        """
        return self._ask("command.now")

    @property
    def state(self) -> V | None:
        """Returns a copy of the state of the key; nothing if the key is absent. Only `keep` and `delete` change the
        state.
        """
        found = self._ask("command.state")
        return None if found is None else found.decoded()

    @property
    def ttl(self) -> float | None:
        """Returns the time until the key expires, if it does. In seconds."""
        found = self._ask("command.ttl")
        return None if found is None else found / 1e6

    def keep(self, state: V, *, ttl: float | timedelta | None = None) -> None:
        """Replaces the state of the key.

        Args:
            ttl: How long the key lives from now. In seconds. Default: it keeps the time that it has, and a new key does not expire.
        """
        self._ask("command.keep", self._encode(state), [ttl])

    def delete(self) -> None:
        """Removes the key, and its time to live."""
        self._ask("command.delete")

    def __repr__(self) -> str:
        return f"<ponos.Command {self.name!r} {self.key!r}>"
