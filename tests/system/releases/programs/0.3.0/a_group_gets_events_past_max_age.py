"""Events that a group has not acknowledged stay, because `when_behind` is "keep" by default."""

import asyncio
import sys

import ponos


async def main():
    async with ponos.open(sys.argv[1]) as client:
        orders = await client.stream("orders", codec=ponos.json, max_age=0.1)
        await (await orders.sink("billing")).close()
        for number in range(3):
            await orders.publish("paid", number)
            await asyncio.sleep(0.2)
        got = []
        async with orders.sink("billing") as billing:
            async for event in billing:
                got.append(event.value if event.kind == "event" else event.kind)
                if event.kind != "event" or len(got) == 3:
                    break
    assert got == [0, 1, 2], got


asyncio.run(main())
