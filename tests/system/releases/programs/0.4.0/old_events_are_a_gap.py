"""With `when_behind="skip"`, events past `max_age` are not delivered, and are reported as a gap."""

import asyncio
import sys

import ponos


async def main():
    async with ponos.open(sys.argv[1]) as client:
        prices = await client.stream("prices", max_age=0.1, when_behind="skip")
        await (await prices.sink("ticker")).close()
        await prices.publish("btc", b"64000")
        await asyncio.sleep(0.3)
        async with prices.sink("ticker") as ticker:
            assert (await anext(aiter(ticker))).kind == "gap"


asyncio.run(main())
