import asyncio
from datetime import timedelta

import ponos


async def trial(job: ponos.Job[str]) -> str:
    await job.sleep("trial", timedelta(days=30))
    return f"the trial of {job.payload} has ended"


async def main() -> None:
    async with ponos.open("memory://?clock=test") as client:
        pool = await client.pool("trials", codec=ponos.text)
        async with pool.work({"trial": trial}):
            task = await pool.enqueue("trial", "ann")
            await client.advance(timedelta(days=30, hours=1))  # returns at once
            print(await task.result())


asyncio.run(main())
