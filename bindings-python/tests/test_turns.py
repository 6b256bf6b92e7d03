"""Other tasks, time-outs and Ctrl-C have their turn while a program awaits what is ready at once."""

import asyncio
import gc
import signal
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable

import ponos
import pytest

#: Seconds of work, of this thread alone: the loop may be kept from its turn for a fraction of it.
WORK, SILENCE = 0.3, 0.05

EVENTS = 5_000


@pytest.fixture(autouse=True)
def old_objects_frozen():
    """A full collection of the objects of all earlier tests would take as long as SILENCE."""
    gc.freeze()
    yield
    gc.unfreeze()


def always():
    """Longer than any story takes, but not for ever: a loop that is never interrupted is to fail, not to hang."""
    end = time.thread_time() + 4 * WORK
    while time.thread_time() < end:
        yield


async def listen(gaps):
    """Notes for how long this thread worked between two turns."""
    last = time.thread_time()
    while True:
        await asyncio.sleep(0)
        now = time.thread_time()
        gaps.append(now - last)
        last = now


async def write(m, s):
    for _ in always():
        await m.set("k", b"v")


async def write_in_many_tasks(m, s):
    await asyncio.gather(*(write(m, s) for _ in range(20)))


async def read_at_the_engine(m, s):
    for _ in always():
        await m.get_latest("k")
        await m.sync()
        await m.wait_for(1)


async def commit(m, s):
    for _ in always():
        async with m.txn() as t:
            t.incr("n")


async def publish(m, s):
    for _ in always():
        await s.publish_batch([ponos.Message("t", b"x")] * 10)
        await s.info()


async def again(feed, count=EVENTS):
    """Goes through what is at hand, with other readers when these are at the end."""
    for _ in always():
        seen = 0
        async with feed() as items:
            async for _ in items:
                seen += 1
                if seen == count:
                    break


async def read(m, s):
    await again(lambda: s.reader(from_="first"))


async def merge(m, s):
    await again(lambda: ponos.merge([s, s], from_="first", max_wait=0))


async def watch(m, s):
    await again(lambda: m.watch(from_="snapshot"))


async def work_through_batches(m, s):
    for _ in always():
        async with s.reader(from_="first") as reader:
            seen = 0
            async for batch in reader.batches(10):
                seen += len(batch)
                if seen == EVENTS:
                    break


async def acknowledge(m, s):
    for _ in always():
        async with s.sink("g", from_="first") as sink:
            for _ in range(EVENTS):
                event = await anext(sink)
                await event.ack()
        await s.delete_group("g")


