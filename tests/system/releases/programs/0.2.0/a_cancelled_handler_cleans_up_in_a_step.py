"""Each effect is in `once`, also that of a `finally`."""

import asyncio
import sys

import ponos


async def main():
    is_working, is_released = asyncio.Event(), asyncio.Event()

    async def work():
        is_working.set()
        await asyncio.Event().wait()

    async def release():
        is_released.set()

    async def export(job):
        try:
            await job.once("export", work)
        finally:
            await job.once("release the lock", release)

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("exports", codec=ponos.json)
        async with pool.work({"export": export}):
            task = await pool.enqueue("export", "orders")
            await is_working.wait()
            await task.cancel()
            await asyncio.wait_for(is_released.wait(), 30)


asyncio.run(main())
