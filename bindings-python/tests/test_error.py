"""Errors: one class for each kind, that are what Python's own code expects."""

import builtins
import pickle
import re
import shutil
from datetime import datetime, timedelta
from pathlib import Path

import ponos
import pytest
from ponos.error import make

KINDS = {
    "invalid": (ponos.InvalidError, ValueError),
    "not_found": (ponos.NotFoundError, Exception),
    "conflict": (ponos.ConflictError, Exception),
    "closed": (ponos.ClosedError, Exception),
    "timeout": (ponos.TimeoutError, builtins.TimeoutError),
    "unavailable": (ponos.UnavailableError, ConnectionError),
    "quorum": (ponos.QuorumError, Exception),
    "limited": (ponos.LimitedError, Exception),
    "fenced": (ponos.FencedError, Exception),
    "internal": (ponos.InternalError, Exception),
}


@pytest.mark.parametrize("kind", KINDS)
def test_a_kind_is_a_class(kind):
    error = make(kind, "no", "map.set", "m", True)
    ours, theirs = KINDS[kind]
    assert type(error) is ours
    assert isinstance(error, (theirs, ponos.PonosError))
    assert (error.kind, error.message, error.operation, error.object) == (kind, "no", "map.set", "m")
    assert error.maybe_applied is True
    assert str(error) == 'map.set "m": no (the write may have been applied)'
    again = pickle.loads(pickle.dumps(error))
    assert (type(again), vars(again), str(again)) == (ours, vars(error), str(error))


def test_an_error_of_the_core_has_all_five(run, url):
    async def story():
        async with ponos.open(url) as client:
            m = await client.map("prices")
            await m.set("btc", b"1")
            with pytest.raises(ponos.ConflictError) as caught:
                await m.set("btc", b"2", if_absent=True)
            error = caught.value
            assert (error.kind, error.operation, error.object) == ("conflict", "map.set", "prices")
            assert error.maybe_applied is False
            assert 'key "btc"' in error.message
            with pytest.raises(ValueError, match="not a number"):
                await m.set("btc", b"x")
                await m.incr("btc")
            with pytest.raises(ConnectionRefusedError):
                raise ConnectionRefusedError from error

    run(story())


@pytest.mark.parametrize(
    ("bad", "says"),
    [
        ("memry://", "known are memory://"),
        ("memory://?max_valeu=3", "max_value"),
        ("no url at all", "memory://"),
        ("memory://?timeout=soon", "timeout"),
    ],
)
def test_a_typo_in_a_url_is_told(run, bad, says):
    async def story():
        with pytest.raises(ponos.InvalidError, match=says):
            await ponos.open(bad)

    run(story())


def test_a_deadline_that_passes_is_a_timeout(run):
    async def story():
        async with ponos.open("memory://?timeout=50ms") as client:
            m = await client.map("m")
            with pytest.raises(TimeoutError) as caught:
                await m.wait_for(1 << 40)
            assert isinstance(caught.value, ponos.TimeoutError)
            assert (caught.value.operation, caught.value.object) == ("map.wait_for", "m")

    run(story())


def test_a_wrong_argument_is_named_with_what_is_wanted(run, url):
    async def story():
        async with ponos.open(url) as client:
            raw, text = await client.map("raw"), await client.map("text", codec=ponos.text)
            no_text = r'"raw": the key must be text, not '
            for read in (raw.get, raw.__getitem__, raw.entry):
                with pytest.raises(TypeError, match=rf"^map\.(get|entry) {no_text}1$"):
                    read(1)
            with pytest.raises(TypeError, match=no_text + r"\{7\}$"):
                raw.get({7})
            with pytest.raises(TypeError, match=no_text + r"<object object at .*"):
                await raw.set(object(), b"")
            with pytest.raises(TypeError, match=r"are bytes, not str: 'a value'$"):
                await raw.set("k", "a value")
            with pytest.raises(TypeError, match=r"are str, not list: \[0, 1, 2, 3, 4, 5, \.\.\.\]$"):
                await text.list_append("k", [list(range(1000))])

    run(story())


def test_a_time_to_live_is_refused_in_seconds(run, url):
    async def story():
        async with ponos.open(url) as client:
            m = await client.map("m")
            for call in (m.set("k", b"", ttl=-3), m.touch("k", -3), m.txn().touch("k", -3).commit()):
                with pytest.raises(
                    ponos.InvalidError, match=r"the time to live is -3 s and must be from 0\.001 s to"
                ):
                    await call
            for ttl, shown in [(0, "0 s"), (1e-4, "0.0001 s"), (1e10, "10000000000 s")]:
                with pytest.raises(ponos.InvalidError, match=f"is {shown} and"):
                    await m.set("k", b"", ttl=ttl)
            with pytest.raises(TypeError, match='ttl must be a number, not "soon"'):
                await m.set("k", b"", ttl="soon")
            await m.set("k", b"", ttl=0.001)

    run(story())


