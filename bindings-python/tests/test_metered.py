"""Many tasks in one call, output of steps, and what a handler sees of a refused spend or a hold."""

import asyncio
import gc
import importlib
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass
from datetime import date
from pathlib import Path

import ponos
import ponos.sync
import pytest

HOUR = 3600
DAY = date(2030, 1, 2)

both_styles = pytest.mark.parametrize("style", ["awaited", "blocking"])
both_causes = pytest.mark.parametrize("cause", ["budget", "hold"])


@dataclass
class Box:
    day: date


@pytest.fixture(params=["worker", pytest.param("process", marks=pytest.mark.tier("ci"))])
def tasks(request, monkeypatch, url):
    monkeypatch.syspath_prepend(Path(__file__).parent)
    tasks = importlib.import_module("metered_app")
    tasks.app.url, tasks.app.processes = url, int(request.param == "process")
    yield tasks
    tasks.app.close_sync()


def complaints(caplog):
    """What was logged, except by connections: a client of an earlier test may have outlived its server."""
    gc.collect()  # which reports what was never retrieved
    return [record.getMessage() for record in caplog.records if not record.name.startswith("ponos.engine")]


def in_style(style, function):
    async def awaited(jobs):
        return function(jobs)

    return awaited if style == "awaited" else function


@asynccontextmanager
async def one_call(url, function, payloads, retries=0):
    """Tasks that fill a call, which begins only then."""
    async with await ponos.open(url) as client:
        pool = await client.pool("p", codec=ponos.json)
        defaults = {"a": {"together": len(payloads), "gather": HOUR}}
        async with pool.work({"a": ponos.many(function)}, defaults=defaults):
            yield [await pool.enqueue("a", each, retries=retries, retry_after=0.001) for each in payloads]


async def failure_of(task):
    with pytest.raises(ponos.ConflictError) as raised:
        await task.result()
    return str(raised.value)


async def until_stopped_by(cause, task):
    while (info := await task.info()).state == "running" or (await task.why()).cause != cause:
        assert not info.error and info.state != "done"
        await asyncio.sleep(0.005)


@both_styles
def test_each_task_of_a_call_has_its_own_result_or_failure(run, url, style):
    def invert(jobs):
        own = {0: ValueError("it is zero"), 1: object()}
        return [own.get(job.payload) or 1 / job.payload for job in jobs]

    async def story():
        async with one_call(url, in_style(style, invert), [2, 0, 1, 4]) as (two, zero, one, four):
            assert (await two.result(), await four.result()) == (0.5, 0.25)
            assert "ValueError: it is zero" in await failure_of(zero)
            assert "cannot be encoded" in await failure_of(one)

    run(story())


def test_results_follow_a_list_that_the_handler_has_sorted_and_an_emptied_one_is_refused(run, url):
    def shout(jobs):
        jobs.sort(key=lambda job: len(job.payload))
        return [job.payload.upper() for job in jobs]

    async def story():
        async with one_call(url, shout, ["ccc", "a", "bb"]) as added:
            assert [await task.result() for task in added] == ["CCC", "A", "BB"]
        async with one_call(url, lambda jobs: [jobs.pop().payload for _ in list(jobs)], [1, 2]) as added:
            assert "leave all tasks in its list" in await failure_of(added[0])

    run(story())


def test_the_test_clock_ends_the_time_to_gather(run):
    async def story():
        async with ponos.open("memory://gather?clock=test") as client:
            pool = await client.pool("p", codec=ponos.json)
            handlers = {"a": ponos.many(lambda jobs: [len(jobs)] * len(jobs))}
            async with pool.work(handlers, defaults={"a": {"together": 10, "gather": HOUR}}):
                task = await pool.enqueue("a", None)
                await client.advance(2 * HOUR)
                assert await task.result(timeout=60) == 1

    run(story())


