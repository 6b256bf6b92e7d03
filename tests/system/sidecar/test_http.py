"""Stores, limits and topics over HTTP."""

import json

import pytest
from ponos_testing.waiting import until
from sidecars import start_ring

pytestmark = pytest.mark.tier("ci")


def event(stream):
    fields = {}
    while "data" not in fields:
        name, value = stream.readline().decode().removeprefix("\n").partition(":")[::2]
        assert not stream.isclosed()
        fields[name] = value.strip()
    return fields.get("event", "message"), json.loads(fields["data"])


def test_etags_make_reads_and_writes_conditional(ring):
    one, other, path = ring[0].http, ring[1].http, "stores/files/a/b%20c"
    assert [one("GET", path).status, one("PUT", path, b"0", if_match="*").status] == [404, 412]
    first = one("PUT", path, b"\xff", if_none_match="*").headers["etag"]
    assert other("PUT", path, b"2", if_none_match="*").status == 412
    found = other("GET", path)
    assert (found.read(), found.headers["etag"]) == (b"\xff", first)
    assert other("GET", path, if_none_match=f'"other", W/{first}').status == 304
    second = other("PUT", path, b"2", if_match=first).headers["etag"]
    assert [one(method, path, if_match=first).status for method in ("GET", "PUT", "DELETE")] == [412] * 3
    assert one("GET", path, if_none_match=first).read() == b"2"
    assert json.load(one("GET", "stores/files")) == {"keys": ["a/b c"]}
    assert json.load(one("GET", "stores/files?after=a/b+c")) == {"keys": []}
    assert [one("DELETE", path, if_match=second).status, other("HEAD", path).status] == [204, 404]


def test_keys_count_and_expire(sidecar):
    assert [json.load(sidecar.http("POST", "stores/default/n?incr=5&ttl=1h")) for _ in range(2)] == [5, 10]
    assert sidecar.connect().call("TTL", "n") == pytest.approx(3600, abs=100)
    assert sidecar.http("PUT", "stores/default/n?ttl=50ms", b"1").status == 204
    until(lambda: sidecar.http("GET", "stores/default/n").status == 404, "the expiry")


def test_a_refusal_is_a_429_with_the_time_to_wait(ring):
    http, path = ring[0].http, "limits/api/ann?rate=1000/s,3/3h"
    assert [http("GET", f"{path}&cost=3").status for _ in range(2)] == [200, 200]
    assert [json.load(member.http("POST", path))["remaining"] for member in ring] == [2, 1, 0]
    refusal = http("POST", path)
    assert refusal.status == 429
    assert (
        3_500_000
        < json.load(refusal)["retry_after_ms"]
        <= 1000 * int(refusal.headers["retry-after"])
        <= 3_600_000
    )
    assert [http("POST", path + more).status for more in ("&refund=1", "", "&wait=1s")] == [200, 200, 429]
    assert [http("DELETE", path).status, http("POST", f"{path}&cost=3").status] == [204, 200]
    assert [http("POST", "limits/api/bob?rate=1/100ms&wait=30s").status for _ in range(2)] == [200, 200]


def test_topics_are_server_sent_events_and_channels(ring):
    with ring[0].http("GET", "topics/orders.*") as stream:
        assert (stream.headers["content-type"], event(stream)) == ("text/event-stream", ("subscribed", {}))
        assert json.load(ring[1].http("POST", "topics/other", b"1"))["subscribers"] == 0
        assert json.load(ring[1].http("POST", "topics/orders.new", b"\n\nevent: gap"))["subscribers"] == 1
        assert ring[1].connect().call("PUBLISH", "orders.paid", b"\xff") == 1
        assert event(stream) == ("message", {"topic": "orders.new", "payload": "\n\nevent: gap"})
        assert event(stream) == ("message", {"topic": "orders.paid", "payload": {"base64": "/w=="}})
    until(lambda: ring[1].connect().call("PUBLISH", "orders.new", 1) == 0, "the unsubscribe")
    with ring[0].http("GET", "topics/jobs?group=a"), ring[1].http("GET", "topics/jobs?group=a"):
        assert json.load(ring[2].http("POST", "topics/jobs", b"1"))["subscribers"] == 1


def test_a_client_that_reconnects_gets_a_gap(ring):
    with ring[0].http("GET", "topics/news", last_event_id="0") as stream:
        assert [event(stream), event(stream)] == [("subscribed", {}), ("gap", {"count": None})]


def test_the_death_of_a_publisher_is_a_gap_on_both_ports():
    with start_ring([], []) as (sidecar, publisher):
        stream, subscriber = sidecar.http("GET", "topics/news"), sidecar.connect()
        subscriber.call("SUBSCRIBE", "news")
        assert publisher.connect().call("PUBLISH", "news", 1) == 2
        assert subscriber.read() == [b"message", b"news", b"1"]
        publisher.process.kill()
        assert subscriber.input.read() == b""
        assert [event(stream)[0] for _ in range(3)] == ["subscribed", "message", "gap"]


@pytest.mark.parametrize(
    ("line", "status", "said"),
    [
        ("PUT stores/a/b?tll=1s", 400, '"ttl"'),
        ("PUT stores/a/b?ttl=60", 400, "unit"),
        ("GET stores/a/%ff", 400, "UTF-8"),
        ("GET stores/a/", 400, "empty"),
        ("POST stores/a/b", 400, "incr"),
        ("PATCH stores/a/b", 405, "PUT"),
        ("POST limits/a/b", 400, "rate=100/m"),
        ("POST limits/a/b?rate=1/s&cost=2", 400, "burst"),
        ("POST topics/a.*", 400, "topic"),
        ("GET metrics", 404, "/v1/status"),
    ],
)
def test_a_wrong_request_gets_its_cause(ring, line, status, said):
    response = ring[0].http(*line.split())
    assert response.status == status and said in json.load(response)["error"]
