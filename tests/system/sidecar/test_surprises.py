"""What libraries and operators would not notice by themselves."""

import json
import subprocess
import sys

import pytest
from ponos_testing.waiting import until
from sidecars import ALONE, COMMAND, Sidecar, start_ring
from test_http import event

pytestmark = pytest.mark.tier("ci")


def metric(sidecar, name):
    """The sum of all lines that begin so."""
    lines = sidecar.probe("/metrics").read().decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(name))


def test_refused_commands_are_counted_by_name_and_logged_once(capfd):
    with Sidecar() as sidecar:
        sidecar.connect().script("HSET a b c; hset a b c; EVAL secret 0; hunter2; MULTI; DEL a; DEL b; EXEC")
        for command, count in (("hset", 2), ("eval", 1), ("other", 1), ("exec", 1)):
            assert metric(sidecar, f'ponos_sidecar_refused_commands_total{{command="{command}"') == count
    log = capfd.readouterr().err
    assert log.count("a command was refused") == 4 and "hunter2" not in log


def test_sidecars_whose_options_differ_say_so():
    with start_ring([], ["--copies=1"]) as sidecars:
        for sidecar in sidecars:
            until(lambda own=sidecar: "--copies" in " ".join(own.status()["problems"]), "the difference")
        words = [COMMAND, "ring", "status", "--url", f"ring://{sidecars[0].addresses['peer']}/shop"]
        assert "--copies" in subprocess.run(words, capture_output=True, text=True, check=False).stdout


def test_a_pipeline_on_one_key_shares_its_calls_to_the_ring(sidecar):
    client = sidecar.connect()
    assert client.pipeline([["INCR", "a"]] * 2_000) == list(range(1, 2_001))
    assert client.call("SET", "b", 0) == "OK"
    before = metric(sidecar, "ponos_calls_total")
    assert client.pipeline([["INCR", "b"], ["GET", "b"], ["INCRBY", "b", "x"]] * 500)[-3:-1] == [500, b"500"]
    assert 0 < metric(sidecar, "ponos_calls_total") - before < 100


def test_one_subscribe_takes_many_channels(ring):
    subscriber, channels = ring[0].connect(), [b"room %d" % number for number in range(2_000)]
    replies = [subscriber.call("SUBSCRIBE", *channels), *(subscriber.read() for _ in channels[1:])]
    assert replies == [[b"subscribe", channel, count] for count, channel in enumerate(channels, 1)]
    assert ring[1].connect().call("PUBLISH", channels[-1], 1) == 1
    assert subscriber.read() == [b"message", channels[-1], b"1"]
    subscriber.close()


SCRIPT = """
import sys, ponos.sync
ring = ponos.sync.connect_ring(sys.argv[1])
for _ in range(int(sys.argv[3])):
    ring.pubsub("default").publish(sys.argv[2], b"1")
"""


def test_a_script_that_publishes_and_ends_disconnects_no_subscriber():
    with Sidecar(f"{ALONE}&lost_after=5s") as sidecar:
        subscribers = {channel: sidecar.connect() for channel in (b"news", b"other")}
        for channel, subscriber in subscribers.items():
            subscriber.call("SUBSCRIBE", channel)
        # The second script does not wait for its last messages. When its end is a gap, the end of the first one was noticed too.
        witness = sidecar.http("GET", "topics/last")
        url = f"ring://{sidecar.addresses['peer']}/shop"
        for topic, count in (("news", "3"), ("last", "200")):
            subprocess.run([sys.executable, "-c", SCRIPT, url, topic, count], check=True)
        while event(witness)[0] != "gap":
            pass
        assert [subscribers[b"news"].read() for _ in range(3)] == [[b"message", b"news", b"1"]] * 3
        for channel, subscriber in subscribers.items():
            assert sidecar.connect().call("PUBLISH", channel, 2) == 1
            assert subscriber.read() == [b"message", channel, b"2"]


def test_the_end_of_an_http_member_that_has_had_messages_is_a_gap_for_its_group(ring):
    with ring[0].http("GET", "topics/work?group=a") as staying:
        with ring[1].http("GET", "topics/work?group=a") as leaving:
            for _ in range(2):
                assert json.load(ring[2].http("POST", "topics/work", b"1"))["subscribers"] == 1
            assert [event(leaving)[0] for _ in range(2)] == ["subscribed", "message"]
        assert [event(staying)[0] for _ in range(3)] == ["subscribed", "message", "gap"]


def test_clients_get_the_settings_that_they_ask_for_at_their_start():
    with Sidecar(f"{ALONE}&max_memory=64MiB", "--probes=::1:0") as sidecar:
        client = sidecar.connect()
        assert client.call("CONFIG", "GET", "maxmemory") == [b"maxmemory", b"%d" % 2**26]
        assert b"maxmemory-policy" in client.call("CONFIG", "GET", "max*")
        assert client.call("CONFIG", "GET", "databases") == [b"databases", b"1"]
        for line in (b"redis_version:", b"loading:0", b"role:master", b"maxmemory_policy:noeviction"):
            assert line in client.call("INFO")
