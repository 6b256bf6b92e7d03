"""A worker for generated programs. At each line of its input it drains, and starts anew."""

import asyncio
import sys

import generated
import ponos
from run import PLAN, Run


async def program(job):
    run = Run(job)
    run.report("run")
    try:
        await getattr(generated, f"program_{job.payload['program']}")(job, run)
    except asyncio.CancelledError:
        run.report("stop")
        raise
    except Exception as error:
        run.fail(error)
        raise
    finally:
        run.has_ended = True
    return run.seen


async def child(job):
    name = job.payload["name"]
    return await job.once(name, Run(job).step(name, 0))


async def failing_child(job):
    job.give_up("it cannot be done")


async def endless_child(job):
    await job.wait("never")


async def mail(job):
    run = Run(job)
    run.report("mail", run.key(job.payload["name"]), job.id)


async def detached_child(job):
    await job.wait("parent has ended")
    await mail(job)


# Otherwise a cancelled handler may begin a step to clean up.
DEFAULTS = {
    "program": {"exact_replay": True},
    "child": {"exact_replay": True},
    "compensating program": {"compensates": True},
}
HANDLERS = {
    "program": program,
    "compensating program": program,
    "detached child": detached_child,
    "child": child,
    "failing child": failing_child,
    "endless child": endless_child,
    "mail": mail,
}


async def main():
    client = await ponos.open(PLAN["url"])
    pool = await client.pool(PLAN["pool"], codec=ponos.json, slots=PLAN["slots"], lease=PLAN["lease"])
    options = {"concurrency": PLAN["concurrency"], "grace": 600, "defaults": DEFAULTS}
    worker = await pool.work(HANDLERS, **options)
    while await asyncio.to_thread(sys.stdin.readline):
        successor = await pool.work(HANDLERS, **options)
        await worker.close()
        worker = successor


asyncio.run(main())
