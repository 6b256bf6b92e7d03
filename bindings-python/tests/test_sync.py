"""`ponos.sync`: the same calls for programs without an event loop, and inside of one."""

import asyncio
import os
import signal
import threading
import time

import ponos
import ponos.sync
import pytest
from ponos_testing.waiting import until


@pytest.fixture
def client(url):
    with ponos.sync.open(url) as client:
        yield client


def test_calls_wait_for_their_answers(client):
    prices = client.map("prices", codec=ponos.json)
    assert prices.set("btc", 1).revision == 1
    assert prices.set("btc", 2).previous == 1
    assert prices.incr("btc").value == 3
    with prices.txn() as t:
        t.when("btc", value=3).delete("btc")
    assert t.result.matched and len(prices) == 0
    with pytest.raises(ponos.ConflictError):
        prices.set("btc", 1, if_present=True)
    assert prices.get_latest("btc") is None
    assert client.ping() >= 0


def test_sinks_readers_and_watchers_are_iterators(client):
    stream, found = client.stream("s", codec=ponos.text), client.map("m", codec=ponos.text)
    with stream.sink("g") as sink, stream.reader() as reader, found.watch() as changes:
        done = stream.publish_batch([ponos.Message("t", text) for text in "abc"])
        assert [each.seq for each in done] == [1, 2, 3]
        assert [item.value for _, item in zip(range(3), reader, strict=False)] == ["a", "b", "c"]
        first, second, third = (next(sink) for _ in range(3))
        assert first.ack() is None
        third.nack(0.01)
        second.progress()
        second.ack()
        again = next(sink)
        assert (again.value, again.count) == ("c", 2)
        sink.ack([again])
        found.set("k", "v")
        kinds = [next(changes).kind, next(changes).kind]
        assert kinds == ["synced", "set"]
        with pytest.raises(ponos.FencedError):
            first.ack()
    assert stream.info().groups[0].pending == 0


def test_who_waits_wakes_threads_and_is_woken_by_them(client):
    stream = client.stream("s", codec=ponos.json)
    with stream.sink("g") as sink:
        got = []
        threads = [threading.Thread(target=lambda: got.append(next(sink).value)) for _ in range(4)]
        for thread in threads:
            thread.start()
        time.sleep(0.05)
        for number in range(4):
            stream.publish("t", number)
        for thread in threads:
            thread.join(60)
        assert sorted(got) == [0, 1, 2, 3]


@pytest.mark.tier("ci")
def test_ctrl_c_ends_a_call_that_waits(client):
    numbers = client.map("m")
    begun = time.monotonic()
    with pytest.raises(KeyboardInterrupt):
        threading.Timer(0.1, lambda: os.kill(os.getpid(), signal.SIGINT)).start()
        numbers.wait_for(1 << 40)
    assert time.monotonic() - begun < 120, "only its timeout has ended the call"
    assert numbers.set("k", b"v").revision == 1


def test_it_works_where_an_event_loop_runs(run, url):
    """As in a notebook."""

    async def story():
        with ponos.sync.open(url) as client:
            stream = client.stream("s", codec=ponos.json)
            with stream.sink("g") as sink:
                stream.publish("t", 1)
                assert next(sink).ack() is None
        async with ponos.open(url) as client:
            await (await client.map("m")).set("k", b"v")
        await asyncio.sleep(0)

    run(story())


def test_handlers_run_in_threads(client):
    stream, names = client.stream("s", codec=ponos.json), set()
    met = threading.Event()

    def handler(event):
        names.add(threading.current_thread().name)
        if len(names) > 1:
            met.set()
        met.wait(60)
        if event.value == 0 and event.count == 1:
            event.nack(0.001)  # its own answer counts

    stream.publish_batch([ponos.Message("t", number) for number in range(8)])
    with stream.serve("g", handler, from_="first", concurrency=4) as serving:
        until(lambda: serving.counts().done >= 9, "all deliveries", timeout_seconds=20)
        serving.set_concurrency(1)
        assert serving.counts().done == 9
    assert len(names) > 1 and threading.current_thread().name not in names
    serving.close()
    serving.ended()


@pytest.mark.tier("ci")
def test_a_program_that_forgets_to_close_ends_in_order(python, is_full):
    program = """
import ponos, ponos.sync, time
client = ponos.sync.open("memory://forgotten")
stream = client.stream("s", codec=ponos.json)
begun = []
serving = stream.serve("g", lambda event: begun.append(event) or time.sleep(0.01), concurrency=2)
for number in range(100):
    stream.publish("t", number)
while len(begun) < 5:
    time.sleep(0.001)
print("over")
"""
    for _ in range(10 if is_full else 3):
        ended = python(program)
        assert (ended.returncode, ended.stdout, ended.stderr) == (0, "over\n", "")
