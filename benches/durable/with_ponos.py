"""Durable functions of Ponos. See README.md."""

import asyncio
import time
from functools import partial
from typing import Any

import measure
import ponos
import servers

#: Far enough away that the wait is for the signal, in seconds.
TIMEOUT = 3600


async def step(count: int) -> int:
    return count + 1


async def steps(job: ponos.Job[Any]) -> int:
    count = 0
    for number in range(measure.STEPS):
        count = await job.once(f"step {number}", partial(step, count))
    return count


async def main(url: str, seconds: float, is_declared: bool) -> None:
    runs = 0

    async def waits(job: ponos.Job[Any]) -> float:
        nonlocal runs
        runs += 1
        await job.wait("go", timeout=TIMEOUT)
        return time.perf_counter()

    async def run() -> int:
        task = await pool.enqueue("steps", None)
        return int(await task.result() or 0)

    async def signal(is_suspended: bool) -> float:
        runs_before = runs
        # A handler with a time limit does not linger.
        task = await pool.enqueue("waits", None, time_limit=TIMEOUT if is_suspended else None)
        await asyncio.sleep(measure.PAUSE)
        while is_suspended and (await task.info()).state != "waiting":
            await asyncio.sleep(measure.PAUSE)
        sent = time.perf_counter()
        await task.signal("go", True)
        arrived = float(await task.result() or 0)
        if runs - runs_before != 1 + is_suspended:
            raise RuntimeError(f"the handler has run {runs - runs_before} times")
        return arrived - sent

    async with ponos.open(url) as client:
        pool = await client.pool("durable", codec=ponos.json)
        defaults: dict[str, ponos.KindOptions] = {"steps": {"workflow": True}} if is_declared else {}
        handlers = {"steps": steps, "waits": waits}
        async with pool.work(handlers, concurrency=max(measure.AT_ONCE), defaults=defaults):
            await measure.functions(run, seconds)
            await measure.signals("signal_lingering", partial(signal, False), seconds)
            await measure.signals("signal_suspended", partial(signal, True), seconds)


parser = measure.parser()
parser.add_argument("--engine", choices=["redis", "postgres"], default="redis")
parser.add_argument("--declared", action="store_true", help="the function with steps is a declared workflow")
options = parser.parse_args()
with servers.redis() if options.engine == "redis" else servers.postgres() as address:
    asyncio.run(main(address, options.seconds, options.declared))
