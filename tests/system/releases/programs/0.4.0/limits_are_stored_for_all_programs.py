"""The limits of a stream apply to all programs."""

import asyncio
import sys

import ponos


async def main():
    async with ponos.open(sys.argv[1]) as owner, ponos.open(sys.argv[1]) as other:
        await (await owner.stream("orders", max_len=3)).publish("paid", b"")
        await owner.stream("visit", max_len=3, sliding_ttl=600)
        await owner.stream("clicks", max_len=6, parts=2)
        for name in ("orders", "visit", "clicks"):
            stream = await other.stream(name)
            for _ in range(10):
                await stream.publish("topic", b"", key="ann")
            assert (await stream.info()).len == 3, name

        await owner.stream("orders", max_len=5)
        orders = await other.stream("orders")
        for _ in range(10):
            await orders.publish("paid", b"")
        assert (await orders.info()).len == 5


asyncio.run(main())
