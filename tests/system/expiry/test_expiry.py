"""Settings and expiry on real engines. With `-s`, pytest shows the client's memory."""

import asyncio
import re
from pathlib import Path

import ponos
import ponos.sync
import pytest
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import until, until_async

pytestmark = pytest.mark.tier("ci")

STREAMS_AT_ONCE = 50
STREAMS_PER_ROUND = 1_000 if IS_FULL else 200
ROUND_COUNT = 10 if IS_FULL else 1
#: The allocator keeps some of what was freed. A stream that stays open takes over 10 KiB.
MAX_GROWTH_KIB_PER_STREAM = 1


def resident_kib():
    return int(re.search(r"RssAnon:\s*(\d+)", Path("/proc/self/status").read_text())[1])


async def visit(client, number):
    """A stream for one visit. Half of them are never closed, and some have a group or are never written."""
    stream = await client.stream(f"visit-{number}", **{"ttl" if number % 3 else "sliding_ttl": 3})
    if number % 10 == 1:
        await (await stream.sink("browser")).close()
    if number % 10:
        await stream.publish("page", b"x" * 500, dedup_id="first")
    if number % 2:
        await stream.release()


@pytest.mark.tier("long")
def test_streams_that_have_expired_leave_nothing(engine, caplog):
    async def main():
        async with ponos.open(engine.url) as client:

            async def has_only_the_map():
                return len((await client.objects()).objects) == 1

            await (await client.map("kept")).set("k", b"v")
            before = engine.count_stored and engine.count_stored()
            memory = []
            for start in range(0, ROUND_COUNT * STREAMS_PER_ROUND, STREAMS_PER_ROUND):
                for first in range(start, start + STREAMS_PER_ROUND, STREAMS_AT_ONCE):
                    await asyncio.gather(*(visit(client, first + at) for at in range(STREAMS_AT_ONCE)))
                await until_async(has_only_the_map, poll_seconds=0.5)
                memory.append(resident_kib())
            if engine.count_stored:
                await until_async(
                    lambda: engine.count_stored() == before,
                    lambda: f"{engine.count_stored()} is not {before}",
                    poll_seconds=1,
                )
            return memory

    memory = asyncio.run(main())
    print(f"KiB after each {STREAMS_PER_ROUND} streams: {memory}")
    assert not [line for line in caplog.messages if "lost" in line]
    if IS_FULL:
        half = ROUND_COUNT // 2
        assert max(memory[half:]) - max(memory[:half]) < MAX_GROWTH_KIB_PER_STREAM * half * STREAMS_PER_ROUND


def test_settings_and_deadlines_go_through_an_export(engine, tmp_path):
    def settings(client):
        return client.scope("shop").stream("s").info(), client.map_info("shop", "m")

    def comparable(stream, map_):
        return (
            stream.max_len,
            stream.max_age,
            stream.sliding_ttl,
            stream.expires,
            map_.ttl,
            map_.expires,
            map_.log_len,
        )

    with ponos.sync.open("memory://source?log_len=500") as source:
        source.scope("shop").stream("s", max_len=2, max_age=7200, sliding_ttl=3600).publish("t", b"1")
        source.scope("shop").map("m", ttl=3600).set("k", b"v")
        source.export_scope("shop", tmp_path / "first")
        expected = comparable(*settings(source))
    assert None not in expected
    with ponos.sync.open(engine.url) as client, ponos.sync.open("memory://target") as target:
        client.import_scope("shop", tmp_path / "first")
        client.export_scope("shop", tmp_path / "second")
        target.import_scope("shop", tmp_path / "second")
        assert comparable(*settings(client)) == comparable(*settings(target)) == expected


def test_a_client_with_the_default_log_len_changes_none(engine):
    with ponos.sync.open(engine.url, log_len=50_000) as owner, ponos.sync.open(engine.url) as other:
        owner.map("m").set("k", b"1")
        other.map("m").set("k", b"2")
        assert other.map_info("m", "m").log_len == 50_000


def test_the_end_of_a_block_ends_only_its_own_handles(engine):
    with ponos.sync.open(engine.url) as client, ponos.sync.open(engine.url) as other:
        flags = client.map("flags")
        orders = client.stream("orders").sink("billing")
        with client.pool("jobs").work({"echo": lambda job: job.payload}):
            with client.map("flags"), client.stream("orders"), client.pool("jobs"):
                pass
            assert other.pool("jobs").enqueue("echo", b"hello").result(timeout=120) == b"hello"
        other.map("flags").set("payments", b"off")
        other.stream("orders").publish("created", b"7")
        until(lambda: flags.get("payments") == b"off")
        assert next(orders).value == b"7"


def test_a_slow_loop_gets_no_event_that_has_expired_meanwhile():
    with ponos.sync.open("memory://slow-loop?clock=test") as client:
        stream = client.stream("s", max_age=3600)
        reader = stream.reader()
        batches = stream.reader().batches()
        stream.publish_batch([ponos.Message("t", b"v")] * 5)
        assert (next(reader).value, len(next(batches))) == (b"v", 5)
        client.advance(3601)
        assert next(reader).count == 4


def test_a_max_age_below_a_millisecond_is_refused():
    with ponos.sync.open("memory://") as client, pytest.raises(ponos.InvalidError, match="check its unit"):
        client.stream("s", max_age=0.0001)
