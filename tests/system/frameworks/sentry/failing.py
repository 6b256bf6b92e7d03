"""Handlers that each set their user, and fail when all have done so."""

import asyncio
import sys
import time
from typing import Any

import ponos
import sentry_sdk
from tracked import app, event_scope

WAY, *USERS = sys.argv[1:]
POLL_SECONDS = 0.01
app.processes = 2 if WAY.startswith("child") else 0
begun: set[str] = set()


def user_of(given: Any) -> str:
    return given.value if given.kind == "event" else given.payload


def begin(user: str) -> None:
    sentry_sdk.set_user({"id": user})
    begun.add(user)


def is_early() -> bool:
    return not app.processes and len(begun) < len(USERS)


def fail(user: str) -> None:
    raise ValueError(user)


@app.task
async def on_loop(given: Any) -> None:
    begin(user_of(given))
    while is_early():
        await asyncio.sleep(POLL_SECONDS)
    fail(user_of(given))


@app.task
def in_thread(given: Any) -> None:
    begin(user_of(given))
    while is_early():
        time.sleep(POLL_SECONDS)
    fail(user_of(given))


@app.task
async def suspends(job: Any) -> None:
    await job.sleep("nap", POLL_SECONDS)


async def stream_on_loop(event: Any) -> None:
    with event_scope():
        await on_loop(event)


def stream_in_thread(event: Any) -> None:
    with event_scope():
        in_thread(event)


async def fail_events() -> None:
    stream = await (await app.open()).client.stream("users", codec=ponos.json)
    async with stream.serve("group", globals()[WAY], concurrency=len(USERS), max_deliver=1) as serving:
        for user in USERS:
            await stream.publish("joined", user)
        while serving.counts().failed < len(USERS):
            await asyncio.sleep(POLL_SECONDS)


async def fail_tasks() -> None:
    pool = (await app.open()).pool
    async with app.work():
        await (await pool.enqueue("suspends", None)).result()
        for user in USERS:
            if WAY == "resident":
                await pool.dispatch("on_loop", user, user, retry_after=3600)
            else:
                await pool.enqueue(WAY.removeprefix("child_"), user, retries=0)
        while sum(kind.dead + kind.retrying for kind in (await pool.info()).kinds) < len(USERS):
            await asyncio.sleep(POLL_SECONDS)


if __name__ == "__main__":
    asyncio.run(fail_events() if WAY.startswith("stream") else fail_tasks())
