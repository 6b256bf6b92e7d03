"""The commands of Redis clients, where a ring differs from one server."""

import asyncio
import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest
from ponos_testing.waiting import until
from sidecars import Sidecar, start_ring

pytestmark = pytest.mark.tier("ci")


def test_pipelined_commands_keep_their_order_for_each_key(sidecar):
    commands, expected = [], []
    for number in range(300):
        key = f"key{number % 20}"
        commands += [["SET", key, number], ["INCR", key], ["GET", key]]
        expected += ["OK", number + 1, b"%d" % (number + 1)]
    assert sidecar.connect().pipeline(commands) == expected


def test_a_changed_time_to_live_ends_the_key_or_saves_it(ring, sidecar):
    client = sidecar.connect()
    client.script("MULTI; SET saved 1 PX 50; PERSIST saved; EXEC; SET ends 1; PEXPIRE ends 100")
    # Each peer has its own reading of the ring's time, so the key need not end on both in the same millisecond.
    other = ring[1].connect()
    until(lambda: client.call("GET", "ends") is None and other.call("GET", "ends") is None, "the expiry")
    assert other.script("KEYS *; TTL saved") == [[b"saved"], -1]
    far = 2**63 - 1
    assert client.script(f"PEXPIREAT saved {far}; INCR saved; PEXPIRETIME saved") == [1, 2, far]


def test_scan_finds_each_key_once_while_they_are_deleted(ring, sidecar):
    client = sidecar.connect()
    keys = [b"k%d" % number for number in range(1100)] + [b"k\xff"]
    assert client.call("MSET", "other", 1, *(word for key in keys for word in (key, 1))) == "OK"
    cursor, found = client.call("SCAN", 0, "MATCH", "k*")
    assert 0 < int(cursor) < 2**53
    assert "invalid cursor" in ring[1].connect().call("SCAN", cursor)
    assert client.call("DEL", *found[-200:]) == 200
    while cursor != b"0":
        cursor, page = sidecar.connect().call("SCAN", cursor, "MATCH", "k*", "COUNT", 50, "TYPE", "string")
        found += page
    assert sorted(found) == sorted(keys)
    assert client.script("SCAN 0 TYPE hash; DBSIZE; FLUSHDB; DBSIZE") == [[b"0", []], 902, "OK", 0]


def test_a_native_peer_has_the_same_keys():
    import ponos

    async def main(sidecar):
        async with ponos.join_ring(sidecar.beside) as peer:
            store, client = await peer.store("users", codec=ponos.text, copies=1), sidecar.connect()
            sidecar.settle(2)
            assert client.call("SET", b"\xff", "binary") == "OK"
            for key in (f"zoë:{number}" for number in range(20)):
                await store.set(key, "1")
                assert client.script(f"INCR {key}; EXPIRE {key} 1000") == [2, 1]
                assert await store.get(key) == "2"
            assert await store.count() == 20
            assert sidecar.http("GET", "stores/users/zo%C3%AB:0").read() == b"2"

    with start_ring(["--name=users", "--copies=1"]) as [sidecar]:
        asyncio.run(main(sidecar))


def test_a_transaction_on_one_key_is_atomic(ring, sidecar):
    def count(member):
        client = member.connect()
        return [client.script("MULTI; INCR n; EXPIRE n 1000; INCR n; EXEC")[-1] for _ in range(30)]

    with ThreadPoolExecutor(6) as threads:
        replies = [reply for each in threads.map(count, ring * 2) for reply in each]
    assert sorted(replies) == [[number, 1, number + 1] for number in range(1, 360, 2)]


