"""The app of `test_metered.py`. Child processes import it, so its handlers and the test meet through files."""

import asyncio
import contextvars
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Any

import ponos
import ponos.sync

app = ponos.App("memory://", "p")


@dataclass
class Box:
    day: date


async def until_awaited(file: Path) -> None:
    while not file.exists():
        await asyncio.sleep(0.005)


def until_blocking(file: Path) -> None:
    end = time.monotonic() + 30
    while not file.exists():
        assert time.monotonic() < end
        time.sleep(0.005)


@app.task(retries=1, retry_after=0.001)
async def writes_awaited(job: ponos.Job[Any], folder: str) -> None:
    begun, seen, retried = (Path(folder, name) for name in ("begun", "seen", "retried"))

    async def steady() -> None:
        await job.output("one")
        begun.touch()
        await until_awaited(retried)
        await job.output("two")

    async def shaky() -> None:
        if not seen.exists():
            await job.output("lost")
            await until_awaited(seen)
            raise OSError("the line is down")
        await job.output("kept")
        retried.touch()

    other = asyncio.ensure_future(job.once("steady", steady))
    await until_awaited(begun)
    await job.output("outside")
    await job.once("shaky", shaky, retries=1)
    await other


@app.task(retries=1, retry_after=0.001)
def writes_blocking(job: ponos.sync.Job[Any], folder: str) -> None:
    begun, seen, retried = (Path(folder, name) for name in ("begun", "seen", "retried"))

    def steady() -> None:
        job.output("one")
        begun.touch()
        until_blocking(retried)
        job.output("two")

    def shaky() -> None:
        if not seen.exists():
            job.output("lost")
            until_blocking(seen)
            raise OSError("the line is down")
        job.output("kept")
        retried.touch()

    with ThreadPoolExecutor() as threads:
        other = threads.submit(contextvars.copy_context().run, job.once, "steady", steady)
        until_blocking(begun)
        job.output("outside")
        job.once("shaky", shaky, retries=1, timeout=60)  # which runs it on a further thread
        other.result()


@app.task
async def drain(job: ponos.Job[Any], units: int) -> None:
    await job.settle(await job.spend("tokens", 1), units)


#: Where a handler meets its obstacle.
PLACES = ["handler", "except", "step", "retried step", "except in step"]


@app.task(retries=0)
async def meets_awaited(job: ponos.Job[Any], cause: str, place: str, over: str) -> str:
    async def meet() -> str:
        if cause == "budget":
            await job.spend("tokens", 5)
        elif not Path(over).exists():
            await job.hold_kind(3600)
        return "passed"

    async def guarded() -> str:
        with suppress(Exception):
            return await meet()
        raise OSError("no answer")

    run = guarded if "except" in place else meet
    return await (
        job.once("ask", run, retries=2 if "retried" in place else None) if "step" in place else run()
    )


@app.task(retries=0)
def meets_blocking(job: ponos.sync.Job[Any], cause: str, place: str, over: str) -> str:
    def meet() -> str:
        if cause == "budget":
            job.spend("tokens", 5)
        elif not Path(over).exists():
            job.hold_kind(3600)
        return "passed"

    def guarded() -> str:
        with suppress(Exception):
            return meet()
        raise OSError("no answer")

    run = guarded if "except" in place else meet
    return job.once("ask", run, retries=2 if "retried" in place else None) if "step" in place else run()


@app.task(retries=0)
async def shows(job: ponos.Job[Box], day: date) -> None:
    await job.publish("box", Box(day))


@app.workflow(retries=0)
async def nests_awaited(job: ponos.Job[Any], inner: str) -> None:
    await job.once("poll", lambda: job.sleep(inner, 0))


@app.workflow(retries=0)
def nests_blocking(job: ponos.sync.Job[Any], inner: str) -> None:
    job.once("poll", lambda: job.once(inner, lambda: None))
