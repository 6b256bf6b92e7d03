"""Handlers of worker pools, as Python has them."""

import asyncio
import ctypes
import logging
import os
import re
import signal
import subprocess
import sys
import threading
from pathlib import Path

import ponos
import ponos.sync
import pytest

GUIDE = Path(os.environ["PONOS_ROOT"], "docs/pool.md").read_text()
PROGRAMS = re.findall(r"```python\n(.*?)```", GUIDE, re.DOTALL)


def test_def_handlers_run_in_threads_and_know_their_task(run):
    async def story():
        client = await ponos.open("memory://")
        pool = await client.pool("threads", codec=ponos.json)
        seen = []

        def double(job):
            seen.extend(
                [job.kind, job.key, job.attempt, threading.current_thread() is threading.main_thread()]
            )
            return job.payload * 2

        async with pool.work({"double": double}):
            task = await pool.enqueue("double", 21, key="k")
            assert await task.result() == 42
        assert seen == ["double", "k", 1, False]
        await client.close()

    run(story())


def test_what_the_codec_cannot_write_is_a_failure(run):
    async def story():
        client = await ponos.open("memory://")
        pool = await client.pool("codecs", codec=ponos.json)

        async def give(_):
            return object()

        async with pool.work({"give": give}):
            task = await pool.enqueue("give", 1, retries=0)
            with pytest.raises(ponos.ConflictError, match="TypeError"):
                await task.result()
        await client.close()

    run(story())


def test_once_skips_in_a_retry_what_is_finished_and_progress_can_be_watched(run, url):
    async def story():
        client = await ponos.open(url)
        pool = await client.pool("once", codec=ponos.json)
        charges, seen = [], asyncio.Queue()

        async def pay():
            charges.append("card")
            return len(charges)

        async def charge(job):
            receipt = await job.once("charge", pay)
            await job.progress(f"attempt {job.attempt}")
            await seen.get()
            if job.attempt == 1:
                raise OSError("no paper")
            return receipt

        async with pool.work({"charge": charge}):
            task, reports = await pool.enqueue("charge", 0, retry_after=0.001), []
            async for report in task.watch_progress():
                reports.append(report)
                seen.put_nowait(report)
            assert (reports, await task.result(), charges) == (["attempt 1", "attempt 2"], 1, ["card"])
        await client.close()

    run(story())


def test_once_and_progress_without_an_event_loop():
    with ponos.sync.open("memory://") as client:
        pool = client.pool("sync once", codec=ponos.json)

        def charge(job):
            job.progress("half")
            return job.once("charge", lambda: 1) + job.once("charge", lambda: 10)

        with pool.work({"charge": charge}):
            task = pool.enqueue("charge", 0)
            assert (list(task.watch_progress()), task.result()) == (["half"], 2)


def test_a_handler_has_to_be_callable(run):
    async def story():
        client = await ponos.open("memory://")
        pool = await client.pool("callables")
        with pytest.raises(TypeError, match="a handler is a function that takes a job, not 7"):
            await pool.work({"a": 7})
        await client.close()

    run(story())


def test_without_an_event_loop():
    with ponos.sync.open("memory://") as client:
        pool = client.pool("sync", codec=ponos.json)

        def greet(job):
            job.progress("half")
            return f"hello {job.payload}"

        with pool.work({"greet": greet}):
            task = pool.enqueue("greet", "ann")
            assert (task.result(), task.info().progress) == ("hello ann", "half")


def test_an_exception_is_a_failure_with_its_message(run, url):
    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", slots=1)
            async with pool.work({"divide": lambda _: 1 / 0}):
                task = await pool.enqueue("divide", b"", retries=1, retry_after=0.001)
                with pytest.raises(ponos.ConflictError, match=r"2 times.*ZeroDivisionError"):
                    await task.result()

    run(story())


@pytest.mark.parametrize("in_thread", [False, True])
def test_a_handler_that_never_stops_does_not_keep_its_task(run, url, in_thread):
    begun, released = threading.Event(), threading.Event()

    def hangs(_):
        begun.set()
        released.wait()

    async def ignores(job):
        try:
            await asyncio.to_thread(hangs, job)
        except asyncio.CancelledError:
            await asyncio.to_thread(hangs, job)

    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", slots=1)
            task = await pool.enqueue("a", b"", retries=0)
            try:
                async with pool.work({"a": hangs if in_thread else ignores}, grace=0.01):
                    await asyncio.to_thread(begun.wait, 30)
                async with pool.work({"a": lambda _: b"second"}):
                    assert await task.result() == b"second"
            finally:
                released.set()

    run(story())


def test_a_handler_that_blocks_the_loop_and_the_gil_keeps_its_lease_and_is_reported(server, caplog):
    async def block(job):
        await job.progress("begun")
        ctypes.PyDLL(None).sleep(3)  # unlike time.sleep, this holds the GIL

    async def story():
        async with ponos.open(server) as client:
            pool = await client.pool("p", slots=1, lease=2.0)
            async with pool.work({"block": block}):
                task = await pool.enqueue("block", b"")
                await task.result()
                assert (await task.info()).starts == 1
            while "a handler blocks its event loop" not in caplog.text:
                await asyncio.sleep(0.01)
            assert f"block {task.id}" in caplog.text

    ponos.enable_logging("warn")
    try:
        with caplog.at_level(logging.WARNING, "ponos"):
            asyncio.run(asyncio.wait_for(story(), 30))
    finally:
        ponos.disable_logging()


#: A handler that returns only when its worker is closing.
DRAINED = """
async def main():
    async with ponos.open("memory://") as client:
        pool = await client.pool("p", slots=1, codec=ponos.json)
        async def slow(_):
            print("begun", flush=True)
            while not (await pool.workers())[0].leaving:
                await asyncio.sleep(0.01)
        task = await pool.enqueue("slow", 0)
        await work_until_sigterm(pool, {"slow": slow})
        print((await task.info()).state)
asyncio.run(main())
"""


def test_sigterm_drains_as_the_guide_shows():
    command = [sys.executable, "-c", PROGRAMS[1] + DRAINED]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout.readline() == "begun\n"
            process.send_signal(signal.SIGTERM)
            assert (process.communicate(timeout=30)[0], process.returncode) == ("done\n", 0)
        finally:
            process.kill()
