"""What the records of finished tasks cost plain tasks, on each engine. See README.md."""

import argparse
import asyncio
import itertools
import json
import statistics
import tempfile
import time

import ponos
import servers

PAYLOAD = b"t" * 100
TASKS_PER_CALL = 1_000
CALL_COUNT = 10

#: With the last limit, nearly each new record pushes out an old one.
RECORD_BYTES = {"none": 0, "growing": 64 << 20, "full": 256 << 10}


async def tasks_per_second(url: str, record_bytes: int) -> float:
    """Adds a backlog, and times one worker on it."""
    starts = itertools.count(1)
    all_started = asyncio.Event()

    async def work(_job: ponos.Job[bytes]) -> None:
        if next(starts) == TASKS_PER_CALL * CALL_COUNT:
            all_started.set()

    async with ponos.open(url) as client:
        pool = await client.pool(f"records-{time.time_ns()}")
        for _ in range(CALL_COUNT):
            await pool.enqueue_many("work", [PAYLOAD] * TASKS_PER_CALL)
        start = time.perf_counter()
        async with pool.work({"work": work}, keep_record_bytes=record_bytes):
            await all_started.wait()
            return TASKS_PER_CALL * CALL_COUNT / (time.perf_counter() - start)


def measure(url: str, round_count: int) -> None:
    rounds = [
        {name: asyncio.run(tasks_per_second(url, limit)) for name, limit in RECORD_BYTES.items()}
        for _ in range(round_count)
    ]
    for name in ("growing", "full"):
        ratios = sorted(round(rates[name] / rates["none"], 2) for rates in rounds)
        params = {"engine": url.partition(":")[0], "records": name}
        print(
            json.dumps({"params": params, "ratio": statistics.median(ratios), "rounds": ratios}), flush=True
        )


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--rounds", type=int, default=5)
    round_count = parser.parse_args().rounds
    with (
        tempfile.TemporaryDirectory() as folder,
        servers.redis() as redis,
        servers.postgres() as postgres,
    ):
        for url in ("memory://", f"sqlite://{folder}/ponos.db", redis, postgres):
            measure(url, round_count)


main()
