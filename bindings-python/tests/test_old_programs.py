"""Handlers and imports that were written for 0.1.0 work beside those for 0.2.0."""

import asyncio
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import ponos
import ponos.sync
import pytest

Wait = Callable[[Any, asyncio.AbstractEventLoop], Any]


async def awaited(call: Any) -> Any:
    return await call


#: How a `def` handler of 0.1.0 got the answer of a call.
WAITS: dict[str, Wait] = {
    "own loop": lambda call, _: asyncio.run(call),
    "worker's loop": lambda call, loop: asyncio.run_coroutine_threadsafe(call, loop).result(),
    "await": lambda call, _: asyncio.run(awaited(call)),
}
VALUES = ["receipt", "", 7, 0.5, True, None, [1], {"a": 1}]


async def result_of(url: str, handler: Callable[[Any], Any], retries: int = 0) -> Any:
    async with ponos.open(url) as client:
        pool = await client.pool("p", codec=ponos.json)
        async with pool.work({"a": handler}):
            task = await pool.enqueue("a", 0, retries=retries, retry_after=0.001)
            return await task.result()


@pytest.mark.parametrize("wait", [*WAITS.values(), None], ids=[*WAITS, "plain"])
def test_once_gives_the_same_value_in_each_attempt(
    run: Callable[..., Any], url: str, wait: Wait | None
) -> None:
    calls, seen = [], []

    def charge(value: object) -> object:
        calls.append(value)
        return asyncio.sleep(0, value) if wait else value

    async def story() -> None:
        loop = asyncio.get_running_loop()

        def handler(job: Any) -> None:
            for number, value in enumerate(VALUES):
                call = job.once(f"part {number}", lambda value=value: charge(value))
                seen.append(wait(call, loop) if wait else call)
            assert job.attempt == 2

        await result_of(url, handler, retries=1)

    run(story())
    assert calls == VALUES
    assert [(type(each), each) for each in seen] == [(type(each), each) for each in VALUES * 2]


def test_once_is_returned(run: Callable[..., Any], url: str) -> None:
    assert run(result_of(url, lambda job: job.once("part", lambda: asyncio.sleep(0, 7)))) == 7


def test_a_handler_drops_its_event_loop_between_attempts(run: Callable[..., Any], url: str) -> None:
    def handler(job: Any) -> Any:
        if job.attempt == 1:
            asyncio.run(job.once("part", lambda: asyncio.sleep(0, {"price": 7})))
            raise RuntimeError("a deploy")
        return job.once("part", dict)["price"]

    assert run(result_of(url, handler, retries=1)) == 7


def test_once_around_a_call_of_the_job_is_awaited_or_not(run: Callable[..., Any], url: str) -> None:
    def handler(job: Any) -> list[str]:
        old = asyncio.run(job.once("old", lambda: job.enqueue("child", 0, task_id="old")))
        new = job.once("new", lambda: job.enqueue("child", 0, task_id="new"))
        assert job.attempt == 2
        return [old, new]

    assert run(result_of(url, handler, retries=1)) == ["t.old", "t.new"]


@pytest.mark.parametrize("wait", [*WAITS.values(), lambda call, _: call], ids=[*WAITS, "plain"])
def test_a_resident_receives_until_it_is_stopped(run: Callable[..., Any], url: str, wait: Wait) -> None:
    async def story() -> None:
        loop = asyncio.get_running_loop()
        ended = asyncio.Event()

        def echo(job: Any) -> None:
            while wait(job.receive(), loop):
                job.answer(job.message)
            loop.call_soon_threadsafe(ended.set)

        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"echo": echo}):
                await pool.dispatch("echo", "ann", None)
                assert [await pool.ask("ann", number, within=20) for number in (1, 2)] == [1, 2]
                await pool.stop("ann")
                await ended.wait()

    run(story())


def kept(job):
    more = job.receive()
    return more is True


def named(job):
    return (more := job.receive()) and more is True


def compared(job):
    return job.receive() is True


def matched(job):
    match job.receive():
        case True:
            return True
    return False


def returned(job):
    def receive():
        return job.receive()

    return receive() is True


def kept_for_a_loop(job):
    call = job.receive()
    return asyncio.run(call) is True


@pytest.mark.parametrize("gets_true", [kept, named, compared, matched, returned, kept_for_a_loop])
def test_receive_gives_a_real_bool(run, url, gets_true):
    def resident(job):
        job.answer(gets_true(job))
        while job.receive():
            pass

    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"resident": resident}):
                await pool.dispatch("resident", "ann", None)
                assert await pool.ask("ann", None, within=20) is True
                await pool.stop("ann")

    run(story())


@pytest.mark.parametrize("wait", WAITS.values(), ids=list(WAITS))
def test_the_other_calls_are_awaited(run: Callable[..., Any], url: str, wait: Wait) -> None:
    answers = []

    async def story() -> None:
        loop = asyncio.get_running_loop()

        def handler(job: Any) -> None:
            answers.append(wait(job.progress("half"), loop))
            answers.append(wait(job.remember("part", 1), loop))
            answers.append(wait(job.enqueue("child", 0, task_id="child"), loop))

        await result_of(url, handler)

    run(story())
    assert answers == [None, None, "t.child"]


def test_the_short_form_of_an_error_is_what_the_guide_says(url: str) -> None:
    def fail(_: object) -> None:
        raise ValueError("no\nluck")

    with ponos.sync.open(url) as client:
        pool = client.pool("p")
        task = pool.enqueue("a", b"", retries=0)
        with pool.work({"a": fail}), pytest.raises(ponos.ConflictError):
            task.result(timeout=30)
        error = task.info().error or ""
    assert error.partition("\n")[0] == "ValueError: no"
    assert error.partition('\n  File "')[0] == "ValueError: no\nluck"


@pytest.mark.tier("ci")
def test_every_module_path_that_runs_passes_a_type_checker(tmp_path: Path) -> None:
    aliases = {
        path: module
        for path, module in sys.modules.items()
        if path.startswith("ponos.") and module.__name__ != path
    }
    assert {"ponos.client", "ponos.sync.map"} <= set(aliases)
    imports = [("ponos.feeds", "MapEvent"), ("ponos.sync.delivery", "Delivery"), ("ponos.sync.runtime", "do")]
    for path, module in aliases.items():
        own = [name for name, member in vars(module).items() if getattr(member, "__module__", None) == path]
        imports += [
            (path, name) for name in own if name[0] != "_" and name in getattr(module, "__all__", own)
        ]
    lines = [f"import {path}" for path in aliases]
    lines += [f"from {path} import {name} as name{number}" for number, (path, name) in enumerate(imports)]
    (tmp_path / "old.py").write_text("\n".join(lines))
    subprocess.run([sys.executable, "old.py"], cwd=tmp_path, check=True)
    subprocess.run([sys.executable, "-m", "mypy", "--strict", "old.py"], cwd=tmp_path, check=True)
