import asyncio

import ponos


async def main() -> None:
    async with ponos.join_ring("ring://127.0.0.1:0") as ring:
        events = await ring.pubsub("events", codec=ponos.text)
        async with events.subscribe("orders.*.created") as orders:
            await events.publish("orders.eu.created", "order-7")
            async for event in orders:
                if event.kind == "gap":
                    print("messages may be missing: load the current state again")
                else:
                    print(event.topic, event.payload)
                    break


asyncio.run(main())
