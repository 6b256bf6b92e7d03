"""The core's log records in Python's logging."""

import logging
import time

import ponos
import pytest
from ponos_testing.waiting import until


def test_records_come_when_they_are_asked_for(run, url, caplog):
    async def story(name):
        async with ponos.open(url) as client:
            await client.map(name)

    caplog.set_level(logging.DEBUG)
    run(story("silent"))
    ponos.enable_logging("debug")
    try:
        run(story("loud"))
        until(lambda: "loud" in caplog.text)
    finally:
        ponos.disable_logging()
    run(story("silent-again"))
    records = [record for record in caplog.records if record.name.startswith("ponos.")]
    assert "silent" not in caplog.text
    assert {record.levelno for record in records} <= {logging.DEBUG, logging.INFO}
    assert any(record.name == "ponos.map.shared" and "keys=0" in record.getMessage() for record in records)
    ponos.disable_logging()


def test_the_level_may_be_changed_and_must_be_known(run, url, caplog):
    caplog.set_level(1)
    with pytest.raises(ponos.InvalidError, match="trace"):
        ponos.enable_logging("loud")
    ponos.enable_logging("debug")
    ponos.enable_logging("error")

    async def story():
        async with ponos.open(url) as client:
            await client.map("m")

    try:
        run(story())
        time.sleep(0.05)
    finally:
        ponos.disable_logging()
    assert not [record for record in caplog.records if record.name.startswith("ponos.")]


LOSES_A_MAP = """
import os, socket, sys, threading, time, urllib.parse
import ponos.sync

url, mode = sys.argv[1:]
if mode == "forked":
    ponos.sync.open(url).close()
    if child := os.fork():
        sys.exit(os.waitpid(child, 0)[1])
if mode == "off":
    ponos.disable_logging()
client = ponos.sync.open(url)
client.scope("shop").map("prices").set("k", b"v")
assert threading.active_count() == 1
if mode != "healthy":
    server = socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(url).port))
    server.sendall(b"FLUSHALL\\r\\n")
    while 'losses_total{scope="shop",map="prices"} 1' not in client.metrics():
        time.sleep(0.01)
client.close()
"""


@pytest.mark.parametrize(("mode", "warnings"), [("default", 1), ("forked", 1), ("off", 0), ("healthy", 0)])
def test_a_loss_is_on_standard_error_without_any_setup(python, server, mode, warnings):
    ran = python(LOSES_A_MAP, server, mode)
    assert ran.returncode == 0, ran.stderr
    assert ran.stderr.count('scope="shop" kind="map" name="prices"') == warnings
    assert warnings or not ran.stderr
