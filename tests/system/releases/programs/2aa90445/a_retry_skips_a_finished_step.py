"""A retry gets the stored result of `once`, and runs the failed function again."""

import asyncio
import sys

import ponos

effects = []


async def main():
    async def charge():
        effects.append("charge")
        return "receipt"

    async def ship():
        effects.append("ship")
        if effects.count("ship") == 1:
            raise ConnectionError("the carrier is down")

    async def order(job):
        receipt = await job.once("charge", charge)
        await job.once("ship", ship)
        return receipt

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}):
            task = await pool.enqueue("order", "a pen", retry_after=0.01)
            assert await task.result() == "receipt"
    assert effects == ["charge", "ship", "ship"], effects


asyncio.run(main())
