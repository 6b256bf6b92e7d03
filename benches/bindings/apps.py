"""The limiter and pub/sub through Python, on three processes, with the load of the program in Rust."""

import asyncio
import json
import sys
import time
from asyncio.subprocess import PIPE

import ponos

URL = "ring://127.0.0.1:0"
PAYLOAD = b"v" * 100
CALLERS, KEYS, SECONDS = 64, 10_000, 2
SUBSCRIBERS, WINDOW, AHEAD = 4, 1_000, 4


def say(bench: str, params: dict[str, int], count: int, start: float) -> None:
    print(json.dumps({"bench": bench, "params": params, "ops_per_s": count / (time.perf_counter() - start)}))


async def receive(subscription: ponos.Subscription[bytes], count: int) -> None:
    for _ in range(count):
        assert (await anext(subscription)).kind != "gap"


async def subscriber(address: str) -> None:
    """A peer with two subscribers, until its input ends."""
    ring = await ponos.join_ring(URL, peers=[address])
    topics = await ring.pubsub("bench")

    async def acknowledge(subscription: ponos.Subscription[bytes]) -> None:
        while True:
            await receive(subscription, WINDOW)
            await topics.publish("acks", PAYLOAD)

    async with topics.subscribe("load") as one, topics.subscribe("load") as other:
        tasks = [asyncio.create_task(acknowledge(each)) for each in (one, other)]
        print(flush=True)
        await asyncio.to_thread(sys.stdin.read)
        for task in tasks:
            task.cancel()
        await ring.close()


async def checks(ring: ponos.Ring) -> None:
    limiter = await ring.limiter("bench", 86_400, 86_400)
    for first in range(0, KEYS, CALLERS):
        await asyncio.gather(*(limiter.take(str(key)) for key in range(first, first + CALLERS)))
    start, count = time.perf_counter(), 0

    async def caller() -> None:
        nonlocal count
        while time.perf_counter() - start < SECONDS:
            count += 1
            assert (await limiter.take(str(count * 31 % KEYS))).allowed

    await asyncio.gather(*(caller() for _ in range(CALLERS)))
    say("many_keys", {"callers": CALLERS}, count, start)


async def deliveries(ring: ponos.Ring) -> None:
    topics = await ring.pubsub("bench")
    async with topics.subscribe("acks") as acks:
        start, windows = time.perf_counter(), 0
        while time.perf_counter() - start < SECONDS:
            for _ in range(WINDOW):
                await topics.publish("load", PAYLOAD)
            windows += 1
            if windows > AHEAD:
                await receive(acks, SUBSCRIBERS)
        await receive(acks, SUBSCRIBERS * min(windows, AHEAD))
        say("deliveries", {}, windows * WINDOW * SUBSCRIBERS, start)


async def main() -> None:
    ring = await ponos.join_ring(URL)
    words = [sys.executable, __file__, "--peer", ring.address]
    others = [await asyncio.create_subprocess_exec(*words, stdin=PIPE, stdout=PIPE) for _ in range(2)]
    async with asyncio.timeout(60):
        for other in others:
            assert other.stdout and await other.stdout.readline()
        while not (await ring.status()).ready:
            await asyncio.sleep(0.1)
        await checks(ring)
        await deliveries(ring)
    for other in others:
        other.kill()
        await other.wait()
    await ring.close()


asyncio.run(subscriber(sys.argv[2]) if "--peer" in sys.argv else main())
