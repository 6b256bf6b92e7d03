"""Airports as residents of a worker pool. Each airport has one handler in the whole pool, wherever that runs: it is told its departures
day by day, and knows how many were late. Reports of each day are tasks, which fail at random and are tried again. Workers are killed
(kill -9) and replaced on the way; all totals are exact all the same. At the end it shows which worker owned each airport, and when.

    airports.py --url redis://localhost:6379 [--workers N] [--kills N] [--data DIR]
"""

import argparse
import asyncio
import csv
import logging
import os
import random
import sys
import time
from collections import Counter, defaultdict
from itertools import chain
from pathlib import Path
from typing import Any

import ponos

LATE = 15  # minutes from which a flight counts as late
AIRPORTS = 20  # the busiest ones
Delays = dict[str, dict[str, list[int]]]  # by airport and day


async def airport(job: ponos.Job[Any]) -> None:
    """Counts what it is told, and answers who asks. What it keeps is stored together with the messages that it comes from."""
    totals, before = job.kept or ({"flights": 0, "late": 0}, [])
    since = time.time()
    while await job.receive():
        owners = [*before, (os.getpid(), since, time.time())]
        if job.asks:
            job.answer([totals, owners])
            continue
        delays = job.message
        totals = {"flights": totals["flights"] + len(delays), "late": totals["late"] + late(delays)}
        job.keep([totals, owners])


async def report(job: ponos.Job[Any]) -> str:
    """How a day was. Printing it fails now and then; a retry does not count again."""
    delays = job.payload["delays"]

    async def count() -> int:
        await asyncio.sleep(0.01)
        return late(delays)

    counted = await job.once("count", count)
    if random.random() < 0.2:
        raise OSError("the printer is out of paper")
    return f"{job.payload['day']}: {counted} of {len(delays)} late"


async def work(url: str, name: str) -> None:
    logging.getLogger("ponos").setLevel(logging.CRITICAL)  # reports are to fail here
    async with ponos.open(url) as client:
        pool = await client.pool(name, codec=ponos.json, lease=1.0)
        async with pool.work({"airport": airport, "report": report}) as worker:
            await worker.ended()


def late(delays: list[int]) -> int:
    return sum(delay >= LATE for delay in delays)


def read(data: Path) -> Delays:
    """The delays of the busiest airports."""
    delays: Delays = defaultdict(lambda: defaultdict(list))
    with (data / "flights-2001q1.csv").open() as file:
        for row in csv.DictReader(file):
            delays[row["origin"]][row["scheduled_departure"][:10]].append(int(row["delay_min"]))
    busiest = Counter({code: sum(map(len, days.values())) for code, days in delays.items()})
    return {code: delays[code] for code, _ in busiest.most_common(AIRPORTS)}


async def start(url: str, name: str) -> asyncio.subprocess.Process:
    program = [sys.executable, __file__, "--url", url, "--work", name]
    return await asyncio.create_subprocess_exec(*program)


async def run(url: str, delays: Delays, workers: int, kills: int) -> bool:
    """Whether all totals are those of the file. Each run has a pool of its own."""
    name = f"airports {os.getpid()}"
    running = [await start(url, name) for _ in range(workers)]
    try:
        return await count(url, name, delays, running, kills)
    finally:
        for worker in running:
            if worker.returncode is None:
                worker.terminate()
        await asyncio.gather(*(worker.wait() for worker in running))


async def count(
    url: str, name: str, delays: Delays, running: list[asyncio.subprocess.Process], kills: int
) -> bool:
    async with ponos.open(url) as client:
        pool = await client.pool(name, codec=ponos.json, lease=1.0)
        began = time.time()
        for code in delays:
            await pool.dispatch("airport", code, None)
        reports = []
        days = sorted({day for of_one in delays.values() for day in of_one})
        kill_days = {len(days) * (kill + 1) // (kills + 1) for kill in range(kills)}
        for number, day in enumerate(days):
            if number in kill_days:
                # Let the airports catch up, so that a worker dies in the middle of its work.
                await asyncio.gather(*(pool.ask(code, None, within=30.0) for code in delays))
            today = {code: of_one[day] for code, of_one in delays.items() if day in of_one}
            await asyncio.gather(*(pool.notify(code, told) for code, told in today.items()))
            payload = {"day": day, "delays": list(chain.from_iterable(today.values()))}
            reports.append((payload, await pool.enqueue("report", payload, retries=20, retry_after=0.05)))
            if number in kill_days:
                killed = running.pop(0)
                killed.kill()
                print(
                    f"worker {killed.pid} is killed at {time.time() - began:.2f} s; another one comes",
                    flush=True,
                )
                running.append(await start(url, name))
        wrong = []
        for payload, task in reports:
            told = f"{payload['day']}: {late(payload['delays'])} of {len(payload['delays'])} late"
            wrong += [told] if await task.result() != told else []
        for code, of_one in delays.items():
            known = list(chain.from_iterable(of_one.values()))
            totals, owners = await pool.ask(code, None, within=30.0)
            wrong += [code] if totals != {"flights": len(known), "late": late(known)} else []
            print(f"{code}: {totals['late']} of {totals['flights']} late")
            for pid, since, until in owners:
                print(
                    f"  worker {pid} from {since - began:.2f} s to its last message at {until - began:.2f} s"
                )
        # It drains the workers that have joined. One that is still starting is terminated by `run`.
        await pool.shutdown()
    print(
        f"wrong: {wrong}"
        if wrong
        else f"exact: {len(delays)} airports, {len(days)} reports, {kills} workers killed"
    )
    return not wrong


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0] if __doc__ else None)
    parser.add_argument("--url", required=True, help="a SQLite file or a Redis server, for all workers")
    parser.add_argument("--work", help="be a worker of the pool of this name")
    parser.add_argument("--workers", type=int, default=3)
    parser.add_argument("--kills", type=int, default=3)
    parser.add_argument("--data", type=Path, default=Path(__file__).parent.parent / "data")
    args = parser.parse_args()
    if args.work:
        asyncio.run(work(args.url, args.work))
    elif not asyncio.run(run(args.url, read(args.data), args.workers, args.kills)):
        sys.exit(1)


main()
