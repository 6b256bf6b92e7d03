"""Ponos on a SQLite file. See README.md."""

import argparse
import asyncio
import itertools
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import quote

import measure
import ponos
import ponos.sync
import roles

#: The most tasks that one call may add.
BATCH = 1_000
BUSY_PROCESSES = 4

#: Between two writes of a light writer, in seconds: the other processes are asleep again by then.
PAUSE = 0.01


@contextmanager
def new_url(options: argparse.Namespace) -> Iterator[str]:
    with measure.new_file(options.folder) as path:
        yield f"sqlite:///{quote(str(path))}?sync={options.sync}"


def until(seconds: float) -> Iterator[int]:
    """Counts for so long."""
    end = time.perf_counter() + seconds
    return itertools.takewhile(lambda _: time.perf_counter() < end, itertools.count())


def stamped(number: int) -> dict[str, Any]:
    return {**measure.mail(number), "sent": time.monotonic()}


async def enqueue_rate(url: str, callers: int, seconds: float) -> float:
    async def caller() -> int:
        count = 0
        for number in numbers:
            await pool.enqueue("send", measure.mail(number))
            count += 1
        return count

    async with ponos.open(url) as client:
        pool = await client.pool(roles.POOL, codec=ponos.json)
        numbers = until(seconds)
        start = time.perf_counter()
        counts = await asyncio.gather(*(caller() for _ in range(callers)))
        return sum(counts) / (time.perf_counter() - start)


async def enqueue(options: argparse.Namespace) -> None:
    for callers in measure.CALLERS:
        with new_url(options) as url:
            rate = await enqueue_rate(url, callers, options.seconds)
        measure.say("enqueue", {"callers": callers}, ops_per_s=rate)


def blocking_rate(url: str, seconds: float) -> float:
    with ponos.sync.open(url) as client:
        pool = client.pool(roles.POOL, codec=ponos.json)
        count = 0
        for number in until(seconds):
            pool.enqueue("send", measure.mail(number))
            count += 1
        return count / seconds


async def lone(options: argparse.Namespace) -> None:
    with new_url(options) as url:
        rate = await asyncio.to_thread(blocking_rate, url, options.seconds)
    measure.say("lone_enqueue", {"workers": 0}, ops_per_s=rate)
    with new_url(options) as url:
        worker = asyncio.create_task(roles.in_process(roles.empty_worker, url, options.seconds + 2))
        await asyncio.sleep(1)
        rate = await asyncio.to_thread(blocking_rate, url, options.seconds)
        runs = await worker
    assert runs == round(rate * options.seconds), "the worker has not kept up"
    measure.say("lone_enqueue", {"workers": 1}, ops_per_s=rate)


async def fill(url: str, tasks: int) -> None:
    async with ponos.open(url) as client:
        pool = await client.pool(roles.POOL, codec=ponos.json)
        for first in range(0, tasks, BATCH):
            numbers = range(first, min(first + BATCH, tasks))
            await pool.enqueue_many("send", [measure.mail(number) for number in numbers])


async def run_backlog(options: argparse.Namespace, left: int) -> tuple[float, float]:
    """The rate and the memory of a worker that runs tasks until `left` are waiting."""
    with new_url(options) as url:
        await fill(url, options.tasks + left)
        return await roles.in_process(roles.backlog_worker, url, options.tasks)


async def process(options: argparse.Namespace) -> None:
    rate, _ = await run_backlog(options, 0)
    measure.say("process", {}, ops_per_s=rate)


async def backlog(options: argparse.Namespace) -> None:
    for waiting in options.waiting:
        rate, megabytes = await run_backlog(options, waiting)
        measure.say("backlog", {"waiting": waiting}, ops_per_s=rate)
        measure.say("worker_megabytes", {"waiting": waiting}, count=megabytes)


async def watcher(options: argparse.Namespace) -> None:
    with new_url(options) as url:
        async with ponos.open(url) as client, roles.beside(client, url, roles.watcher) as [watching]:
            mails = await client.map("mails", codec=ponos.json)
            for number in until(options.seconds):
                await mails.set("latest", stamped(number))
                await asyncio.sleep(PAUSE)
    measure.say("to_watcher", {}, **measure.percentiles(watching.result()))


async def handler(options: argparse.Namespace) -> None:
    delays: list[float] = []
    with new_url(options) as url:
        async with ponos.open(url) as client, roles.beside(client, url, roles.timing_worker):
            pool = await client.pool(roles.POOL, codec=ponos.json)
            for number in until(options.seconds):
                task = await pool.enqueue("send", stamped(number))
                delays.append(float(await task.result() or 0))
                await asyncio.sleep(PAUSE)
    measure.say("to_handler", {}, **measure.percentiles(delays))


async def light(options: argparse.Namespace) -> None:
    waits: list[float] = []
    with new_url(options) as url:
        async with ponos.open(url) as client, roles.beside(client, url, roles.busy_writer, BUSY_PROCESSES):
            pool = await client.pool("light", codec=ponos.json)
            for number in until(options.seconds):
                start = time.perf_counter()
                await pool.enqueue("send", measure.mail(number))
                waits.append(time.perf_counter() - start)
                await asyncio.sleep(PAUSE)
    measure.say("light_writer", {"busy": BUSY_PROCESSES}, **measure.percentiles(waits), ms=max(waits) * 1e3)


async def idle(options: argparse.Namespace) -> None:
    with new_url(options) as url:
        share = await roles.in_process(roles.idle_worker, url, options.seconds)
    measure.say("idle_percent", {}, count=share * 100)


PARTS = {part.__name__: part for part in (enqueue, lone, process, backlog, watcher, handler, light, idle)}


def main() -> None:
    parser = measure.parser(list(PARTS))
    parser.add_argument("--sync", choices=["full", "normal"], default="full", help="the parameter of the URL")
    parser.add_argument(
        "--waiting", type=int, nargs="+", default=[10_000, 1_000_000], help="the sizes of the part `backlog`"
    )
    options = parser.parse_args()
    for part in options.parts:
        asyncio.run(PARTS[part](options))


if __name__ == "__main__":
    main()
