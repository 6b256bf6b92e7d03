"""A process of splits.py: `split_peer.py join_ring|connect_ring URL`. Release 0.3.0 runs it too.

Each line of its input names a method of `Probe`, and is answered in JSON.
"""

import asyncio
import json
import sys
from collections.abc import Awaitable, Callable
from typing import Any

import ponos

KEYS = [f"key {number}" for number in range(40)]


async def failures(call: Callable[[str], Awaitable[object]]) -> dict[str, str]:
    """Makes a call for each key, and returns the errors by key."""
    results = await asyncio.gather(*map(call, KEYS), return_exceptions=True)
    return {
        key: repr(result) for key, result in zip(KEYS, results, strict=True) if isinstance(result, Exception)
    }


class Probe:
    def __init__(self, ring: ponos.Ring) -> None:
        self.ring = ring

    async def status(self) -> dict[str, Any]:
        status = await self.ring.status()
        changes = [event for event in await self.ring.events(0) if event.kind in ("joined", "left", "moved")]
        return {
            "members": len(status.members),
            "ready": status.ready,
            "serving": status.serving,
            "problems": status.problems,
            "changes": len(changes),
        }

    async def majority_calls(self) -> dict[str, str]:
        store = await self.ring.store("values", codec=ponos.json)
        limiter = await self.ring.limiter("limits", 1000, 1, mode="exact")

        async def call(key: str) -> None:
            await store.set(key, 1)
            assert await store.incr(key, 1) == await store.get(key) == 2
            await limiter.take(key)

        return await failures(call)

    async def plain_writes(self) -> dict[str, str]:
        store = await self.ring.store("values", codec=ponos.json)
        return await failures(lambda key: store.set(key, 1))

    async def multistores(self) -> list[ponos.Multistore[Any]]:
        return [await self.ring.multistore("sets", codec=ponos.json, copies=copies) for copies in (1, 2, 3)]

    async def sloppy_writes(self) -> dict[str, str]:
        async def call(key: str) -> None:
            for store in await self.multistores():
                await store.add(key, self.ring.address, answers=1, stand_in=True)
                await store.incr(f"count of {key}", 1, answers=1, stand_in=True)

        return await failures(call)

    async def sloppy_totals(self) -> list[int]:
        """The different sizes of the sets, and sums of the counters."""
        totals: set[int] = set()
        for store in await self.multistores():
            for key in KEYS:
                totals |= {len(await store.get(key)), await store.count(f"count of {key}")}
        return sorted(totals)

    async def leave(self) -> str:
        try:
            await self.ring.leave()
        except ponos.PonosError as error:
            return str(error)
        return "left"


async def main() -> None:
    probe = Probe(await getattr(ponos, sys.argv[1])(sys.argv[2]))
    while line := await asyncio.to_thread(sys.stdin.readline):
        print(json.dumps(await getattr(probe, line.strip())()), flush=True)


asyncio.run(main())
