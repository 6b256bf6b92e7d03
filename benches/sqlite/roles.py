"""The other processes of with_ponos.py. They say through the map `control` that they are ready, and learn there when to stop."""

import asyncio
import itertools
import multiprocessing
import re
import time
from collections.abc import AsyncIterator, Callable, Coroutine
from concurrent.futures import ProcessPoolExecutor
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any, TypeVar

import measure
import ponos

T = TypeVar("T")
Role = Callable[..., Coroutine[Any, Any, T]]

CONCURRENCY = 64
POOL = "mails"


def _run(role: Role[T], url: str, *arguments: float) -> T:
    async def with_client() -> T:
        async with ponos.open(url) as client:
            return await role(client, *arguments)

    return asyncio.run(with_client())


async def in_process(role: Role[T], url: str, *arguments: float) -> T:
    """Runs a role in a new process, so that its memory and its processor time are its own."""
    executor = ProcessPoolExecutor(1, multiprocessing.get_context("spawn"))
    try:
        return await asyncio.wrap_future(executor.submit(_run, role, url, *arguments))
    finally:
        await asyncio.to_thread(executor.shutdown)


@asynccontextmanager
async def beside(
    client: ponos.Client, url: str, role: Role[T], count: int = 1
) -> AsyncIterator[list[asyncio.Task[T]]]:
    """Runs a role in `count` processes for as long as the block takes."""
    control = await client.map("control", codec=ponos.json)
    async with asyncio.TaskGroup() as group:
        processes = [group.create_task(in_process(role, url)) for _ in range(count)]
        try:
            while control.get("ready") != count:
                await asyncio.sleep(0.05)
            yield processes
        finally:
            await control.set("stop", True)


async def _until_stopped(client: ponos.Client) -> None:
    control = await client.map("control", codec=ponos.json)
    await control.incr("ready", 1)
    while "stop" not in control:
        await asyncio.sleep(0.1)


def _peak_megabytes() -> float:
    # `getrusage` would count what the parent had before `exec`.
    status = Path("/proc/self/status").read_text()
    kilobytes = re.findall(r"VmHWM:\s*(\d+)", status)[0]
    return int(kilobytes) * 1024 / 1e6


async def backlog_worker(client: ponos.Client, tasks: int) -> tuple[float, float]:
    """Runs this number of tasks. Returns their rate, and the peak of its memory."""
    pool = await client.pool(POOL, codec=ponos.json)
    runs = itertools.count(1)
    enough = asyncio.Event()

    async def send(job: ponos.Job[Any]) -> None:
        if job.payload["to"] and next(runs) == tasks:
            enough.set()

    start = time.perf_counter()
    async with pool.work({"send": send}, concurrency=CONCURRENCY):
        await enough.wait()
        return tasks / (time.perf_counter() - start), _peak_megabytes()


async def empty_worker(client: ponos.Client, seconds: float) -> int:
    """Runs empty tasks for this long, and returns their number."""
    pool = await client.pool(POOL, codec=ponos.json)
    runs = itertools.count()

    async def send(job: ponos.Job[Any]) -> None:
        if job.payload["to"]:
            next(runs)

    async with pool.work({"send": send}, concurrency=CONCURRENCY):
        await asyncio.sleep(seconds)
    return next(runs)


async def _delay(job: ponos.Job[Any]) -> float:
    # All processes of a machine have the same monotonic clock.
    return time.monotonic() - float(job.payload["sent"])


async def timing_worker(client: ponos.Client) -> None:
    """The result of each task is the time that it took to get here."""
    pool = await client.pool(POOL, codec=ponos.json)
    async with pool.work({"send": _delay}, concurrency=CONCURRENCY):
        await _until_stopped(client)


async def watcher(client: ponos.Client) -> list[float]:
    """Returns the time that each change took to get here."""
    mails = await client.map("mails", codec=ponos.json)
    delays: list[float] = []

    async def note() -> None:
        async for change in changes:
            if change.kind == "set":
                delays.append(time.monotonic() - change.value["sent"])

    with mails.watch() as changes:
        noting = asyncio.create_task(note())
        await _until_stopped(client)
        noting.cancel()
    return delays


async def busy_writer(client: ponos.Client) -> None:
    pool = await client.pool(POOL, codec=ponos.json)
    stopped = asyncio.create_task(_until_stopped(client))
    numbers = itertools.count()

    async def caller() -> None:
        while not stopped.done():
            await pool.enqueue("send", measure.mail(next(numbers)))

    await asyncio.gather(stopped, *(caller() for _ in range(CONCURRENCY)))


async def idle_worker(client: ponos.Client, seconds: float) -> float:
    """Returns the share of one core that all its threads use."""
    pool = await client.pool(POOL, codec=ponos.json)
    async with pool.work({"send": _delay}, concurrency=CONCURRENCY):
        await asyncio.sleep(1)  # its start is not idle time
        before = time.process_time()
        await asyncio.sleep(seconds)
        return (time.process_time() - before) / seconds
