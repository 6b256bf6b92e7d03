import asyncio

import ponos


async def main() -> None:
    async with ponos.open("memory://") as client:
        shop = client.scope("shop")
        orders = await shop.stream("orders", codec=ponos.text)
        sold = await shop.map("sold", codec=ponos.json)
        async with orders.sink("counting") as counting:
            await orders.publish("created", "pen")
            async for event in counting:
                if event.kind == "event":  # and not a gap
                    step = ponos.Step().map(sold.txn().incr(event.value))
                    await event.ack_with(step)  # acknowledged and counted, or neither
                    break
        print("sold:", sold["pen"])


asyncio.run(main())
