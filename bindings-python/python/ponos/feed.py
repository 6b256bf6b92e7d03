"""@generated from bindings-core/src/api by `make generate`: the base of readers, sinks, watchers and subscriptions."""

from __future__ import annotations

import asyncio
from collections import deque
from typing import Any, ClassVar, Generic, Self, TypeVar

from ._ponos import Handle
from .runtime import do, is_due

T = TypeVar("T")

#: How many events cross the border at once.
BATCH = 256
#: As a `max`, it lets the core choose how many items are fetched ahead of the program.
_READ_AHEAD = 2147483646


class Feed(Generic[T]):
    """What comes one after the other: `async for each in feed`. To give up waiting (a time-out, a cancelled task) loses
    nothing."""

    __slots__ = ("_buffer", "_handle", "_turn")

    _take: ClassVar[str]
    _wait: ClassVar[str]
    _close: ClassVar[str]
    _ahead: ClassVar[int] = _READ_AHEAD
    #: Makes an item of its fields, unless the native half has made it.
    _read: ClassVar[Any] = None

    def __init__(self, handle: Handle[Any]) -> None:
        self._handle, self._buffer, self._turn = handle, deque[T](), asyncio.Lock()

    def __aiter__(self) -> Self:
        return self

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await do(self._handle._ask, self._close)
        self._buffer.clear()

    async def __anext__(self) -> T:
        if is_due():  # before anything is taken, so that to be cancelled loses nothing
            await do(self._handle._ask, "pause")
        while not self._buffer:
            self._buffer.extend(await self._fetch(self._ahead))
        return self._buffer.popleft()

    def batches(self, max: int = BATCH) -> Batches[T]:
        """The same as lists of up to `max`: `async for batch in feed.batches()`. The fast way."""
        return Batches(self, max)

    async def _fetch(self, max: int) -> list[T]:
        taken: list[T] | None
        # If several share it, one waits for the core, and the others for what that one gets.
        async with self._turn:
            if self._buffer and max > 0:
                return [self._buffer.popleft() for _ in range(min(max, len(self._buffer)))]
            while (taken := self._handle._ask(self._take, max)) == []:
                # Two steps: a wait that is cancelled loses no item.
                await do(self._handle._ask, self._wait, max)
        if taken is None:
            raise StopAsyncIteration
        return taken if self._read is None else [*map(self._read, taken)]


class Batches(Generic[T]):
    """The same as a `Feed`, in lists."""

    __slots__ = ("_feed", "_max")

    def __init__(self, feed: Feed[T], max: int) -> None:
        self._feed, self._max = feed, max

    def __aiter__(self) -> Batches[T]:
        return self

    async def __anext__(self) -> list[T]:
        if is_due():
            await do(self._feed._handle._ask, "pause")
        return await self._feed._fetch(self._max)
