"""An order as a durable function: it charges, waits up to three days for an approval, and then ships or refunds.

order.py            runs two orders, without a server
order.py run URL    runs them on that engine
order.py work URL   is only a worker, until SIGTERM
"""

import asyncio
import signal
import sys
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from typing import Any

import ponos


@dataclass
class Payment:
    receipt: str
    cents: int


@dataclass
class Approval:
    approved: bool
    boxes: int = 0


async def order(stock: ponos.Map[Any], job: ponos.Job[Any]) -> dict[str, Any]:
    """After each wait it runs again from its top, and what is stored returns at once."""
    item, cents = job.payload["item"], job.payload["cents"]

    async def charge() -> Payment:
        print("charged", cents, flush=True)
        return Payment(job.token_of("charge"), cents)  # a payment service takes this as its idempotency key

    async def refund() -> None:
        print("refunded", payment.cents, flush=True)

    payment = await job.once("charge", charge)
    await job.once_with("reserve", ponos.Step().map(stock.txn().incr(item, -1)))
    approval = await job.wait("approval", type=Approval, timeout=timedelta(days=3))
    if approval is None or not approval.approved:
        await job.once_with("release", ponos.Step().map(stock.txn().incr(item, 1)))
        await job.once("refund", refund)
        return {"status": "refunded", "labels": []}
    boxes = range(1, approval.boxes + 1)
    labels = await asyncio.gather(*(job.call(f"label-{box}", "label", {"box": box}) for box in boxes))
    return {"status": "shipped", "labels": labels}


async def label(job: ponos.Job[Any]) -> str:
    return f"label {job.payload['box']}"


async def place(orders: ponos.Pool[Any], approval: Approval) -> None:
    task = await orders.enqueue("order", {"item": "pen", "cents": 500})
    await task.signal("approval", approval)  # any process can send it, also days later
    match await task.result():
        case {"status": "shipped", "labels": labels}:
            print("shipped:", ", ".join(labels))
        case {"status": status}:
            print(status)


async def until_terminated() -> None:
    terminated = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, terminated.set)
    print("ready", flush=True)
    await terminated.wait()


async def main(url: str, only_works: bool = False) -> None:
    async with ponos.open(url) as client:
        shop = client.scope("shop")
        orders = await shop.pool("orders", codec=ponos.json)
        stock = await shop.map("stock", codec=ponos.json)
        handlers: dict[str, Any] = {"order": partial(order, stock), "label": label}
        async with orders.work(handlers, defaults={"order": {"workflow": True}}):
            if only_works:
                await until_terminated()
            else:
                await place(orders, Approval(approved=True, boxes=2))
                await place(orders, Approval(approved=False))


match sys.argv[1:]:
    case []:
        asyncio.run(main("memory://"))
    case ["run", url]:
        asyncio.run(main(url))
    case ["work", url]:
        asyncio.run(main(url, only_works=True))
    case _:
        sys.exit(__doc__)
