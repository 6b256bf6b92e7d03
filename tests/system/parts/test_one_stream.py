"""A stream with parts acts as one, on engines whose parts answer at different times."""

import asyncio
import subprocess

import ponos
import ponos.sync
import pytest
from ponos_testing.programs import find_program
from ponos_testing.redis import running_redis

pytestmark = pytest.mark.tier("ci")


def test_a_merge_orders_the_events_of_all_parts(engine):
    async def merged():
        async with ponos.open(engine.url) as client:
            streams = [await client.stream(name, parts=8, codec=ponos.json) for name in ("left", "right")]
            for number in range(24):
                await streams[number % 2].publish("step", number, key=f"key{number % 10}")
                await asyncio.sleep(0.01)  # Events of one millisecond have no order.
            # A new client has none of the events in its memory.
            async with ponos.open(engine.url) as other:
                streams = [await other.stream(name, codec=ponos.json) for name in ("left", "right")]
                async with ponos.merge(streams, from_="first", max_wait=600) as events:
                    return [await asyncio.wait_for(anext(events), 60) for _ in range(20)]

    events = asyncio.run(merged())
    assert [event.item.at for event in events] == sorted(event.item.at for event in events)
    assert not any(event.late for event in events)


def test_no_publish_succeeds_into_the_parts_of_a_destroyed_stream(engine):
    async def outcomes():
        async with ponos.open(engine.url) as old, ponos.open(engine.url) as new:
            stale = await old.stream("orders", parts=8)
            await stale.publish("order", b"")
            await new.destroy_stream("orders")
            await new.stream("orders", parts=4)
            publishes = [stale.publish("order", b"", key=f"key{number % 2}") for number in range(12)]
            return await asyncio.gather(*publishes, return_exceptions=True)

    assert all(isinstance(outcome, ponos.InvalidError) for outcome in asyncio.run(outcomes()))


def test_a_part_without_its_data_is_named_until_the_stream_is_opened(tmp_path):
    with running_redis() as server:
        with ponos.sync.open(server.patient_url) as client:
            orders = client.stream("orders", parts=4)
            for number in range(20):
                orders.publish("order", b"", key=f"key{number}")
        lose_part = "return redis.call('DEL', unpack(redis.call('KEYS', '*#2of4~*')))"
        subprocess.run([find_program("redis-cli"), "-u", server.url, "EVAL", lose_part, "0"], check=True)
        with ponos.sync.open(server.patient_url) as client:
            with pytest.raises(ponos.UnavailableError, match="part 2 of 4"):
                client.stream("orders", inspect=True).info()
            with pytest.raises(ponos.NotFoundError, match="part 2 of 4"):
                client.export_scope("orders", tmp_path / "refused")
            client.stream("orders")
            assert 0 < client.export_scope("orders", tmp_path / "rest").events < 20
