import asyncio

import ponos


async def main() -> None:
    async with ponos.join_ring("ring://127.0.0.1:0") as ring:
        logins = await ring.limiter("logins", 2, per=3600)  # two an hour, for each key
        for _ in range(3):
            decision = await logins.take("ann")
            print("allowed" if decision.allowed else "refused")


asyncio.run(main())
