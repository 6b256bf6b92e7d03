"""@generated from `ponos.map` by `make generate`: the same without an event loop."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here, by hand.

from __future__ import annotations

from collections.abc import ItemsView, KeysView, ValuesView
from typing import TypeVar

from .._ponos import Handle
from ..codec import Codec
from ..deprecated import renamed
from ..map import Reads, Snapshot
from .calls import MapCalls
from .feeds import Watcher

V = TypeVar("V")


class Map(Reads[V], MapCalls[V]):
    """A handle to a replicated map, made by `client.map`: share it between threads.

    Reading is that of a `collections.abc.Mapping` over the local copy: no round trip, never an error. It goes
    on, on the last known state, while the engine is out of reach, after `close`, and in a forked child.

    Writes are atomic at the engine, applied at most once even if the answer is lost, and visible here when they return;
    other nodes see them when the change arrives. They cost one round trip; on Redis, writes that meet share it. All
    raise `InvalidError` for a bad key (empty, over 64 KiB) or value (over `max_value`), `ClosedError`, `TimeoutError`,
    `UnavailableError` (see `PonosError.maybe_applied`). To interrupt one leaves it open whether it is applied.
    """

    __slots__ = ("_codec", "_encode", "_name", "_origin")
    __eq__ = object.__eq__
    __hash__ = object.__hash__

    def __init__(self, of: Handle[V], codec: Codec[V], name: str) -> None:
        self._codec, self._encode, self._name = codec, codec.encode, name

    def snapshot(self) -> Snapshot[V]:
        """The whole map at one revision.

        Cost: O(1); it keeps what it shows in memory.

            client = ponos.sync.open("memory://")
            prices = client.map("prices", codec=ponos.json)
            prices.set("btc", 64_000)
            before = prices.snapshot()
            prices.set("btc", 64_100)
            assert before == {"btc": 64_000}
        """
        return Snapshot(self._ask("map.snapshot"))

    def keys(self) -> KeysView[str]:
        """The keys of one revision, in no order: those of a snapshot."""
        return self.snapshot().keys()

    def values(self) -> ValuesView[V]:
        """The values of one revision, in no order: those of a snapshot."""
        return self.snapshot().values()

    def items(self) -> ItemsView[str, V]:
        """The entries of one revision, in no order: those of a snapshot."""
        return self.snapshot().items()

    def watch(
        self,
        *patterns: str,
        prefix: str | None = None,
        from_: str | int = "now",
        start: str | int | None = None,
    ) -> Watcher[V]:
        r"""The changes from `from_` on of the keys that match one of `patterns` or begin with `prefix`; of all keys
        without either.

        A pattern is a key, or a glob: `*` stands for any characters, `?` for one, `\` takes the next one literally.
        The watcher is registered when this returns. `from_` is `"now"` (a `synced` event, then the changes),
        `"snapshot"` (a `set` for every entry, by key, then `synced`, then the changes), or a `position` (the changes
        after it, then `synced`, then the rest; `resynced` and a `set` for every entry if the log does not reach back so
        far, or the map has another history by now). A number is a revision of the present generation. `start` is the
        deprecated name of `from_`.

        Errors: `InvalidError` for another `from_`; `ClosedError` in a forked child.
        Consistency: an event comes after the local copy shows its change.
        Cost: no round trip, but for a revision; memory as `Watcher` says.

            client = ponos.sync.open("memory://")
            prices = client.map("prices", codec=ponos.json)
            with prices.watch("btc*", from_="snapshot") as changes:
                prices.set("btc", 64_000)
                for change in changes:
                    if change.kind == "set":
                        break
            assert (change.key, change.value, change.old) == ("btc", 64_000, None)
        """
        from_ = from_ if start is None else renamed("start", "from_", start)
        prefixes = [] if prefix is None else [{"prefix": prefix}]
        return Watcher(self._ask("map.watch", [*patterns, *prefixes] or "*", from_))

    def __repr__(self) -> str:
        return f"<ponos.Map {self.name!r} of {len(self)} keys at revision {self.revision}>"
