"""Each new checkpoint gives a task that waits all its retries again."""

import asyncio
import sys

import ponos


async def main():
    async def copy(job):
        await job.sleep("until night", 0)
        page = job.recall("next page") if job.remembers("next page") else 0
        if page == 5:
            return "copied"
        await job.remember("next page", page + 1)
        raise ConnectionError("the source is down")

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("imports", codec=ponos.json)
        async with pool.work({"copy": copy}):
            task = await pool.enqueue("copy", None, retries=1, retry_after=0.01)
            assert await task.result() == "copied"


asyncio.run(main())
