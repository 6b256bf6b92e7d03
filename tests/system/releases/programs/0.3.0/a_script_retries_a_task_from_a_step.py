"""`ponos retry` with the id of a task asks nothing."""

import asyncio
import sys

import ponos

charges = []


async def main():
    async def charge():
        charges.append("card")
        if len(charges) == 1:
            raise ConnectionError("the bank is down")

    async def order(job):
        try:
            await job.once("charge", charge, retries=0)
        finally:
            await job.once("tell", lambda: asyncio.sleep(0))
        return "paid"

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}):
            task = await pool.enqueue("order", "a pen", retries=0)
            await asyncio.gather(task.result(), return_exceptions=True)
            words = ["retry", "orders", task.id, "--from", "charge", "--url", sys.argv[1]]
            script = await asyncio.create_subprocess_exec(
                sys.executable, "-m", "ponos", *words, stdin=asyncio.subprocess.DEVNULL
            )
            assert await script.wait() == 0
            assert await pool.task(task.id).result() == "paid"


asyncio.run(main())
