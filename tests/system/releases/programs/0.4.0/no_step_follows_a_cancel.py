"""After a cancel, no further step begins."""

import asyncio
import contextlib
import sys

import ponos

effects = []


async def main():
    is_charging, has_ended = asyncio.Event(), asyncio.Event()

    async def charge():
        is_charging.set()
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
        effects.append("charged")

    async def ship():
        effects.append("shipped")

    async def order(job):
        try:
            await job.once("charge", charge)
            await job.once("ship", ship)
        finally:
            has_ended.set()

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}):
            task = await pool.enqueue("order", "a pen")
            await is_charging.wait()
            await task.cancel()
            await has_ended.wait()
    assert effects == ["charged"], effects


asyncio.run(main())
