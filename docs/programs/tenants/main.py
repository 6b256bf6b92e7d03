import asyncio

import ponos


async def invoice(job: ponos.Job[str]) -> str:
    return f"invoice {job.payload} of {job.tenant}"


async def main() -> None:
    async with ponos.open("memory://") as client:
        pool = await client.pool("billing", codec=ponos.text)
        await pool.limit_tenant("acme", running=2)  # at most two at once, over all workers
        await pool.limit_kind("invoice", rate=10)  # at most ten starts a second
        async with pool.work({"invoice": invoice}):
            task = await pool.enqueue("invoice", "7", tenant="acme", key="account-1", priority=5)
            print(await task.result())


asyncio.run(main())
