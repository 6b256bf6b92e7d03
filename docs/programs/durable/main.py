import asyncio
from datetime import timedelta

import ponos


async def order(job: ponos.Job[str]) -> str:
    async def charge() -> str:
        print("charged for", job.payload)
        return "receipt 1"

    receipt = await job.once("charge", charge)  # later runs get the stored result
    await job.sleep("cool-off", 0.1)  # it could be a month
    approver = await job.wait("approval", timeout=timedelta(days=3))
    if approver is None:
        return "nobody has approved"
    return f"shipped: {receipt}, approved by {approver}"


async def main() -> None:
    async with ponos.open("memory://") as client:
        pool = await client.pool("orders", codec=ponos.json)
        async with pool.work({"order": order}, defaults={"order": {"workflow": True}}):
            task = await pool.enqueue("order", "a pen", task_id="order-7")
            await pool.task(task.id).signal("approval", "ann")  # from any process
            print(await task.result())


asyncio.run(main())
