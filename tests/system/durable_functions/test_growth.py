"""Ten times the messages or timeouts of a mailbox cost at most 15 times the processor time."""

import asyncio
import time

import ponos
import pytest

FEW, MANY = 300, 3_000
MAX_FACTOR = 15
#: Other programs only add to a time, so the least of several counts.
TRIES = 3


async def one_round(job):
    for _ in range(job.payload):
        await job.next_message("add")
    await job.wait("go")


async def rounds_of_ten(job):
    for _ in range(10):
        await job.next_message("add")
    if job.payload > 10:
        job.again(job.payload - 10)
    else:
        await job.wait("go")


async def timeouts(job):
    for _ in range(job.payload):
        await job.next_message("silent", timeout=0)
    await job.wait("go")


async def processor_seconds(handler, count, is_workflow, name):
    """For sending, for the first run, and for a replay on another worker."""
    async with ponos.open(f"memory://{name}") as client:
        pool = await client.pool("p", codec=ponos.json)
        defaults = {"kind": {"workflow": is_workflow}}
        began = time.process_time()
        task = await pool.enqueue("kind", count)
        for number in range(0 if handler is timeouts else count):
            await task.notify("add", number)
        async with pool.work({"kind": handler}, defaults=defaults):
            while (await task.info()).state != "waiting":
                await asyncio.sleep(0.2)
        await task.signal("go", 1)
        async with pool.work({"kind": handler}, defaults=defaults):
            await task.result()
        return time.process_time() - began


@pytest.mark.parametrize("is_workflow", [True, False])
@pytest.mark.parametrize("handler", [one_round, rounds_of_ten, timeouts])
def test_the_cost_of_a_mailbox_grows_in_proportion(handler, is_workflow, request):
    def cost(count):
        names = (f"{handler.__name__}-{is_workflow}-{count}-{number}" for number in range(TRIES))
        return min(asyncio.run(processor_seconds(handler, count, is_workflow, name)) for name in names)

    few, many = cost(FEW), cost(MANY)
    print(f"{request.node.name}: {few:.2f} s and {many:.2f} s, a factor of {many / few:.1f}")
    assert many <= MAX_FACTOR * few
