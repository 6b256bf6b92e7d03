"""Runs a recipe of docs/locks.md, and freezes just before its write: `lock_holder.py RECIPE URL`."""

import asyncio
import signal
import sys
from collections.abc import Awaitable
from typing import Any

import ponos
from ponos_testing.pages import block

LEASE_SECONDS = 2.0
PERMITS = 2


def recipe(function: str, **replacements: object) -> dict[str, Any]:
    """The names of the program that has this function. Its `main` does not run."""
    names: dict[str, Any] = {}
    program = block("docs/locks.md", "python", f"def {function}(")
    exec(program.removesuffix("asyncio.run(main())\n"), names)  # noqa: S102 (the page is what is tested)
    names.update(replacements)
    return names


async def freeze(result: object) -> object:
    signal.raise_signal(signal.SIGSTOP)
    return result


async def report(work: Awaitable[object]) -> None:
    try:
        await work
    except ponos.ConflictError, ponos.FencedError, asyncio.CancelledError:
        print("ended refused", flush=True)
        raise
    print("ended written", flush=True)


async def hold_lock(scope: ponos.Scope) -> None:
    deposit = recipe("deposit", compute=lambda _: freeze(-1))["deposit"]
    await asyncio.gather(report(deposit(scope, LEASE_SECONDS)), return_exceptions=True)


async def hold_leadership(scope: ponos.Scope) -> None:
    names = recipe("lead", plan=lambda: freeze("stale"))
    lead = names["lead"]

    async def reporting(job: ponos.Job[str]) -> None:
        await report(lead(job))

    names["lead"] = reporting
    await names["campaign"](await open_pool(scope))


async def hold_permits(scope: ponos.Scope) -> None:
    all_taken = asyncio.Barrier(PERMITS)

    async def render(_page: str) -> object:
        return await freeze("stale") if await all_taken.wait() == 0 else await asyncio.Future()

    async def reporting(job: ponos.Job[str]) -> None:
        await report(export(totals, job))

    export = recipe("export", render=render)["export"]
    totals = await scope.map("totals", codec=ponos.json)
    pool = await open_pool(scope)
    await pool.work({"export": reporting})


async def open_pool(scope: ponos.Scope) -> ponos.Pool[str]:
    return await scope.pool("jobs", codec=ponos.text, lease=LEASE_SECONDS)


async def main(name: str, url: str) -> None:
    hold = {"lock": hold_lock, "leader": hold_leadership, "semaphore": hold_permits}[name]
    async with ponos.open(url) as client:
        await hold(client.scope(name))
        await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
