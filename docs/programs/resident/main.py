import asyncio

import ponos


async def counter(job: ponos.Job[int]) -> None:
    total = job.kept or 0  # the state of an earlier run, on any worker
    while await job.receive():  # false when the resident is stopped, or moves
        total += job.message
        job.keep(total)
        if job.asks:
            job.answer(total)


async def main() -> None:
    async with ponos.open("memory://") as client:
        pool = await client.pool("counters", codec=ponos.json)
        async with pool.work({"counter": counter}):
            await pool.dispatch("counter", "apples", 0)
            await pool.notify("apples", 2)
            print(await pool.ask("apples", 3, within=20.0))
            await pool.stop("apples")


asyncio.run(main())
