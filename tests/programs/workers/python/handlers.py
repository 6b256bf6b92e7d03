"""The role `handlers`, on the event loop, in threads or in children: see tests/system/handlers/deployment.py."""

import asyncio
import logging
import multiprocessing
import os
import sys
import time
from collections.abc import Iterator
from typing import Any

import ponos

HOST = os.environ["HOST"]
LEASE = int(os.environ["LEASE"]) / 1e3
GRACE = int(os.environ["GRACE"]) / 1e3
IS_NARROW = bool(os.environ["NARROW"])
TICK = 0.02

app: ponos.App[bytes] = ponos.App(os.environ["URL"], "jobs", scope="shop", lease=LEASE, grace=GRACE)
maps: dict[str, ponos.Map[bytes]] = {}


@app.on_start
async def start() -> None:
    connection = await app.open()
    maps["totals"] = await connection.client.scope("shop").map("totals")
    if IS_NARROW and multiprocessing.parent_process() is not None:
        await asyncio.sleep(1.2)  # a child takes longer to start than a handler may run


def say(what: str, name: str, detail: object) -> None:
    os.write(1, f"{os.environ['SERVICE']} {what} {name} {detail}\n".encode())


def act(given: Any) -> Iterator[float]:
    """Yields the pauses, which each host makes in its own way."""
    verb, name, *rest = given.payload.decode().split(" ", 2)
    say("began", name, given.count if given.kind == "event" else given.attempt)
    if verb == "fail":
        raise ValueError(*rest) from OSError(*rest)
    if verb == "nap":
        yield 0.3
    elif verb == "block":
        while not os.path.exists("gate"):
            time.sleep(TICK)
        say("asked", name, given.stop_reason if ponos.cancellation() else "none")
    else:
        while not os.path.exists("gate"):
            say("holds", name, given.stop_reason or "none")
            yield TICK


def write(given: Any) -> Any:
    step = ponos.Step().map(maps["totals"].txn().incr("n"))
    return given.done_with(b"", step) if given.kind == "task" else given.ack_with(step)


async def on_loop(given: Any) -> None:
    for pause in act(given):
        await asyncio.sleep(pause)
    if given.payload.startswith(b"write"):
        if given.kind == "resident":
            await given.receive()
        await write(given)
    say("ended", given.payload.decode().split(" ")[1], "well")


def blocking(given: Any) -> None:
    for pause in act(given):
        time.sleep(pause)
        if ponos.cancellation() not in (None, "draining"):
            raise InterruptedError
    if given.payload.startswith(b"write"):
        if given.kind == "resident":
            given.receive()
        write(given)
    say("ended", given.payload.decode().split(" ")[1], "well")


handler = on_loop if HOST == "python" else blocking
app.handlers.update(task=handler, timed=handler, resident=handler, poller=handler)


async def main() -> None:
    logging.basicConfig()
    if HOST == "python-children":
        app.processes = 1 if IS_NARROW else int(os.environ["CHILDREN"])
        app.max_tasks = 2 if IS_NARROW else None
    connection = await app.open()
    stream = await connection.client.scope("shop").stream("events")
    concurrency = 1 if IS_NARROW and not app.processes else 64
    async with app.work(
        concurrency=concurrency, defaults={"timed": {"time_limit": 1}, "poller": {"cancel_on_stop": True}}
    ) as worker:
        serving = await stream.serve(
            "group", handler, from_="first", lease=LEASE, grace=GRACE, max_deliver=2, dead_letter="dead"
        )
        await asyncio.to_thread(sys.stdin.read)
        await asyncio.gather(serving.close(), worker.close())
    await app.close()
