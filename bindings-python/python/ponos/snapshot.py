"""Local reads, which maps and snapshots have in common."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here, by hand.

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TypeVar

from ._ponos import Handle
from .local import ReadsCalls

V = TypeVar("V")


class Reads(Handle[V], ReadsCalls[V], Mapping[str, V]):
    """The reads that maps and snapshots have in common: those of a `collections.abc.Mapping`, and more."""

    __slots__ = ()

    def __iter__(self) -> Iterator[str]:
        """The keys of one revision, in no order."""
        return iter(self._ask("map.keys"))

    def items_of(self, key: str) -> list[V] | None:
        """The items of a list or set, in order and decoded; `None` if the key is absent or has a plain value.

        Consistency as `get`. Cost: O(items).
        """
        found = self._ask("map.entry", key)
        return None if found is None else found[0].items()


class Snapshot(Reads[V]):
    """A map as it was at one revision: taken in O(1), never changes, and keeps what it shows in memory.

    It is a `collections.abc.Mapping`. Keys that had expired when it was taken are not shown.
    """

    __slots__ = ()

    def __reduce__(self) -> tuple[type[dict[str, V]], tuple[dict[str, V]]]:
        """A copy, for another process say, is a dictionary."""
        return dict, (dict(self),)

    def __repr__(self) -> str:
        return f"<ponos.Snapshot of {len(self)} keys at revision {self.revision}>"
