"""Random pipelines get the same replies as from a real Redis. PONOS_SEED and PONOS_PIPELINES vary them."""

import os
import random
import time

import pytest
from ponos_testing.redis import running_redis
from wire import Connection, Error, encode

SEED, PIPELINES = int(os.environ.get("PONOS_SEED", "1")), int(os.environ.get("PONOS_PIPELINES", "60"))
# No key expires during a run, and times to live differ by far more than a run takes.
STEP = 10_000_000
LATER = int(time.time()) + 10 * STEP
WRONG = [0, -5, "soon", 2**63]
WORDS = {
    "key": ["a", "b", "ab", "ü", "{t}1", b"\xfc", ":ü", b"", b"\0\r\n"],
    "value": [b"", "text", b"\xff\r\n", 0, 7, -3, "007", "+1", " 1", "-0", "1.5", 2**63 - 1, -(2**63)],
    "seconds": [STEP, 2 * STEP] * 4 + [2**63 - 1, *WRONG],
    "ms": [3000 * STEP, 4000 * STEP] * 4 + [2**63 - 1, *WRONG],
    "at": [LATER, LATER + STEP] * 4 + WRONG,
    "atms": [1000 * LATER, 1000 * (LATER + 2 * STEP)] * 4 + WRONG,
    "glob": ["*", "a*", "?", "[ab]", "[^a]*", "*b", "\\a", "[a-c]?", "{*"],
    "channel": ["a", "ab", "a.b", "a.*", b"\xff"],
}
PHRASES = {
    "option": "||||NX|xx|GET|KEEPTTL|PERSIST|EX seconds|px ms|EXAT at|PXAT atms|EX",
    "flag": "||||NX|XX|gt|LT|NO",
    # GT and LT of equal relative times would depend on the clock.
    "exists": "||NX|XX",
}
ON_KEYS = """GET key|SET key value|SET key value option|SET key value option option|SETNX key value|GETSET key value
    |SETEX key seconds value|PSETEX key ms value|GETEX key option|GETDEL key|APPEND key value|STRLEN key|TYPE key
    |MGET key|MGET key key key|MSET key value key value|DEL key|UNLINK key key|EXISTS key|EXISTS key key key
    |INCR key|DECR key|INCRBY key value|DECRBY key value|TTL key|PTTL key|EXPIRETIME key|PEXPIRETIME key|PERSIST key
    |EXPIRE key seconds exists|PEXPIRE key ms exists|EXPIREAT key at flag flag|PEXPIREAT key atms flag"""
OTHERS = (
    """KEYS glob|DBSIZE|PING|ECHO value|SELECT 0|GET|MSET key value key|EXEC|DISCARD|CLIENT GETNAME|FLUSHDB"""
)
SUBSCRIPTIONS = "SUBSCRIBE channel channel|PSUBSCRIBE glob|UNSUBSCRIBE channel|PUNSUBSCRIBE glob glob"


@pytest.fixture
def redis():
    with running_redis() as server:
        yield server.port


def draw(chance, forms, words=WORDS):
    command = []
    for part in chance.choice(forms.split("|")).split():
        command += (
            draw(chance, PHRASES[part]) if part in PHRASES else [chance.choice(words.get(part, [part]))]
        )
    return command


def comparable(command, reply):
    if isinstance(reply, Error):
        return {"error": reply}
    if command[0] in ("TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME") and isinstance(reply, int) and reply > 0:
        seconds = reply / 1000 if command[0].startswith("P") else reply
        return round((seconds - LATER * ("TIME" in command[0])) / 10_000), "rounded"
    return sorted(reply) if command[0] == "KEYS" else reply


def replies(connection, commands):
    got = list(zip(commands, connection.pipeline(commands), strict=True))
    if commands[0] == ["MULTI"] and isinstance(got[-1][1], list):
        got += zip(commands[1:-1], got.pop()[1], strict=True)
    return [(command, comparable(command, reply)) for command, reply in got]


def speaking(protocol, *connections):
    for connection in connections:
        assert not isinstance(connection.call("HELLO", protocol), Error)
    return connections


@pytest.mark.parametrize("protocol", [2, 3])
def test_random_commands_get_the_replies_of_redis(ring, sidecar, redis, protocol):
    chance = random.Random(f"{SEED} {protocol}")
    theirs, *ours = speaking(protocol, Connection(redis), *(each.connect() for each in ring))
    for _ in range(PIPELINES):
        plain = [draw(chance, ON_KEYS if chance.random() < 0.9 else OTHERS) for _ in range(25)]
        one_key = WORDS | {"key": [chance.choice(WORDS["key"])]}
        atomic, split = (
            [
                ["MULTI"],
                *(draw(chance, ON_KEYS, words) for _ in range(chance.randrange(6))),
                draw(chance, "EXEC|EXEC|DISCARD"),
            ]
            for words in (one_key, WORDS)
        )
        for connection, commands in ((chance.choice(ours), plain), (ours[0], atomic), (ours[2], split)):
            assert replies(connection, commands) == replies(theirs, commands), f"PONOS_SEED={SEED}"


def converse(subscriber, publisher, change, channel):
    subscriber.socket.sendall(encode(*change))
    confirmations = [subscriber.read() for _ in change[1:]]
    counts = publisher.pipeline(
        [["PUBSUB", "NUMSUB", channel], ["PUBSUB", "NUMPAT"], ["PUBLISH", channel, b"\0"]]
    )
    messages = sorted(subscriber.read() for _ in range(counts[-1]))
    return (
        confirmations,
        counts,
        messages,
        sorted(publisher.call("PUBSUB", "CHANNELS")),
        subscriber.call("PING"),
    )


@pytest.mark.parametrize("protocol", [2, 3])
def test_random_subscriptions_get_the_messages_of_redis(ring, redis, protocol):
    chance = random.Random(f"{SEED} {protocol}")
    ours = speaking(protocol, ring[0].connect(), ring[1].connect())
    theirs = speaking(protocol, Connection(redis), Connection(redis))
    changes = [draw(chance, SUBSCRIPTIONS) for _ in range(PIPELINES)]
    for change in [*changes, ["UNSUBSCRIBE", *WORDS["channel"]], ["PUNSUBSCRIBE", *WORDS["glob"]]]:
        channel = chance.choice(WORDS["channel"])
        assert converse(*ours, change, channel) == converse(*theirs, change, channel), f"PONOS_SEED={SEED}"
    last = "UNSUBSCRIBE; SUBSCRIBE a; PUNSUBSCRIBE; UNSUBSCRIBE; GET none"
    assert ours[0].script(last) == theirs[0].script(last)
