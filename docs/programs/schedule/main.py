import asyncio

import ponos


async def report(job: ponos.Job[str]) -> str:
    return f"report of {job.payload}"


async def main() -> None:
    async with ponos.open("memory://") as client:
        pool = await client.pool("reports", codec=ponos.text)
        # The name of the schedule, the kind of its tasks, and their payload.
        await pool.schedule("nightly", "report", "sales", cron="30 3 * * *", zone="Europe/Berlin")
        async with pool.work({"report": report}):
            task = await pool.trigger("nightly")  # one extra run, now
            print(await task.result())


asyncio.run(main())
