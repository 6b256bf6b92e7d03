"""A shopping cart is a task with a mailbox, and answers with its total: `python cart.py [URL]`."""

import asyncio
import sys
from dataclasses import dataclass
from datetime import timedelta

import ponos

PRICES_CENTS = {"pen": 150, "ink": 400}
ABANDON_AFTER = timedelta(days=7)
ANSWER_WITHIN = timedelta(minutes=1)


@dataclass
class Change:
    counts: dict[str, int]
    checks_out: bool = False


async def cart(job: ponos.Job[str]) -> str:
    # Each run gets the same messages in the same order, so a variable can hold the state.
    counts: dict[str, int] = {}
    while change := await job.next_message("changes", timeout=ABANDON_AFTER, type=Change):
        counts |= change.counts
        total = sum(PRICES_CENTS[item] * count for item, count in counts.items())
        job.answer_to("changes", total)
        if change.checks_out:
            return f"{job.payload} pays {total}"
    return "abandoned"


async def main() -> None:
    async with ponos.open(sys.argv[1] if len(sys.argv) > 1 else "memory://") as client:
        pool = await client.pool("carts", codec=ponos.json)
        async with pool.work({"cart": cart}, defaults={"cart": {"workflow": True}}):
            # This starts a cart only if Ann has none.
            task = await pool.enqueue_and_notify("cart", "ann", "changes", Change({"pen": 2}), task_id="ann")
            print("with ink:", await task.ask("changes", Change({"ink": 1}), ANSWER_WITHIN, type=int))
            print("with one pen:", await task.ask("changes", Change({"pen": 1}), ANSWER_WITHIN, type=int))
            await task.notify("changes", Change({}, checks_out=True))
            print(await task.result())


asyncio.run(main())
