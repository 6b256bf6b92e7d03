"""Workflows of DBOS on Postgres. See README.md."""

import asyncio
import time

import measure
import servers
from dbos import DBOS

#: Far enough away that the wait is for the signal, in seconds.
TIMEOUT = 3600


@DBOS.step()
async def step(count: int) -> int:
    return count + 1


@DBOS.workflow()
async def steps() -> int:
    count = 0
    for _ in range(measure.STEPS):
        count = await step(count)
    return count


@DBOS.workflow()
async def waits() -> float:
    await DBOS.recv_async("go", timeout_seconds=TIMEOUT)
    return time.perf_counter()


async def signal() -> float:
    handle = await DBOS.start_workflow_async(waits)
    await asyncio.sleep(measure.PAUSE)
    sent = time.perf_counter()
    await DBOS.send_async(handle.workflow_id, True, "go")
    return await handle.get_result() - sent


async def main(seconds: float) -> None:
    # A workflow that is called runs in its caller, which is faster than through a queue.
    await measure.functions(steps, seconds)
    await measure.signals("signal_lingering", signal, seconds)


options = measure.parser().parse_args()
with servers.postgres() as url:
    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "WARNING"})
    DBOS.launch()
    try:
        asyncio.run(main(options.seconds))
    finally:
        DBOS.destroy()