@pytest.mark.parametrize(
    ("results", "says"), [([], "tasks=1 results=0"), ([1, 2, 3], "tasks=1 results=3"), ("ab", "not a str")]
)
def test_a_wrong_number_of_results_fails_all_tasks_of_the_call(run, url, results, says):
    async def story():
        async with one_call(url, lambda jobs: results, [1, 2]) as added:
            for task in added:
                assert says in await failure_of(task)

    run(story())


@both_styles
def test_a_handler_for_many_that_raises_loses_only_the_bad_task(run, url, style):
    invert = in_style(style, lambda jobs: [1 / job.payload for job in jobs])

    async def story():
        async with one_call(url, invert, [2, 0, 4], retries=1) as (two, zero, four):
            assert (await two.result(), await four.result(), (await two.info()).failures) == (0.5, 0.25, 1)
            assert "ZeroDivisionError" in await failure_of(zero)

    run(story())


@both_causes
@pytest.mark.parametrize("style", ["awaited", "gathered", "blocking"])
def test_a_refusal_sends_all_tasks_of_a_call_back(run, url, style, cause, caplog):
    holds = [HOUR]

    def meet(job):
        return (
            job.hold_kind(holds[0])
            if cause == "hold" and holds
            else job.spend("tokens", int(cause != "hold"))
        )

    async def awaited(jobs):
        await meet(jobs[-1])

    async def gathered(jobs):
        ends = await asyncio.gather(*map(meet, jobs), return_exceptions=True)
        return [end if isinstance(end, BaseException) else None for end in ends]

    def blocking(jobs):
        meet(jobs[-1])

    async def story():
        async with await ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            await pool.limit_budget("tokens", rate=10, period=HOUR)
            async with pool.work({"drain": lambda job: job.spend("tokens", 10)}):
                await (await pool.enqueue("drain", 0)).result()
            function = {"awaited": awaited, "gathered": gathered, "blocking": blocking}[style]
            async with one_call(url, function, [1, 2]) as added:
                for task in added:
                    await until_stopped_by(cause, task)
                holds.clear()
                await pool.limit_budget("tokens", rate=100, period=HOUR)
                await pool.resume(kind="a")
                assert [(await task.result(), (await task.info()).failures) for task in added] == [
                    (None, 0)
                ] * 2

    run(story())
    assert not complaints(caplog)


def test_the_sync_api_runs_many_and_watches_output(url):
    def shout(jobs):
        for job in jobs:
            job.output(job.payload)
            job.output("!")
        return [job.payload.upper() or OSError("it is empty") for job in jobs]

    with ponos.sync.open(url) as client:
        pool = client.pool("p", codec=ponos.text)
        with pool.work({"a": ponos.many(shout)}, defaults={"a": {"together": 2, "gather": HOUR}}):
            good, bad = (pool.enqueue("a", each, retries=0) for each in ("x", ""))
            first, second = good.watch_output()
            assert (first.text, second.text, good.result()) == ("x", "!", "X")
            assert list(good.watch_output(first.cursor)) == [second]
            with pytest.raises(ponos.ConflictError, match="it is empty"):
                list(bad.watch_output())


@both_styles
def test_an_app_gives_many_jobs_their_type_and_judges_each_error(run, url, style, caplog):
    app = ponos.App(url, "p", codec=ponos.json)
    options = {"together": 3, "gather": HOUR, "retry_if": lambda error: not isinstance(error, KeyError)}

    def blocking(jobs: list[ponos.sync.Job[Box]]) -> list[Box | Exception]:
        days = [job.payload.day for job in jobs]
        return [Box(day.replace(day=9)) if day.day > 1 else KeyError("closed") for day in days]

    async def awaited(jobs: list[ponos.Job[Box]]) -> list[Box | KeyError] | None:
        return blocking(jobs)

    move = app.task("move", retries=5, retry_after=HOUR, **options)(
        awaited if style == "awaited" else blocking
    )

    async def story():
        async with app.work():
            pool = (await app.open()).pool
            closed, *others = [await pool.enqueue("move", {"day": f"2030-01-0{day}"}) for day in (1, 2, 3)]
            assert [await task.result() for task in others] == [{"day": "2030-01-09"}] * 2
            assert "closed" in await failure_of(closed)
        await app.close()

    run(story())
    assert not [record for record in caplog.records if record.name == "ponos.values"]
    with pytest.raises(AttributeError, match=r"list of jobs: write `pool.enqueue\('move', payload\)`"):
        move.enqueue(Box(DAY))


