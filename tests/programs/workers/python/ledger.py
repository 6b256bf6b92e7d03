"""The role `ledger`: see ponos_testing/ledger.py."""

import asyncio
import itertools
import logging
import os
import sys
from collections.abc import Awaitable
from typing import Any

import ponos

LEASE = 1.0
PAUSE = 0.05


def say(*words: object) -> None:
    os.write(1, f"{' '.join(map(str, words))}\n".encode())


async def report(key: str, call: Awaitable[object]) -> None:
    try:
        await call
    except ponos.PonosError as error:
        say("unknown" if error.maybe_applied else "refused", key, error.kind)
    else:
        say("acknowledged", key)


async def main(url: str, name: str) -> None:
    logging.basicConfig()
    shop = (await ponos.open(url)).scope("shop")
    counts = await shop.map("counts")
    stream = await shop.stream("events")
    pool = await shop.pool("jobs", lease=LEASE)

    has_parts = name.endswith("parts")

    async def note(key: bytes) -> None:
        await counts.set(key.decode(), b"1")

    def count(key: bytes) -> ponos.Step:
        return ponos.Step().map(counts.txn().incr(key.decode()))

    async def on_event(event: Any) -> None:
        await (note(event.payload) if has_parts else event.ack_with(count(event.payload)))

    async def on_task(job: Any) -> None:
        await (note(job.payload) if has_parts else job.done_with(b"", count(job.payload)))

    calls = {
        "task": lambda key: pool.enqueue(
            "count", key.encode(), tenant=key if has_parts else "", retries=100, retry_after=PAUSE
        ),
        "event": lambda key: stream.publish("count", key.encode(), key=key),
        "write": counts.incr,
    }
    serving = stream.serve("group", on_event, from_="first", lease=LEASE, backoff=[PAUSE])
    async with serving, pool.work({"count": on_task}):
        ended = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))
        for number in itertools.takewhile(lambda _: not ended.done(), itertools.count()):
            for sort, call in calls.items():
                key = f"{sort}-{name}-{number}"
                await report(key, call(key))
            await asyncio.sleep(PAUSE)
        say("quiet")
        await asyncio.Event().wait()
