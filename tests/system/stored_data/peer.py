"""One of two processes that share maps and a stream: `peer.py URL NAME`. Prints what it saw, as JSON."""

import asyncio
import json
import sys
from typing import Any

import ponos
from ponos_testing.waiting import until_async

COUNT = 200


async def write(name: str, totals: Any, names: Any, stream: Any) -> None:
    for number in range(COUNT):
        await totals.incr("writes")
        await totals.list_append("list", [f"{name} {number}"])
        await names.set(f"{name} {number}", name, ttl=3600.0)
        options = {
            "key": str(number),
            "dedup_id": f"{name} {number}",
            "delay": 0.2 if number % 10 == 0 else 0,
        }
        await stream.publish("t", f"{name} {number}", **options)
        await stream.publish("t", "a duplicate", **options)


async def main(url: str, name: str) -> dict[str, Any]:
    async with ponos.open(url) as client:
        shop = client.scope("shop")
        totals, names = await shop.map("totals", codec=ponos.json), await shop.map("names", codec=ponos.text)
        stream = await shop.stream("both", codec=ponos.text)
        consumed = 0

        async def consume(sink: Any) -> None:
            nonlocal consumed
            async for event in sink:
                await event.ack_with(ponos.Step().map(totals.txn().incr("consumed")))
                consumed += 1

        async with (
            stream.sink("g", order="key") as sink,
            stream.reader(from_="first") as reader,
            asyncio.TaskGroup() as tasks,
        ):
            consumer = tasks.create_task(consume(sink))
            await totals.incr("ready")
            await until_async(lambda: totals["ready"] == 2, poll_seconds=0.01)
            await write(name, totals, names, stream)
            read = [(await anext(reader)).value for _ in range(2 * COUNT)]
            await totals.incr("finished")
            await until_async(lambda: totals["finished"] == 2 and totals.get("consumed") == 2 * COUNT)
            consumer.cancel()
        shared = {
            "writes": totals["writes"],
            "list": totals.items_of("list"),
            "names": dict(names),
            "read": read,
        }
        return {"shared": shared, "consumed": consumed}


print(json.dumps(asyncio.run(main(*sys.argv[1:]))))
