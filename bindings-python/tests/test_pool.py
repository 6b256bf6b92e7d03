"""Handlers of worker pools, as Python has them."""

import asyncio
import ctypes
import logging
import os
import signal
import subprocess
import sys
import threading
from datetime import UTC, datetime, timedelta

import ponos
import ponos.sync
import pytest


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


def test_a_def_task_ends_while_its_event_loop_is_blocked(run):
    url = "memory://blocked-loop"
    started, may_return = threading.Event(), threading.Event()

    def double(job):
        started.set()
        may_return.wait()
        return job.payload * 2

    async def story(blocking_pool):
        async with ponos.open(url) as client:
            pool = await client.pool("blocked", codec=ponos.json)
            async with pool.work({"double": double}):
                task = blocking_pool.enqueue("double", 21)
                await asyncio.to_thread(started.wait)
                may_return.set()
                assert task.result(timeout=30) == 42

    with ponos.sync.open(url) as client:
        run(story(client.pool("blocked", codec=ponos.json)))


def test_a_def_handler_that_fails_after_its_worker_has_closed_is_logged(run, caplog):
    started, may_fail = threading.Event(), threading.Event()
    threads = []

    def fail(job):
        threads.append(threading.current_thread())
        started.set()
        may_fail.wait()
        raise ValueError("a late failure")

    async def story():
        async with ponos.open("memory://") as client:
            pool = await client.pool("late")
            async with pool.work({"fail": fail}, grace=0):
                await pool.enqueue("fail", b"")
                await asyncio.to_thread(started.wait)
            may_fail.set()
            await asyncio.to_thread(threads[0].join)

    run(story())
    assert "ValueError: a late failure" in caplog.text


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


@pytest.mark.tier("ci")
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


@pytest.mark.tier("ci")
def test_a_handler_that_blocks_the_loop_and_the_gil_keeps_its_lease_and_is_reported(server, caplog):
    async def block(job):
        await job.progress("begun")
        ctypes.PyDLL(None).sleep(7)  # unlike time.sleep, this holds the GIL

    async def story():
        async with ponos.open(server) as client:
            pool = await client.pool("p", slots=1, lease=5.0)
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
            asyncio.run(asyncio.wait_for(story(), 120))
    finally:
        ponos.disable_logging()


#: A handler that stops its own process, and says what it knows when that continues.
PAUSED = """
import asyncio, os, signal, sys, ponos

async def charge(job):
    os.kill(os.getpid(), signal.SIGSTOP)
    print(ponos.cancellation(), job.stop_reason, flush=True)
    os._exit(0)

async def main():
    pool = await (await ponos.open(sys.argv[1])).pool("p", codec=ponos.json, lease=1)
    await (await pool.work({"charge": charge})).ended()

asyncio.run(main())
"""


@pytest.mark.tier("ci")
def test_after_a_pause_a_handler_knows_at_once_that_its_task_is_lost(server):
    with ponos.sync.open(server) as client:
        pool = client.pool("p", codec=ponos.json, lease=1)
        task = pool.enqueue("charge", 0)
        with subprocess.Popen([sys.executable, "-c", PAUSED, server], stdout=subprocess.PIPE) as process:
            try:
                os.waitpid(process.pid, os.WUNTRACED)
                with pool.work({"charge": lambda _: "second"}):
                    assert task.result(timeout=60) == "second"
                process.send_signal(signal.SIGCONT)
                assert process.communicate(timeout=60)[0] == b"fenced fenced\n"
            finally:
                process.kill()


@pytest.mark.parametrize("bound", ["concurrency", "key", "limit"])
def test_a_thread_past_its_time_limit_keeps_its_place(run, url, bound):
    begun = threading.Event()
    release = threading.Event()

    def call(job):
        if job.payload != "slow":
            return release.is_set()
        begun.set()
        return release.wait(120)

    async def start_slow(pool: ponos.Pool, worker: ponos.Worker, key: str | None) -> ponos.Task:
        """On a busy machine the limit can pass before the thread begins: then another task is needed."""
        while not begun.is_set():
            task = await pool.enqueue("call", "slow", key=key, time_limit=0.2, retries=0)
            while not begun.is_set() and ((await task.info()).state != "dead" or worker.running):
                await asyncio.sleep(0.005)
        return task

    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            await pool.limit_kind("call", running=1 if bound == "limit" else None)
            key = "account" if bound == "key" else None
            async with pool.work({"call": call}, concurrency=1 if bound == "concurrency" else 8) as worker:
                slow = await start_slow(pool, worker, key)
                later = await pool.enqueue("call", "later", key=key)
                with pytest.raises(ponos.ConflictError, match="time limit"):
                    await slow.result()
                await asyncio.wait([result := asyncio.ensure_future(later.result())], timeout=0.3)
                running = worker.running
                release.set()
                assert await result is True, "it has started beside the thread"
                assert running == 1

    run(story())


#: In a process of its own: the clock also moves for each client that another test has left open.
MONTH = """
import asyncio, time, ponos

async def main():
    async with ponos.open("memory://?clock=test") as client:
        pool, ticks = await client.pool("p"), asyncio.Queue()

        async def clean(job):
            ticks.put_nowait(job.id)

        await pool.schedule("nightly", "clean", b"", cron="30 3 * * *", overlap="allow")
        async with pool.work({"clean": clean}):
            before = time.process_time()
            await client.advance(30 * 86_400)
            print(time.process_time() - before < 10, len({await ticks.get() for _ in range(30)}))

asyncio.run(main())
"""


def test_the_test_clock_skips_the_idle_time_of_a_worker(python):
    done = python(MONTH)
    assert done.stdout == "True 30\n", done.stderr


def test_the_test_clock_does_not_leak_into_a_later_test(run, url):
    async def story():
        async with ponos.open(f"{url}&clock=test") as client:
            await (await client.pool("p")).enqueue("remind", b"", delay=60)
            await client.advance(600)
        async with ponos.open(url.replace("test-", "later-test-")) as client:
            pool = await client.pool("p")
            async with pool.work({"remind": lambda _: None}):
                soon = datetime.now(UTC) + timedelta(minutes=5)
                task = await pool.enqueue("remind", b"", not_before=soon)
                await (await pool.enqueue("remind", b"")).result()
                assert (await task.info()).state == "delayed"

    run(story())


def test_a_dict_in_place_of_the_payloads_is_warned_of(caplog):
    with ponos.sync.open("memory://") as client:
        pool = client.pool("mails", codec=ponos.json)
        pool.enqueue_many("send", {"ann": 1}.keys())
        assert "only its keys" not in caplog.text
        assert len(pool.enqueue_many("send", {"to": "ann", "text": "hi"}).tasks) == 2
    assert "only its keys" in caplog.text
