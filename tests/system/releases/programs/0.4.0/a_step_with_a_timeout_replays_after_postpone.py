"""Later runs get a caught error again, and `job.enqueue` returns the same task."""

import asyncio
import sys

import ponos

effects, runs = [], []


async def main():
    async def by_card():
        effects.append("card")
        raise ConnectionError("declined")

    async def by_invoice():
        effects.append("invoice")

    async def order(job):
        runs.append(await job.enqueue("mail", "ann"))
        try:
            await job.once("card", by_card, timeout=60)
        except ConnectionError:
            await job.once("invoice", by_invoice)
        if len(runs) < 3:
            job.postpone(0.01)

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}):
            await (await pool.enqueue("order", "a pen", retry_after=0.01)).result()
    assert effects == ["card", "invoice"], effects
    assert len(runs) == 3 and len(set(runs)) == 1, runs


asyncio.run(main())
