"""The recipes of docs/locks.md: a holder is stopped past its lease, another takes over, and the first continues."""

import asyncio
import signal
import sys
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from pathlib import Path

import lock_holder
import ponos
import pytest
from lock_holder import PERMITS, open_pool, recipe
from ponos_testing.paths import ROOT
from ponos_testing.postgres import Postgres
from ponos_testing.processes import Process, starter
from ponos_testing.redis import running_redis
from ponos_testing.waiting import HANG_SECONDS, until_async

pytestmark = pytest.mark.tier("ci")

#: Starts the holder, and returns when it has frozen.
StartHolder = Callable[[], Process]


@pytest.fixture(scope="module", params=["redis", "postgres"])
def url(request: pytest.FixtureRequest) -> Iterator[str]:
    with running_redis() if request.param == "redis" else Postgres() as server:
        yield f"{server.url}?timeout=60s&connect_timeout=60s"


async def resume(holder: Process) -> set[str]:
    """How its work has ended."""
    holder.child.send_signal(signal.SIGCONT)
    return set(await asyncio.to_thread(holder.wait_for, "ended"))


async def lock(scope: ponos.Scope, start_holder: StartHolder) -> None:
    holder = start_holder()

    async def compute(balance: int) -> int:
        assert await resume(holder) == {"refused"}
        return balance + 10

    # This step fails if the old holder has released the lock of the new one.
    assert await recipe("deposit", compute=compute)["deposit"](scope, HANG_SECONDS) == 10
    assert await recipe("deposit")["deposit"](scope, HANG_SECONDS) == 20


async def leader(scope: ponos.Scope, start_holder: StartHolder) -> None:
    holder = start_holder()
    pool = await open_pool(scope)

    async def chores() -> set[str]:
        page = await pool.find(kind="chore")
        return {await pool.task(info.id).payload() for info in page.tasks}

    async with await recipe("lead")["campaign"](pool):
        await until_async(chores)
        assert await resume(holder) == {"refused"}
        assert await chores() == {"sweep"}
        holder.kill()


async def semaphore(scope: ponos.Scope, start_holder: StartHolder) -> None:
    names = recipe("export")
    pool = await open_pool(scope)
    totals = await scope.map("totals", codec=ponos.json)
    tasks = [await names["submit"](pool, page) for page in "abcde"]
    holder = start_holder()
    assert len(await pool.tasks("running", len(tasks))) == PERMITS
    async with pool.work({"export": partial(names["export"], totals)}):
        assert [await task.result() for task in tasks] == list("ABCDE")
    assert await resume(holder) == {"refused"}
    await totals.sync()
    assert totals["exports"] == len(tasks)


@pytest.mark.parametrize("play", [lock, leader, semaphore])
def test_a_holder_that_was_stopped_past_its_lease_writes_nothing(
    play: Callable[[ponos.Scope, StartHolder], Awaitable[None]], url: str, tmp_path: Path
) -> None:
    def start_holder() -> Process:
        environment = {"PYTHONPATH": str(ROOT / "tests/support/python")}
        holder = start([sys.executable, lock_holder.__file__, play.__name__, url], environment)
        assert holder.wait_until_stopped()
        return holder

    async def run() -> None:
        async with asyncio.timeout(HANG_SECONDS), ponos.open(url) as client:
            await play(client.scope(play.__name__), start_holder)

    with starter(tmp_path) as start:
        asyncio.run(run())