def test_an_app_refuses_together_for_arguments_and_for_child_processes(run, url):
    app = ponos.App(url, "p", processes=1)

    def embed(texts: list[str]): ...

    def resize(jobs, width): ...

    for function in (embed, resize):
        with pytest.raises(ponos.InvalidError, match="takes a list of jobs"):
            app.task(together=2)(function)
    app.task("a", together=2)(lambda jobs: None)
    with pytest.raises(ponos.InvalidError, match="run 'a' in an app without processes"):
        run(app.work().__aenter__())


@both_styles
def test_a_reader_ends_with_the_output_of_the_tries_that_count(run, tasks, style, tmp_path):
    async def story():
        async with tasks.app.work():
            task = (await getattr(tasks, f"writes_{style}").enqueue(str(tmp_path))).task
            shown = []
            async for item in task.watch_output():
                shown = shown[: item.index] if item.is_discard else [*shown, item]
                if item.text == "lost":
                    (tmp_path / "seen").touch()
            expected = [("steady", "one"), (None, "outside"), ("shaky", "kept"), ("steady", "two")]
            assert [(item.step, item.text) for item in shown] == expected
            assert [item.text async for item in task.watch_output(shown[2].cursor)] == ["two"]

    run(story())


def test_a_reader_may_leave_early_and_hears_that_the_task_is_dead(run, url):
    async def story():
        left = asyncio.Event()

        async def write(job):
            await job.output("one")
            await left.wait()
            raise OSError("the line is down")

        async with await ponos.open(url) as client, (pool := await client.pool("p")).work({"a": write}):
            task = await pool.enqueue("a", b"", retries=0)
            async with aclosing(task.watch_output()) as items:
                first = await anext(items)
            left.set()
            with pytest.raises(ponos.ConflictError, match="the line is down"):
                _ = [item async for item in task.watch_output(first.cursor)]

    run(story())


def test_a_typed_job_publishes_values_of_its_type(run, tasks):
    async def story():
        async with tasks.app.work():
            task = (await tasks.shows.enqueue(DAY)).task
            await task.result()
            assert await task.published("box", type=Box) == Box(DAY)

    run(story())


@both_styles
@both_causes
def test_a_refusal_is_no_failure_also_in_a_step_or_under_a_broad_except(
    run, tasks, style, cause, tmp_path, caplog
):
    meets = getattr(tasks, f"meets_{style}")

    async def story():
        async with tasks.app.work():
            pool = (await tasks.app.open()).pool
            for number, place in enumerate(tasks.PLACES, 1):
                await pool.limit_budget("tokens", rate=100 * number, period=HOUR)
                await (await tasks.drain.enqueue(100 * number - (await pool.budgets())[0].used)).result()
                task = (await meets.enqueue(cause, place, str(tmp_path / place))).task
                await until_stopped_by(cause, task)
                (tmp_path / place).touch()
                if cause == "hold":
                    await pool.resume(kind=meets.kind)
                else:
                    await pool.limit_budget("tokens", rate=100 * number + 50, period=HOUR)
                assert (await task.result(), (await task.info()).failures) == ("passed", 0), place

    run(story())
    assert not complaints(caplog)


@both_styles
def test_a_workflow_knows_the_step_of_a_checkpoint_and_refuses_that(run, tasks, style):
    async def story():
        async with tasks.app.work():
            task = await getattr(tasks, f"nests_{style}").enqueue("pause")
            assert '"pause" is inside the step "poll"' in await failure_of(task.task)

    run(story())
