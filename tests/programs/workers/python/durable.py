"""The role `durable`, for the tables of tests/system/durable_functions. `test_steps.py` describes its tasks."""

import asyncio
from typing import Any

import ponos


class OwnError(Exception):
    pass


async def step(job: ponos.Job[Any]) -> list[object]:
    case = job.payload
    calls = 0

    async def function() -> object:
        nonlocal calls
        calls += 1
        if calls <= case["failures"]:
            raise ponos.FencedError(case["error"]) if case["is_fenced"] else OwnError(case["error"])
        return object() if case["result"] is None else case["result"]

    try:
        outcome = "value", await job.once(case["name"], function, retries=case["retries"])
    except OwnError as error:
        outcome = "own error", str(error)
    except (ponos.PonosError, TypeError, OverflowError) as error:
        outcome = getattr(error, "kind", "invalid"), str(error)
    return [str(calls), *outcome]


async def main(url: str) -> None:
    client = await ponos.open(url)
    pool = await client.pool("tables", codec=ponos.json)
    await pool.work({"step": step})
    print("ready", flush=True)
    await asyncio.Event().wait()
