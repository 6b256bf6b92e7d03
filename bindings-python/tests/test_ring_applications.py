"""Commands with state, channels, the limiter and pub/sub, as Python has them."""

import asyncio
import gc
import math
import time
from contextlib import suppress
from datetime import timedelta

import ponos
import ponos.sync
import pytest

URL = "ring://127.0.0.1:0?partitions=16&timeout=30s"


def add(command):
    command.keep((command.state or 0) + command.payload)
    return command.state


def test_plain_and_async_handlers_of_a_key_run_one_at_a_time(run):
    async def add_slowly(command):
        assert isinstance(command, ponos.Command) and not hasattr(command, "progress")
        assert abs(command.now - time.time()) < 600
        total = (command.state or 0) + command.payload
        await asyncio.sleep(0.001)
        command.keep(total, ttl=timedelta(hours=1))
        assert command.ttl == pytest.approx(3600, abs=1)
        return total

    async def story():
        async with ponos.join_ring(URL) as ring:
            store = await ring.store("sums", codec=ponos.json)
            async with store.define({"add": add, "slowly": add_slowly}):
                sums = await asyncio.gather(*(store.apply(name, "k", 1) for name in ["add", "slowly"] * 20))
            assert sorted(sums) == list(range(1, 41))

    run(story())


def test_a_result_that_cannot_be_encoded_leaves_the_state(run):
    async def story():
        async with ponos.join_ring(URL) as ring:
            store = await ring.store("sums", codec=ponos.json)
            async with store.define({"odd": lambda command: {add(command)}}):
                with pytest.raises(ponos.ConflictError, match="cannot be encoded"):
                    await store.apply("odd", "k", 1)
            assert await store.get("k") is None

    run(story())


def test_all_of_them_work_without_an_event_loop():
    with ponos.sync.join_ring(URL) as ring:
        store = ring.store("sums", codec=ponos.json)
        with store.define({"add": add}, mode="fast"):
            assert [store.apply("add", "k", 2) for _ in range(2)] == [2, 4]
        limiter = ring.limiter("api", 5, 3600).also(1, timedelta(days=1))
        assert ring.take_all([(limiter, "ann")])
        assert not limiter.take("ann")
        with pytest.raises(TypeError, match="a limiter with a key"):
            ring.take_all([("ann", limiter)])
        channel = ring.channel("c", codec=ponos.text)
        assert channel.receive() == [ponos.ChannelUp(channel.peers()[0].id)]
        channel.send(ring.address, "hello")
        assert channel.receive()[-1].payload == "hello"
        news = ring.pubsub("news", codec=ponos.text)
        with news.subscribe("a.>") as subscription:
            news.publish("a.b", "hello")
            assert next(subscription).to_dict() == {"topic": "a.b", "payload": "hello"}
        assert news.publish("a.b", "nobody").subscribers == 0


def test_times_to_wait_are_rounded_up():
    with ponos.sync.join_ring(URL) as ring:
        thirds = ring.limiter("thirds", 3, 1000, burst=1)
        assert thirds.take("k").reset_after == 333.334
        refusal = thirds.take("k")
        assert 200 < refusal.retry_after <= 333.334
        assert refusal.retry_after_seconds == math.ceil(refusal.retry_after)
        quick = ring.limiter("quick", 300, 1, burst=1)
        for _ in range(30):
            if not (decision := quick.take("k")):
                time.sleep(decision.retry_after)
                assert quick.take("k")


@pytest.mark.parametrize("of", ["subscription", "channel"])
def test_a_cancelled_wait_loses_nothing(run, of):
    async def story():
        async with ponos.join_ring(URL) as ring:
            if of == "channel":
                channel = await ring.channel("c", codec=ponos.json)
                receive, send, to = channel.receive, channel.send, ring.address
                assert [event.kind for event in await receive()] == ["up"]
            else:
                news = await ring.pubsub("news", codec=ponos.json)
                receive, send, to = (await news.subscribe("t")).batches().__anext__, news.publish, "t"
            for number in range(30):
                waiting = asyncio.create_task(receive())
                await asyncio.sleep(0)
                await send(to, number)
                time.sleep(0.002)  # noqa: ASYNC251 (the answer gets on its way, and the loop does not see it)
                waiting.cancel()
                events = []
                with suppress(asyncio.CancelledError):
                    events = await waiting
                assert [event.payload for event in events or await receive()] == [number]

    run(story())


def test_an_undecodable_message_loses_no_other(run):
    async def story():
        async with ponos.join_ring(URL) as ring:
            raw, news = await ring.pubsub("news"), await ring.pubsub("news", codec=ponos.json)
            async with news.subscribe("t") as subscription:
                for payload in [b"1", b"{", b"3", b"4"]:
                    await raw.publish("t", payload)
                first, bad, third = [await anext(subscription) for _ in range(3)]
            assert (first.payload, bad.topic, third.payload) == (1, "t", 3)
            with pytest.raises(ponos.InvalidError, match="cannot read"):
                _ = bad.payload
            assert [event async for event in subscription] == []

    run(story())


def test_a_channel_or_a_subscription_keeps_its_peer_running():
    channel = ponos.sync.join_ring(URL).channel("c")
    ring = ponos.sync.join_ring(URL)
    address, subscription = ring.address, ring.pubsub("news").subscribe("t")
    del ring
    gc.collect()
    with ponos.sync.connect_ring(f"ring://{address}") as client:
        client.pubsub("news").publish("t", b"hello")
        assert next(subscription).payload == b"hello"
    assert channel.peers()[0].live
