"""A publish removes old events, by the options of the program that publishes."""

import asyncio
import sys

import ponos


async def main():
    async with ponos.open(sys.argv[1]) as publisher, ponos.open(sys.argv[1]) as viewer:
        early = await viewer.stream("audit", codec=ponos.json, max_len=2, when_behind="skip")
        await (await early.sink("viewer")).close()
        audit = await publisher.stream("audit", codec=ponos.json)
        for number in range(50):
            await audit.publish("record", number)
        await asyncio.sleep(0.05)
        async with ponos.open(sys.argv[1]) as late:
            await late.stream("audit", codec=ponos.json, max_len=10, max_bytes=100, max_age=0.01)
        await audit.publish("record", 50)
        assert (await audit.info()).len == 51


asyncio.run(main())