STORIES = [write, write_in_many_tasks, read_at_the_engine, commit, publish]
STORIES += [read, merge, watch, work_through_batches, acknowledge]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("engine", ["url", "server"])
@pytest.mark.parametrize("story", STORIES, ids=lambda story: story.__name__)
def test_all_else_has_its_turn(run, request, engine, story):
    url = request.getfixturevalue(engine)

    async def play():
        async with ponos.open(url) as client:
            m, s = await client.map("m", watch_queue=2 * EVENTS), await client.stream("s")
            for number in range(EVENTS // 1_000):
                await s.publish_batch([ponos.Message("t", b"x")] * 1_000)
                if story is watch:
                    await asyncio.gather(*(m.set(f"{number}-{key}", b"v") for key in range(1_000)))
            gaps = []
            listener = asyncio.create_task(listen(gaps))
            end = time.thread_time() + WORK
            task = asyncio.create_task(story(m, s))
            while time.thread_time() < end:
                await asyncio.sleep(0.001)
            assert max(gaps) < SILENCE, f"{max(gaps):.3f} s without a turn"
            assert not task.done()
            for each in (task, listener):
                each.cancel()
            await asyncio.wait([task, listener])
            assert task.cancelled()

    run(play(), within=300)


async def long_stream(client: ponos.Client, events: int) -> ponos.Stream[bytes]:
    stream = await client.stream("s")
    for _ in range(events // 1_000):
        await stream.publish_batch([ponos.Message("t", b"x")] * 1_000)
    await stream.publish("last", b"x")
    return stream


async def first_of_a_merge(client: ponos.Client) -> Awaitable[object]:
    stream = await long_stream(client, EVENTS)
    merged = await ponos.merge([stream, stream], from_="first", max_wait=0)

    async def first() -> object:
        # With the reader, because freeing what it has fetched is no part of the call.
        return await anext(merged), merged

    return first()


async def first_of_a_filtered_merge(client: ponos.Client) -> Awaitable[object]:
    stream = await long_stream(client, 10 * EVENTS)
    return anext(await ponos.merge([stream, stream], from_="first", topics=["last"], max_wait=0))


async def first_of_a_rare_topic(client: ponos.Client) -> Awaitable[object]:
    stream = await long_stream(client, 10 * EVENTS)
    return anext(await stream.reader(from_="first", topics=["last"]))


async def fill_map(client: ponos.Client) -> None:
    m = await client.map("m")
    for batch in range(2 * EVENTS // 100):
        txn = m.txn()
        for key in range(100):
            txn.set(f"{batch}-{key}", b"v")
        await txn.commit()
    await m.close()


async def opening_of_a_map(client: ponos.Client) -> Awaitable[object]:
    await fill_map(client)
    return client.map("m")


async def backlog_of_a_pool(client: ponos.Client) -> Awaitable[object]:
    pool = await client.pool("p")
    for _ in range(EVENTS // 1_000):
        await pool.enqueue_many("k", [b""] * 1_000)
    return pool.backlog()


async def search_of_a_map(client: ponos.Client) -> Awaitable[object]:
    await fill_map(client)
    return client.map_entries("m", "m", pattern="none*", max=1_000)


async def assert_off_the_loop(call: Awaitable[object]) -> None:
    gc.collect()
    process_began = time.process_time()
    loop_began = time.thread_time()
    _kept = await call
    on_loop = time.thread_time() - loop_began
    assert on_loop < (time.process_time() - process_began) / 4


def test_a_lone_peer_counts_on_another_thread() -> None:
    async def story() -> None:
        ring = await ponos.join_ring("ring://127.0.0.1:0/turns")
        store = await ring.store("s")
        for batch in range(2 * EVENTS // 1_000):
            await store.set_many([f"{batch}-{key}" for key in range(1_000)], [b"v"] * 1_000)
        await assert_off_the_loop(store.count())
        await assert_off_the_loop(store.total_bytes())
        await ring.close()

    asyncio.run(asyncio.wait_for(story(), 300))


@pytest.mark.parametrize(
    "prepare",
    [
        first_of_a_merge,
        first_of_a_filtered_merge,
        first_of_a_rare_topic,
        opening_of_a_map,
        search_of_a_map,
        backlog_of_a_pool,
    ],
)
def test_a_bulk_call_works_on_another_thread(
    url: str, prepare: Callable[[ponos.Client], Awaitable[Awaitable[object]]]
) -> None:
    async def story() -> None:
        async with ponos.open(url) as client:
            await assert_off_the_loop(await prepare(client))

    asyncio.run(asyncio.wait_for(story(), 300))


def test_a_later_write_does_not_overtake_an_embedded_bulk_write(run, url):
    async def story():
        async with ponos.open(url) as client:
            s = await client.stream("s")
            await s.publish("t", b"old")
            await asyncio.gather(client.destroy_stream("s"), s.publish("t", b"new"))
            assert await client.destroy_stream("s"), "the new event has begun a new stream"

    run(story())


def test_a_timeout_ends_a_loop_of_ready_calls(run, url):
    async def story():
        async with ponos.open(url) as client:
            m = await client.map("m")
            with pytest.raises(TimeoutError):
                async with asyncio.timeout(0.01):
                    await write(m, None)

    run(story())


@pytest.mark.tier("ci")
def test_ctrl_c_ends_a_loop_of_ready_calls():
    program = """
import asyncio, ponos
async def main():
    async with ponos.open("memory://") as client:
        m = await client.map("m")
        print("up", flush=True)
        while True:
            await m.set("a", b"b")
asyncio.run(main())
"""
    with subprocess.Popen(
        [sys.executable, "-c", program], stdout=subprocess.PIPE, stderr=subprocess.PIPE
    ) as child:
        try:
            assert child.stdout.readline() == b"up\n"
            child.send_signal(signal.SIGINT)
            assert child.wait(30) == -signal.SIGINT
        finally:
            child.kill()
