"""Serving a group: handlers of every sort, what becomes of their events, and how the process ends while they run."""

import asyncio
import functools
import logging
import threading
import time
from collections import Counter
from contextvars import ContextVar

import ponos
import pytest


async def filled(url, events):
    client = await ponos.open(url)
    stream = await client.stream("s", codec=ponos.json)
    await stream.publish_batch([ponos.Message("t", number) for number in range(events)])
    return client, stream


async def becomes(wanted):
    async with asyncio.timeout(20):
        while not wanted():
            await asyncio.sleep(0.005)


class Handler:
    """One that is no function."""

    def __init__(self):
        self.seen = []

    async def __call__(self, event):
        self.seen.append(event.value)


def test_handlers_of_every_sort(run, url):
    async def story():
        client, stream = await filled(url, 10)
        loop_thread, threads, seen = threading.get_ident(), set(), []

        async def asynchronous(event):
            assert threading.get_ident() == loop_thread
            seen.append(event.value)

        def synchronous(event):
            threads.add(threading.get_ident())
            seen.append(event.value)

        async def partly(more, event):
            assert more == 7
            seen.append(event.value)

        of_a_class = Handler()
        handlers = [
            asynchronous,
            synchronous,
            functools.partial(partly, 7),
            lambda event: asynchronous(event),
        ]
        for number, handler in enumerate(handlers):
            async with stream.serve(f"g{number}", handler, from_="first") as serving:
                await becomes(lambda: serving.counts().done == 10)
            assert sorted(seen) == list(range(10))
            seen.clear()
        assert threads and loop_thread not in threads
        serving = await stream.serve("object", of_a_class, from_="first")
        await becomes(lambda: len(of_a_class.seen) == 10)
        await serving.close()
        await serving.close()
        with pytest.raises(TypeError, match="a handler is a function that takes an event, not 7"):
            await stream.serve("g", 7)
        with pytest.raises(TypeError, match="unexpected keyword argument 'acks'"):
            await stream.serve("g", asynchronous, acks=1)
        await client.close()

    run(story())


@pytest.mark.parametrize("synchronous", [False, True])
def test_no_more_run_at_once_than_allowed(run, url, synchronous):
    async def story():
        client, stream = await filled(url, 60)
        running, most = 0, 0
        released = threading.Event()
        lock = threading.Lock()

        def begin(by):
            nonlocal running, most
            with lock:
                running += by
                most = max(most, running)

        async def work(_):
            begin(1)
            await becomes(released.is_set)
            await asyncio.sleep(0.002)
            begin(-1)

        def work_hard(_):
            begin(1)
            released.wait(120)
            time.sleep(0.002)
            begin(-1)

        handler = work_hard if synchronous else work
        async with stream.serve("g", handler, from_="first", concurrency=3) as serving:
            await becomes(lambda: running >= 3)
            await asyncio.sleep(0.05)  # a fourth would begin now
            assert most == 3
            serving.set_concurrency(7)
            await becomes(lambda: running >= 7)
            released.set()
            await becomes(lambda: serving.counts().done == 60)
            assert most == 7
        await client.close()

    run(story())


def test_what_fails_is_logged_and_comes_again(run, url, caplog):
    async def story():
        client, stream = await filled(url, 2)
        counts = {}

        async def handler(event):
            counts[event.value] = event.count
            if event.value == 1 and event.count < 3:
                raise ValueError("not yet")

        async with stream.serve("g", handler, from_="first", backoff=[0.01]) as serving:
            await becomes(lambda: serving.counts().done == 2)
            assert serving.counts().failed == 2
        assert counts == {0: 1, 1: 3}
        assert (await stream.info()).groups[0].pending == 0
        await client.close()

    with caplog.at_level(logging.ERROR, "ponos"):
        run(story())
    assert len(caplog.records) == 2
    assert "ValueError: not yet" in caplog.text


def test_who_is_to_stop_hears_it(run, url):
    async def story():
        client, stream = await filled(url, 2)
        levels, ended = [], []
        begun = []

        async def handler(event):
            assert ponos.cancellation() is None
            begun.append(event)
            try:
                await asyncio.Event().wait()
            finally:
                levels.append(ponos.cancellation())

        def stubborn(event):
            begun.append(event)
            while ponos.cancellation() in (None, "draining"):
                time.sleep(0.001)
            ended.append(event.value)
            raise InterruptedError

        for name, each in [("a", handler), ("b", stubborn)]:
            serving = await stream.serve(name, each, from_="first", grace=0.05)
            await becomes(lambda: len(begun) == 2)
            begun.clear()
            assert serving.counts().running == 2
            async with asyncio.timeout(9):  # less than the default grace
                await serving.close()
            assert (serving.counts().running, serving.counts().failed) == (0, 2)
        assert levels == ["cancelled"] * 2
        assert sorted(ended) == [0, 1]
        assert ponos.cancellation() is None
        sink = await stream.sink("a")
        async with asyncio.timeout(20):
            assert {(await anext(sink)).value for _ in range(2)} == {0, 1}
        await client.close()

    run(story())