def test_errors_speak_python(run, url):
    """Options, units and numbers are those that the caller wrote."""

    async def story():
        async with ponos.open(url) as client:
            m, s = await client.map("m"), await client.stream("s")
            await (await s.sink("h", ack_wait=20, backoff=[0.5, 2])).close()
            big = 2**200
            cases = [
                (
                    lambda: m.set("k", b"", if_revision=2**64),
                    f"if_revision={2**64} must be from 0 to {2**64 - 1}",
                ),
                (
                    lambda: m.set("k", b"", if_revision=-big),
                    f"if_revision={-big} must be from 0",
                ),
                (lambda: m.set("k", b"", if_absent="yes"), "if_absent must be true or false"),
                (lambda: m.set("k", b"", ttl=timedelta(seconds=-5)), "the time to live is -5 s and must be"),
                (lambda: m.incr("n", timedelta(seconds=5)), "by must be a whole number, not 5 s"),
                (lambda: m.incr("n", 1 << 63), f"by={1 << 63} must be from {-(1 << 63)} to {(1 << 63) - 1}"),
                (lambda: m.incr("n", None), "by must be a whole number"),
                (lambda: client.scope(None).map("q"), "must have 1 to"),
                (lambda: client.scope(5).map("q"), "scope must be text, not 5"),
                (lambda: client.map("q", watch_queue=-1), "watch_queue=-1 must be from 0"),
                (lambda: client.stream("q", max_len=0), "max_len=0"),
                (lambda: client.stream("q", when_behind="x"), "when_behind is one of"),
                (lambda: s.publish("t", b"", dedup_id=5), "dedup_id must be text, not 5"),
                (lambda: s.publish("t", b"", dedup_id="x" * 2000), "the dedup_id has 2000 bytes"),
                (
                    lambda: s.publish("t", b"", headers={1: "b"}),
                    "headers must be names and values, not {1: 'b'}",
                ),
                (lambda: s.publish("t", b"", delay=1e9), "the delay is 1000000000 s"),
                (
                    lambda: s.publish_batch([{"topic": "a", "payload": b""}]),
                    "a message must be a Message, not a record",
                ),
                (lambda: s.sink("g", ack_wait=0), "ack_wait=0 s must be between 0.001 s and 86400 s"),
                (lambda: s.sink("g", max_in_flight=0), "max_in_flight=0 must be"),
                (
                    lambda: s.sink("h", ack_wait=30, backoff=[1]),
                    "ack_wait=20 s, not 30 s and backoff=0.5 s, 2 s, not",
                ),
                (
                    lambda: s.reader(from_=7),
                    'from_ must be "first", "end", a datetime with a time zone, {"behind": id}, {"time": seconds} or',
                ),
                (
                    lambda: s.reader(from_=datetime(2026, 1, 2)),
                    'a datetime with a time zone, {"behind": id}, {"time": seconds} or {"last": number}, not datetime',
                ),
                (
                    lambda: s.reader(from_={"time": datetime(2026, 1, 2)}),
                    "time must be a number or a datetime with a time zone, not datetime.datetime(2026, 1, 2",
                ),
                (lambda: s.reader(from_={"last": -1}), "last=-1 must be from 0"),
                (lambda: m.watch(prefix=5), "prefix must be text, not 5"),
                (lambda: m.watch(from_=1.5), "from_ must be a whole number"),
            ]
            for call, says in cases:
                with pytest.raises((TypeError, OverflowError, ponos.PonosError)) as why:
                    await call()
                assert says in str(why.value)
                assert not re.search(r"\b[a-z]+[A-Z]|\d ms|\bu64|\busize", str(why.value)), why.value

    run(story())


def test_a_package_with_another_library_says_so_when_it_is_imported(tmp_path, python):
    shutil.copytree(Path(ponos.__file__).parent, tmp_path / "ponos")
    records = tmp_path / "ponos/records.py"
    records.write_text(re.sub('SCHEMA = ".*"', 'SCHEMA = "another"', records.read_text()))
    said = python(f"import sys; sys.path.insert(0, {str(tmp_path)!r}); import ponos").stderr
    assert re.search(
        "ImportError: ponos has another library than its package: [0-9a-f]{16}, not another", said
    )


def test_the_name_in_an_error_is_escaped():
    assert str(make("invalid", "no", "client.map", "é\r\n", False)) == r'client.map "é\r\n": no'
