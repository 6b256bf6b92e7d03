"""A draining worker begins no step, and the next worker goes on."""

import asyncio
import sys

import ponos


async def main():
    is_charging = asyncio.Event()

    def handlers_of(release):
        async def order(job):
            async def charge():
                is_charging.set()
                while job.stop_reason != "draining":
                    await asyncio.sleep(0.01)
                return release

            return [
                await job.once("charge", charge),
                await job.once("ship", lambda: asyncio.sleep(0, release)),
            ]

        return {"order": order}

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        old = await pool.work(handlers_of("old"))
        task = await pool.enqueue("order", "a pen")
        await is_charging.wait()
        async with pool.work(handlers_of("new")):
            await old.close()
            assert await task.result() == ["old", "new"]


asyncio.run(main())
