import asyncio

import ponos


async def send(job: ponos.Job[str]) -> str:
    if job.attempt == 1:
        raise ConnectionError("the mail server is busy")  # the task is retried
    return f"sent to {job.payload}, attempt {job.attempt}"


async def main() -> None:
    async with ponos.open("memory://") as client:
        pool = await client.pool("mails", codec=ponos.json)
        async with pool.work({"send": send}, concurrency=8):
            task = await pool.enqueue("send", "ann", retries=3, retry_after=0.1)
            print(await task.result())


asyncio.run(main())
