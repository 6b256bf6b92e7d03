"""A worker for declared programs. A line of its input lets standing runs go on, or else drains it."""

import asyncio
import sys

import ponos
from run import Run
from world import PLAN, World


async def program(job):
    run = Run(job)
    run.report("run")
    try:
        await run.block(PLAN["programs"][run.case])
    finally:
        run.has_ended = True
    return run.seen


async def child(job):
    async def function():
        return await World(job).act(job.payload["effect"], "act")

    return await job.once("act", function)


async def failing_child(job):
    job.give_up("it cannot be done")


async def endless_child(job):
    await job.wait("never")


HANDLERS = {
    "program": program,
    "child": child,
    "mail": child,
    "failing child": failing_child,
    "endless child": endless_child,
}


async def main():
    client = await ponos.open(PLAN["url"])
    pool = await client.pool(PLAN["pool"], codec=ponos.json, slots=PLAN["slots"], lease=PLAN["lease"])
    defaults = {kind: {"workflow": True} for kind in ("program", "child") if PLAN["declared"]}
    options = {"concurrency": PLAN["concurrency"], "grace": 600, "defaults": defaults}
    worker = await pool.work(HANDLERS, **options)
    while line := await asyncio.to_thread(sys.stdin.readline):
        if line == "release\n":
            World.releases += 1
            continue
        successor = await pool.work(HANDLERS, **options)
        await worker.close()
        worker = successor
    await worker.close()


asyncio.run(main())