def test_handlers_that_share_a_task_leave_nothing_there_for_the_next(run, url):
    left, outer = ContextVar("left", default=None), ContextVar("outer")

    class Array(list):
        """One that has no truth, as those of NumPy."""

        def __eq__(self, _):
            raise ValueError("ambiguous")

        __hash__ = None

    async def story():
        outer.set(Array())
        client, stream = await filled(url, 60)
        tasks = set()

        async def handler(event):
            task = asyncio.current_task()
            assert (left.get(), task.cancelling()) == (None, 0)
            tasks.add(task)
            if event.value % 5 == 0:
                outer.set(Array())
            elif event.value % 5 == 1:
                left.set(event.value)
            elif event.value % 5 == 2:
                task.cancel()  # it does not wait any more, so it succeeds
            elif event.value % 5 == 3:
                await asyncio.sleep(0)

        async with stream.serve("g", handler, from_="first") as serving:
            await becomes(lambda: serving.counts().done == 60)
            assert serving.counts().failed == 0
        assert len(tasks) < 60, "some share a task"
        await client.close()

    run(story())


def test_a_handler_that_is_cancelled_or_out_of_time_ends_alone(run, url):
    async def story():
        client, stream = await filled(url, 60)
        waiting, ended = [], Counter()

        async def handler(event):
            try:
                async with asyncio.timeout(0.01 if event.value % 3 == 1 else None):
                    if event.value % 3 > 0:
                        waiting.append(asyncio.current_task())
                        await asyncio.sleep(600)
                ended["done"] += 1
            except TimeoutError:
                ended["timeout"] += 1
            except asyncio.CancelledError:
                ended["cancelled"] += 1

        async with stream.serve("g", handler, from_="first") as serving:
            await becomes(lambda: ended == {"done": 20, "timeout": 20})
            assert len(set(waiting)) == 40, "who waits has a task of its own"
            for task in waiting:
                task.cancel()
            await becomes(lambda: serving.counts().done == 60)
        assert ended == {"done": 20, "timeout": 20, "cancelled": 20}
        await client.close()

    run(story())


def test_a_handler_cannot_wait_for_its_own_end(run, url):
    async def story():
        client, stream = await filled(url, 1)
        refused = []

        async def handler(_):
            for wait in (serving.close, serving.ended):
                with pytest.raises(ponos.InvalidError, match="cannot wait for the end of what calls it"):
                    await wait()
            refused.append(True)

        serving = await stream.serve("g", handler, from_="first")
        await becomes(lambda: refused)
        await client.close()
        await serving.ended()

    run(story())


@pytest.mark.tier("ci")
def test_a_handler_that_blocks_the_event_loop_keeps_its_events_and_that_is_told(server, caplog):
    blocked = 9.0  # nearly twice as long as others wait for a consumer that gives no sign of life

    async def other(begun, found, consumers):
        async with ponos.open(server) as client:
            stream = await client.stream("s", codec=ponos.json)
            await asyncio.to_thread(begun.wait)
            async with stream.sink("g", ack_wait=5.0) as sink:
                try:
                    async with asyncio.timeout(blocked):
                        found.append(await anext(sink))
                except TimeoutError:
                    consumers.append((await stream.info()).groups[0].consumers)

    async def story():
        client, stream = await filled(server, 1)
        begun, found, consumers = threading.Event(), [], []
        thread = threading.Thread(target=lambda: asyncio.run(other(begun, found, consumers)))
        thread.start()

        async def handler(_):
            begun.set()
            thread.join()  # blocks the loop until the other consumer has given up

        async with stream.serve("g", handler, from_="first", ack_wait=5.0) as serving:
            await becomes(lambda: serving.counts().done == 1)
            assert serving.counts().blocked == 1
        assert (found, consumers) == ([], [2])
        await client.close()

    ponos.enable_logging("warn")
    try:
        with caplog.at_level(logging.WARNING, "ponos"):
            asyncio.run(story())
    finally:
        ponos.disable_logging()
    assert "a handler blocks its event loop" in caplog.text


BUSY = """
import asyncio, os, sys, threading, time
import ponos

async def main(how):
    client = await ponos.open("memory://busy")
    stream = await client.stream("s", codec=ponos.json)
    async def waits(event):
        await asyncio.sleep(60)
    def works(event):
        while ponos.cancellation() is None and not over.is_set():
            time.sleep(0.0001)
    async def quick(event):
        await asyncio.sleep(0)
        await stream.publish("t", event.value)
    groups = [await stream.serve(handler.__name__, handler) for handler in (waits, works, quick)]
    await stream.publish_batch([ponos.Message("t", number) for number in range(50)])
    await asyncio.sleep(0.01)
    if how == "exit":
        over.set()
        sys.exit(3)
    if how == "fork":
        for _ in range(50):
            child = os.fork()
            if child == 0:
                try:
                    groups[0].counts()
                except ponos.ClosedError:
                    os._exit(5)
                os._exit(6)
            assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 5
    over.set()
    if how == "returns":
        return
    for group in groups:
        group.set_concurrency(1)
    await client.close()

over = threading.Event()
asyncio.run(main(sys.argv[1]))
print("over")
"""


@pytest.mark.tier("long")
@pytest.mark.parametrize("how", ["exit", "returns", "closes"])
def test_a_process_ends_while_handlers_run(python, how, is_full):
    for _ in range(17 if is_full else 4):
        ended = python(BUSY, how)
        assert (ended.returncode, ended.stdout) == ((3, "") if how == "exit" else (0, "over\n")), ended.stderr


@pytest.mark.tier("ci")
def test_a_process_forks_while_handlers_run(python):
    ended = python(BUSY, "fork")
    assert (ended.returncode, ended.stdout) == (0, "over\n"), ended.stderr
