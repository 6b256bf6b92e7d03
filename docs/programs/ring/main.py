import asyncio

import ponos

URL = "ring://127.0.0.1:0/shop"  # a free port, and the name of the ring


async def main() -> None:
    async with ponos.join_ring(URL) as first, ponos.join_ring(URL, peers=[first.address]) as second:
        users = await first.store("users", codec=ponos.text)
        await users.set("ann", "admin")
        await first.leave()  # hands its keys over

        users = await second.store("users", codec=ponos.text)
        print(await users.get("ann"))


asyncio.run(main())
