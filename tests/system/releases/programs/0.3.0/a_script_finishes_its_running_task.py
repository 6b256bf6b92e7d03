"""A draining worker takes no new tasks, and finishes those that it runs."""

import asyncio
import sys

import ponos

effects = []


async def main():
    is_charging = asyncio.Event()

    async def order(job):
        async def charge():
            is_charging.set()
            while job.stop_reason != "draining":
                await asyncio.sleep(0.01)
            effects.append("charged")

        async def ship():
            effects.append("shipped")

        await job.once("charge", charge)
        await job.once("ship", ship)

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}):
            await pool.enqueue("order", "a pen")
            await is_charging.wait()
        assert effects == ["charged", "shipped"], effects

        is_charging.clear()
        first = await pool.work({"order": order})
        await pool.enqueue("order", "ink")
        await is_charging.wait()
        second = await pool.work({"order": order})
        await first.close()
        await second.close()
        assert effects == ["charged", "shipped"] * 2, effects


asyncio.run(main())
