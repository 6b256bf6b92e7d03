import asyncio

import ponos


async def main() -> None:
    async with ponos.open("memory://") as client:
        stock = await client.map("stock", codec=ponos.json)
        with stock.watch("pen*") as changes:
            await stock.set("pen", 10)
            await stock.incr("pen", -1, min=0)  # atomic, and never below zero
            print("pens in stock:", stock["pen"])  # the local copy: no round trip

            async for change in changes:  # the changes of all processes, in order
                if change.kind == "set":
                    print(change.key, "is now", change.value)
                    break


asyncio.run(main())
