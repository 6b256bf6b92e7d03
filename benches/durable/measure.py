"""What is measured of each system, and how it is printed. See README.md."""

import argparse
import asyncio
import json
import statistics
import time
from collections.abc import Awaitable, Callable

STEPS = 10
AT_ONCE = (64, 1)

#: How long a function has waited when it gets its signal, in seconds: it has stored its wait by then.
PAUSE = 0.05

#: Runs a function of ten steps, each of which adds one, and returns its result.
Function = Callable[[], Awaitable[int]]

#: Starts a function that waits for a signal, sends that, and returns the seconds until the function had it.
Signal = Callable[[], Awaitable[float]]


def parser() -> argparse.ArgumentParser:
    """The options that all programs have."""
    options = argparse.ArgumentParser()
    options.add_argument("--seconds", type=float, default=5.0, help="how long each measurement takes")
    return options


def _say(bench: str, params: dict[str, int], **figures: float) -> None:
    print(json.dumps({"bench": bench, "params": params, **figures}), flush=True)


async def functions(run: Function, seconds: float) -> None:
    """Prints how many functions end in a second, from the start by a client to the result there."""
    await run()  # connections and caches
    for at_once in AT_ONCE:
        start = time.perf_counter()
        counts = await asyncio.gather(*(_repeat(run, start + seconds) for _ in range(at_once)))
        _say("functions", {"at_once": at_once}, ops_per_s=sum(counts) / (time.perf_counter() - start))


async def _repeat(run: Function, end: float) -> int:
    count = 0
    while time.perf_counter() < end:
        if (result := await run()) != STEPS:
            raise RuntimeError(f"a function has returned {result}, not {STEPS}")
        count += 1
    return count


async def signals(bench: str, signal: Signal, seconds: float) -> None:
    """Prints the median time from a signal to its handler, one function at a time."""
    await signal()
    end = time.perf_counter() + seconds
    times = [await signal()]
    while time.perf_counter() < end:
        times.append(await signal())
    _say(bench, {}, p50_us=statistics.median(times) * 1e6)