def test_a_transaction_over_several_keys_needs_the_option(ring, sidecar):
    for lines in ("SET a 1; SET b 2", "MSET a 1 b 2", "SET a 1; PUBLISH a 1"):
        *_, refusal, count = sidecar.connect().script(f"MULTI; {lines}; EXEC; DBSIZE")
        assert refusal.startswith("EXECABORT") and "--non-atomic-multi" in refusal and count == 0
    client = ring[2].connect()
    assert client.script("MULTI; SET a 1; LPUSH b 1; EXEC")[-1].startswith("EXECABORT")
    assert client.script("MULTI; INCR a; SET b 2; DBSIZE; EXEC")[-1] == [1, "OK", 2]


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("EVAL secret 0", "CL.THROTTLE"),
        ("EVALSHA secret 0", "no scripts"),
        ("WATCH secret", "MULTI on one key"),
        ("CLUSTER SLOTS", "single server"),
        ("HSET a b secret", "strings"),
        ("SELECT 1", "database 0"),
        ("CONFIG SET requirepass secret", "CONFIG GET"),
        ("CLIENT TRACKING ON", "SETNAME"),
    ],
)
def test_an_unsupported_command_says_so(ring, line, advice):
    refusal, pong = ring[0].connect().script(f"{line}; PING")
    assert "support" in refusal and advice in refusal and "secret" not in refusal and pong == "PONG"


def test_an_unknown_outcome_is_an_error_that_clients_do_not_retry():
    import redis

    with start_ring(["--copies=1"], ["--copies=1"], timeout="1s") as (sidecar, other):
        sets = [["SET", key, 1] for key in range(30)]
        until(lambda: set(sidecar.connect().pipeline(sets)) == {"OK"}, "the store's owners")
        sidecar.settle(2)
        replies = []

        def misses_an_owner():
            other.process.send_signal(signal.SIGSTOP)
            os.waitpid(other.process.pid, os.WUNTRACED)
            replies[:] = sidecar.connect().pipeline(sets)
            if set(replies) == {"OK"}:  # the store's partitions have not moved to it yet
                other.process.send_signal(signal.SIGCONT)
            return set(replies) != {"OK"}

        until(misses_an_owner, "keys of the other peer")
        assert {reply.split()[0] for reply in replies} == {"OK", "UNCERTAIN"}
        key = next(key for key, reply in enumerate(replies) if reply != "OK")
        assert sidecar.connect().call("GET", key).startswith("TRYAGAIN")
        assert sidecar.http("GET", f"stores/default/{key}").status == 503

        client = redis.Redis("127.0.0.1", sidecar.ports["resp"])
        before = client.info()["total_commands_processed"]
        with pytest.raises(redis.ResponseError, match="UNCERTAIN"):
            client.mset({key: 1})
        assert client.info()["total_commands_processed"] == before + 2

        limit = "limits/api/ann?rate=1/h&mode=exact"
        assert sidecar.http("POST", limit).status in (500, 503)
        assert b'"degraded":true' in sidecar.http("POST", f"{limit}&when_down=allow").read()


def test_throttle_counts_once_for_all_sidecars(ring):
    replies = [member.connect().call("CL.THROTTLE", "ann", 2, 1, 3600) for member in [*ring, ring[0]]]
    assert [reply[:4] for reply in replies[:3]] == [[0, 3, 2, -1], [0, 3, 1, -1], [0, 3, 0, -1]]
    assert replies[3] == [1, 3, 0, pytest.approx(3600, abs=100), pytest.approx(10800, abs=100)]
    assert ring[1].http("POST", "limits/default/ann?rate=1/h:3").status == 429
    client = ring[0].connect()
    assert client.call("CL.THROTTLE", "bob", 2, 1, 3600, 0) == [0, 3, 3, -1, 0]
    for wrong in ("2 0 1", "2 1 0", "-2 1 1", "2 1 1 4", f"{2**63 - 1} 1 {2**63 - 1}"):
        assert client.script(f"CL.THROTTLE bob {wrong}")[0].startswith("ERR"), wrong


def test_a_slow_subscriber_is_disconnected_at_its_first_gap():
    with Sidecar() as sidecar:
        subscriber, publisher, count = sidecar.connect(), sidecar.connect(), 400
        subscriber.call("SUBSCRIBE", "news")
        for number in range(count):
            publisher.call("PUBLISH", "news", str(number).ljust(250_000))
        with pytest.raises(EOFError):
            for number in range(count):
                assert int(subscriber.read()[2]) == number
        assert b'gaps_total{port="resp"} 1' in sidecar.probe("/metrics").read()
