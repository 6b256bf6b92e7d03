"""Measures how long a chunk of output takes from a handler to a reader in another process. See README.md."""

import argparse
import asyncio
import json
import statistics
import subprocess
import sys
import time

import ponos
import servers

CHUNKS_PER_SECOND = 50

#: The chunks of the first seconds are left out, because not all tasks run by then.
WARM_UP_SECONDS = 2.0


async def write(job: ponos.Job[float]) -> None:
    """Each chunk is the time at which it was due, so a handler that falls behind counts as a delay too."""
    began = time.monotonic()
    for number in range(int(job.payload * CHUNKS_PER_SECOND)):
        due = began + number / CHUNKS_PER_SECOND
        await asyncio.sleep(due - time.monotonic())
        await job.output(f"{due:.4f}")


async def work(url: str, tasks: int) -> None:
    async with ponos.open(url) as client:
        pool = await client.pool("chat", codec=ponos.json)
        async with pool.work({"write": write}, concurrency=tasks) as worker:
            await worker.ended()


async def read(url: str, tasks: int, seconds: float) -> list[float]:
    """Returns the delay of each chunk, in seconds."""
    delays: list[float] = []

    async def follow(task: ponos.Task[float], counts_from: float) -> None:
        async for item in task.watch_output():
            if (due := float(item.text)) >= counts_from:
                delays.append(time.monotonic() - due)

    async with ponos.open(url) as client:
        pool = await client.pool("chat", codec=ponos.json)
        await (await pool.enqueue("write", 0.0)).result()  # the worker has started
        counts_from = time.monotonic() + WARM_UP_SECONDS
        started = [await pool.enqueue("write", WARM_UP_SECONDS + seconds) for _ in range(tasks)]
        await asyncio.gather(*(follow(task, counts_from) for task in started))
    return delays


def measure(url: str, tasks: int, seconds: float) -> None:
    with subprocess.Popen([sys.executable, __file__, "--tasks", str(tasks), "--worker", url]) as worker:
        try:
            delays = asyncio.run(read(url, tasks, seconds))
        finally:
            worker.kill()
    percentiles = statistics.quantiles(delays, n=100)
    figures = {"p50_us": percentiles[49] * 1e6, "p99_us": percentiles[98] * 1e6}
    print(json.dumps({"bench": "output", "params": {"tasks": tasks}, **figures}), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--engine", choices=["redis", "postgres"], default="redis")
    parser.add_argument("--tasks", type=int, default=200)
    parser.add_argument("--seconds", type=float, default=10.0)
    parser.add_argument("--worker", metavar="URL", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.worker:
        asyncio.run(work(options.worker, options.tasks))
        return
    with servers.redis() if options.engine == "redis" else servers.postgres() as url:
        measure(url, options.tasks, options.seconds)


if __name__ == "__main__":
    main()
