"""A trip is cancelled while it waits for its payment, and undoes its bookings: `python saga.py [URL]`."""

import asyncio
import sys
from contextlib import suppress

import ponos

app = ponos.App(sys.argv[1] if len(sys.argv) > 1 else "memory://", "trips")
known_keys: set[str] = set()


async def agency(request: str, idempotency_key: str) -> None:
    """Stands for another service. A crash can repeat a request, which it knows by its key."""
    if idempotency_key not in known_keys:
        known_keys.add(idempotency_key)
        print(request)


@app.workflow(retries=5)
async def trip(job: ponos.Job[object], parts: list[str]) -> None:
    async def send(request: str) -> None:
        await job.once(request, lambda: agency(request, job.token_of(request)))

    begun: list[str] = []
    try:
        for part in parts:
            begun.append(part)  # first, because a request that fails may have had its effect
            await send(f"book the {part}")
        await job.progress("waiting for the payment")
        await job.wait("payment")
    except Exception:  # a cancel, an expiry, or a step that has failed for good
        for part in reversed(begun):
            await send(f"release the {part}")
        raise


async def main() -> None:
    async with app.work():
        task = (await trip.enqueue(["flight", "hotel"])).task
        print(await task.next_progress(""))
        await task.cancel()
        with suppress(ponos.ConflictError):
            await task.result()  # waits for the compensation
        print("the trip is", (await task.info()).state)
    await app.close()


asyncio.run(main())
