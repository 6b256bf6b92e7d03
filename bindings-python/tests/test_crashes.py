"""Where `crash=always` ends a run, what that loses, and what it does not use up."""

import asyncio
import uuid
from collections import Counter
from collections.abc import Callable
from datetime import timedelta
from typing import Any

import ponos
import ponos.sync
import pytest
from ponos_testing.waiting import HANG_SECONDS, until

Job = ponos.Job[Any]


@pytest.fixture
def crashing(url: str) -> str:
    return url + "&crash=always"


def warnings(caplog: pytest.LogCaptureFixture) -> list[str]:
    """A client of an earlier test may have outlived its server, so connections are left out."""
    return [record.getMessage() for record in caplog.records if not record.name.startswith("ponos.engine")]


def play(url: str, handler: Callable[..., Any], skip: timedelta | None = None) -> tuple[Any, list[str]]:
    """Returns the result and the log of a task that has no retries."""

    async def double(job: Job) -> int:
        return job.payload * 2

    async def story() -> tuple[Any, list[str]]:
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"main": handler, "double": double}):
                task = await pool.enqueue("main", 0, retries=0)
                if skip:
                    await client.advance(skip)
                result = await task.result(timeout=HANG_SECONDS)
                return result, [line.text for line in (await task.logs()).lines]

    return asyncio.run(story())


def test_each_point_is_one_line_and_runs_do_not_overlap(
    crashing: str, caplog: pytest.LogCaptureFixture
) -> None:
    marks: list[str] = []
    with ponos.sync.open(crashing) as client:
        scope = client.scope("shop")
        pool = scope.pool("orders", codec=ponos.json)
        stock = scope.map("stock", codec=ponos.json)

        def order(job: ponos.sync.Job[Any]) -> None:
            marks.append("begin")
            try:
                job.once("charge", lambda: 1)
                job.remember("next", 1)
                job.enqueue("mail", 1, task_id="first")
                job.enqueue("mail", 2, task_id="second")
                job.start("label", "print", 1)
                job.once_with("reserve", ponos.Step().map(stock.txn().incr("reserved")))
                job.done_with(job.attempt, ponos.Step().map(stock.txn().incr("sold")))
            finally:
                marks.append("end")

        with pool.work({"order": order}):
            task = pool.enqueue("order", 0, retries=0)
            assert task.result(timeout=HANG_SECONDS) == 1
        stock.sync()
        assert dict(stock) == {"reserved": 1, "sold": 1}
        log = [line.text for line in task.logs().lines]

    calls = [
        'once "charge"',
        'remember "next"',
        'enqueue "mail"',
        'enqueue "mail" (call 2)',
        'start "label"',
        'once_with "reserve"',
    ]
    around_calls = [f"crashed {side} {call} was stored" for call in calls for side in ("before", "after")]
    assert log == [*around_calls, "crashed before done_with was stored"]
    assert marks == ["begin", "end"] * (len(log) + 1)
    assert warnings(caplog) == []


def test_a_crash_loses_an_error_that_no_checkpoint_has_followed(crashing: str) -> None:
    calls: Counter[str] = Counter()

    async def decline() -> None:
        calls["decline"] += 1
        raise ValueError("declined")

    async def handler(job: Job) -> None:
        await job.once("first", lambda: asyncio.sleep(0))
        with pytest.raises(ValueError, match="declined"):
            await job.once("charge", decline)

    play(crashing, handler)
    assert calls["decline"] == 2


@pytest.mark.parametrize("parameters", ["", "&replay=always"])
def test_parallel_branches_end_with_their_results(
    crashing: str, parameters: str, caplog: pytest.LogCaptureFixture
) -> None:
    async def branch(job: Job, number: int) -> int:
        stored = await job.once(f"step {number}", lambda: asyncio.sleep(0, number))
        return await job.call(f"child {number}", "double", stored)

    async def handler(job: Job) -> list[int]:
        return await asyncio.gather(*(branch(job, number) for number in range(3)))

    result, log = play(crashing + parameters, handler)
    assert result == [0, 2, 4]
    assert sum("before" in line for line in log) == 7
    assert warnings(caplog) == []


@pytest.mark.parametrize("parameters", ["&clock=test", "&clock=test&replay=always"])
def test_each_round_of_again_crashes_while_the_clock_is_moved(crashing: str, parameters: str) -> None:
    charges: list[int] = []

    async def subscription(job: Job) -> None:
        async def charge() -> None:
            charges.append(job.payload)

        await job.once("charge", charge)
        await job.sleep("month", timedelta(days=30))
        if job.payload < 2:
            job.again(job.payload + 1)

    play(crashing + parameters, subscription, skip=timedelta(days=90, hours=1))
    assert charges == [0, 0, 1, 1, 2, 2]


def test_a_task_with_ever_new_points_ends_with_one_warning(
    crashing: str, caplog: pytest.LogCaptureFixture
) -> None:
    async def handler(job: Job) -> None:
        await job.remember(uuid.uuid4().hex, 1)

    _, log = play(crashing, handler)
    assert len(log) == 100
    until(lambda: warnings(caplog))
    [warning] = warnings(caplog)
    assert "100 times" in warning


@pytest.mark.parametrize("way", ["return", "ack", "ack_with"])
def test_each_event_comes_twice(crashing: str, way: str, caplog: pytest.LogCaptureFixture) -> None:
    seen: list[int] = []

    async def story() -> None:
        async with ponos.open(crashing) as client:
            scope = client.scope("shop")
            stream = await scope.stream("orders", codec=ponos.json)
            totals = await scope.map("totals", codec=ponos.json)

            async def bill(event: Any) -> None:
                seen.append(event.value)
                if way == "ack":
                    await event.ack()
                elif way == "ack_with":
                    await event.ack_with(ponos.Step().map(totals.txn().incr("billed")))

            async with stream.serve("billing", bill, max_deliver=1):
                for number in range(3):
                    await stream.publish("created", number)
                await asyncio.to_thread(until, lambda: len(seen) >= 6)
            assert totals.get("billed") == (3 if way == "ack_with" else None)

    asyncio.run(story())
    assert sorted(seen) == [0, 0, 1, 1, 2, 2]
    assert warnings(caplog) == []


def test_each_turn_comes_twice_and_counts_once(crashing: str, caplog: pytest.LogCaptureFixture) -> None:
    seen: list[int] = []

    async def counter(job: Job) -> None:
        total = job.kept or 0
        while await job.receive():
            seen.append(job.message)
            total += job.message
            job.keep(total)
            if job.asks:
                job.answer(total)

    async def story() -> None:
        async with ponos.open(crashing) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"counter": counter}):
                task = await pool.dispatch("counter", "apples", 0)
                assert await pool.ask("apples", 2, within=HANG_SECONDS) == 2
                assert await pool.ask("apples", 3, within=HANG_SECONDS) == 5
                await pool.notify("apples", 4)
                await pool.stop("apples")
                await task.result(timeout=HANG_SECONDS)

    asyncio.run(story())
    assert seen == [2, 2, 3, 3, 4, 4]
    assert warnings(caplog) == []


@pytest.mark.parametrize(
    "refused",
    [
        "memory://?crash=never",
        "sqlite://absent.db?create=false&crash=always",
        "redis://127.0.0.1:1?crash=always",
        "postgres://127.0.0.1:1/shop?crash=always",
    ],
)
def test_other_engines_and_values_are_refused(refused: str) -> None:
    with pytest.raises(ponos.InvalidError, match="crash"):
        ponos.sync.open(refused)
