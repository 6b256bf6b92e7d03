"""A group acknowledges each event together with a write to a map."""

import asyncio
import sys

import ponos


async def main():
    async with ponos.open(sys.argv[1]) as client:
        shop = client.scope("shop")
        orders = await shop.stream("orders", codec=ponos.json)
        totals = await shop.map("totals", codec=ponos.json)
        async with orders.sink("billing") as billing:
            await orders.publish("created.eu", {"id": 7})
            async for event in billing:
                await event.ack_with(ponos.Step().map(totals.txn().incr("orders", 1)))
                break
        assert totals["orders"] == 1


asyncio.run(main())
