"""How many tasks of a worker pool the Python package asks for and runs in a second."""

import asyncio
import itertools
import json
import subprocess
import sys
import time
from typing import Any

import ponos
import ponos.sync

PAYLOAD = b"t" * 100
CALLERS = 64
BACKLOG = CALLERS * 600
LIVE_TASKS = 10_000


def say(bench: str, params: dict[str, object], seconds: float, tasks: int = BACKLOG) -> None:
    print(json.dumps({"bench": bench, "params": params, "ops_per_s": tasks / seconds}), flush=True)


async def main(url: str) -> None:
    async with ponos.open(url) as client:
        pool = await client.pool("python", slots=128)

        async def caller() -> None:
            for _ in range(BACKLOG // CALLERS):
                await pool.enqueue("work", PAYLOAD)

        start = time.perf_counter()
        await asyncio.gather(*(caller() for _ in range(CALLERS)))
        say("enqueue", {"callers": CALLERS}, time.perf_counter() - start)
        done, all_done = 0, asyncio.Event()

        async def work(job: ponos.Job[bytes]) -> None:
            nonlocal done
            done += 1
            if done == BACKLOG:
                all_done.set()

        start = time.perf_counter()
        async with pool.work({"work": work}, concurrency=CALLERS, keep_done=10):
            await all_done.wait()
            say("process", {"concurrency": CALLERS}, time.perf_counter() - start)


def app_with_few_slots(url: str, name: str) -> ponos.App[Any]:
    """With `keep_done=10`, its pool keeps 1,280 finished tasks."""
    with ponos.sync.open(url) as client:
        client.pool(name, codec=ponos.json, slots=128)
    return ponos.App(url, name)


async def typed_function(url: str) -> None:
    """Runs a `def` function of an App, in threads, as Dramatiq and Celery run theirs."""
    app = await asyncio.to_thread(app_with_few_slots, url, "functions")
    loop = asyncio.get_running_loop()
    starts = itertools.count(1)
    all_done = asyncio.Event()

    @app.task
    def work(_text: str) -> None:
        if next(starts) == BACKLOG:
            loop.call_soon_threadsafe(all_done.set)

    for _ in range(BACKLOG // CALLERS):
        await asyncio.gather(*(work.enqueue(PAYLOAD.decode()) for _ in range(CALLERS)))
    start = time.perf_counter()
    async with app.work(keep_done=10):
        await all_done.wait()
        say("process_def", {}, time.perf_counter() - start)
    await app.close()


def live_function(url: str, role: str) -> None:
    """Runs such a function while a producer in another process adds one task after the other."""
    app = app_with_few_slots(url, "live")
    starts: list[float] = []

    @app.task("work")
    def work(_text: str) -> None:
        starts.append(time.perf_counter())

    async def run_all() -> None:
        async with app.work(keep_done=10):
            with subprocess.Popen([sys.executable, __file__, url, "produce"]):
                while len(starts) < LIVE_TASKS:
                    await asyncio.sleep(0.05)
        await app.close()

    if role == "produce":
        for _ in range(LIVE_TASKS):
            work.enqueue(PAYLOAD.decode())
    else:
        asyncio.run(run_all())
        say("process_live", {}, starts[-1] - starts[0], LIVE_TASKS)


if sys.argv[2:] == ["produce"]:
    live_function(sys.argv[1], "produce")
    sys.exit()
asyncio.run(main(sys.argv[1]))
asyncio.run(typed_function(sys.argv[1]))
live_function(sys.argv[1], "work")
