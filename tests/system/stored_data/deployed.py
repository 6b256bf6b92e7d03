"""A worker or a producer of any release, for rolling_deploy.py: python deployed.py URL ROLE NAME. It ends with its input."""

import asyncio
import itertools
import json
import sys

import ponos

KINDS = [f"kind{number}" for number in range(40)]

#: The least number of rounds of a producer. The test of a deploy needs over 1,000 tasks, also on a slow machine.
MIN_ROUNDS = 25


async def work(shop, pool, stop):
    runs = await shop.map("runs", codec=ponos.json)

    async def handle(job):
        await asyncio.sleep(0.02)
        if job.payload == "fails once" and job.attempt == 1:
            raise OSError("once")
        if job.payload == "follows":
            assert set(await job.results()) == {"done"}
        await runs.incr(job.id)
        return "done"

    async def resident(job):
        count = job.kept or 0
        while await job.receive():
            if job.asks:
                job.answer(count)
            else:
                count += 1
                job.keep(count)

    async with pool.work({**dict.fromkeys(KINDS, handle), "resident": resident}, concurrency=4):
        print("ready", flush=True)
        await stop


async def add_every_sort(pool, name, number):
    """Returns the ids of the tasks that have to run."""
    kind = KINDS[number % len(KINDS)]
    shared = {"tenant": f"tenant{number % 7}", "priority": number % 3}
    own = f"{name}-{number}"
    sorts = [{}, {"key": "a"}, {"key": own, "any_worker": True}, {"delay": 1.0}, {"task_id": own}]
    sorts += [{"unique": own}, {"unique": f"debounced {own}", "debounce": 0.2}]
    ids = [(await pool.enqueue(kind, "", **shared, **options)).id for options in sorts]
    ids.append((await pool.enqueue(kind, "fails once", retry_after=0.1, **shared)).id)
    ids.append((await pool.enqueue(kind, "follows", after=ids[:2], **shared)).id)
    batch = await pool.enqueue_batch(kind, ["", ""], KINDS[0], "follows", **shared)
    await (await pool.enqueue("nobody runs it", "", **shared)).cancel()
    await pool.notify("counter", None)
    return [*ids, *batch.tasks, batch.last]


async def produce(pool, name, stop):
    print("ready", flush=True)
    ids = []
    for number in itertools.count():
        if stop.done() and number >= MIN_ROUNDS:
            print(json.dumps({"ids": ids, "messages": number}))
            return
        ids += await add_every_sort(pool, name, number)
        await asyncio.sleep(0.04)


async def main(url, role, name):
    stop = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))
    async with ponos.open(url) as client:
        shop = client.scope("shop")
        pool = await shop.pool("p", codec=ponos.json)
        await (work(shop, pool, stop) if role == "work" else produce(pool, name, stop))


asyncio.run(main(*sys.argv[1:]))
