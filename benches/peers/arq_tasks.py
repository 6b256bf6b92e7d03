"""Measures the task queue of arq, beside Ponos in the same run: python arq_tasks.py PORT. See README.md."""

import asyncio
import contextlib
import json
import sys
import time

import arq
from arq.connections import RedisSettings

CALLERS = 64
BACKLOG = CALLERS * 50
PAYLOAD = b"t" * 100
SERVER = RedisSettings("127.0.0.1", int(sys.argv[1]))


def say(bench, params, **figures):
    print(json.dumps({"bench": bench, "params": params, **figures}), flush=True)


async def usage(queue):
    """The server's commands, processor seconds and bytes."""
    info = await queue.info()
    return info["total_commands_processed"], info["used_cpu_user"] + info["used_cpu_sys"], info["used_memory"]


@contextlib.asynccontextmanager
async def worker():
    """Runs a worker, and gives the times at which its tasks start."""
    starts = asyncio.Queue()

    async def work(_context, _payload):
        starts.put_nowait(time.perf_counter())

    functions = [arq.func(work, name="work")]
    running = arq.Worker(functions, redis_settings=SERVER, max_jobs=CALLERS, handle_signals=False)
    task = asyncio.create_task(running.async_run())
    yield starts
    await asyncio.gather(*running.tasks.values())
    task.cancel()


async def backlog(queue):
    async def caller():
        for _ in range(BACKLOG // CALLERS):
            await queue.enqueue_job("work", PAYLOAD)

    await asyncio.gather(*(queue.ping() for _ in range(CALLERS)))  # connections are no part of a task
    (commands, cpu, memory), start = await usage(queue), time.perf_counter()
    await asyncio.gather(*(caller() for _ in range(CALLERS)))
    say("enqueue", {"callers": CALLERS}, ops_per_s=BACKLOG / (time.perf_counter() - start))
    say("bytes_waiting", {}, count=((await usage(queue))[2] - memory) / BACKLOG)
    async with worker() as starts:
        times = [await starts.get() for _ in range(BACKLOG)]
    say("process", {"concurrency": CALLERS}, ops_per_s=BACKLOG / (times[-1] - times[0]))
    after = await usage(queue)
    say("commands", {}, count=(after[0] - commands) / BACKLOG)
    say("server_cpu", {}, ns_per_op=(after[1] - cpu) * 1e9 / BACKLOG)


async def pick_up(queue):
    asked = []
    async with worker() as starts:
        for _ in range(100):
            await asyncio.sleep(0.023)
            asked.append(time.perf_counter())
            await queue.enqueue_job("work", PAYLOAD)
        taken = sorted([await starts.get() - at for at in asked])
    say("pick_up", {}, p50_us=taken[50] * 1e6, p99_us=taken[99] * 1e6)


async def main():
    queue = await arq.create_pool(SERVER)
    await backlog(queue)
    await pick_up(queue)


asyncio.run(main())
