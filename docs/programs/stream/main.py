import asyncio

import ponos


async def main() -> None:
    billed = asyncio.Event()

    async def bill(order: ponos.Delivery[str]) -> None:
        if order.count == 1:
            raise ConnectionError("the bank is busy")  # the event is delivered again
        print(f"billed {order.value}, delivery {order.count}")
        billed.set()

    async with ponos.open("memory://") as client:
        orders = await client.stream("orders", codec=ponos.text)
        async with orders.serve("billing", bill, max_deliver=5, dead_letter="failed"):
            await orders.publish("created.eu", "order-7")
            await billed.wait()


asyncio.run(main())
