"""Code outside of `once` runs in every run."""

import asyncio
import sys

import ponos

added = []


async def main():
    async def poll(job):
        added.append(await job.enqueue("sync", job.payload))
        await job.once("greet", lambda: asyncio.sleep(0))
        if len(added) < 4:
            job.postpone(0.01)

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("accounts", codec=ponos.json)
        async with pool.work({"poll": poll}):
            await (await pool.enqueue("poll", "ann")).result()
    assert len(set(added)) == 4, added


asyncio.run(main())
