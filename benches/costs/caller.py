"""The callers in Python: see README.md."""

import asyncio
import sys
import time
from collections.abc import Awaitable, Callable
from statistics import median

import ponos

VALUE = b"v" * 100
KEYS = [f"key-{number}" for number in range(1_000)]


async def opened(url: str, call: str) -> Callable[[str], Awaitable[object]]:
    if call == "ring":
        ring = await ponos.join_ring(url)
        store = await ring.store("bench")
        return lambda key: store.set(key, VALUE)
    client = await ponos.open(url)
    if call == "set":
        board = await client.map("bench")
        return lambda key: board.set(key, VALUE)
    if call in ("publish", "trim"):
        stream = await client.stream("bench", max_len=1_000 if call == "trim" else None)
        return lambda _: stream.publish("bench", VALUE)
    pool = await client.pool("bench")
    return lambda _: pool.enqueue("bench", VALUE)


async def main() -> None:
    call = await opened(sys.argv[1], sys.argv[2])
    callers = int(sys.argv[3])

    async def repeat(first: int, times: list[float]) -> None:
        for number in range(first, len(times), callers):
            start = time.perf_counter()
            await call(KEYS[number % len(KEYS)])
            times[number] = time.perf_counter() - start

    while line := await asyncio.to_thread(sys.stdin.readline):
        times = [0.0] * int(line)
        await asyncio.gather(*(repeat(first, times) for first in range(callers)))
        print(median(times) * 1e6, 0, flush=True)


asyncio.run(main())
