"""Bounds in real time: how soon another process learns of a change, and what waiting for one costs."""

import statistics
import time

import ponos.sync
import pytest
from disk import url_of
from launch import program
from ponos_testing.waiting import HANG_SECONDS

pytestmark = pytest.mark.tier("full")


@pytest.mark.parametrize("sort", ["task", "request"])
def test_an_idle_process_answers_within_milliseconds(start, file, sort):
    url = url_of(file, "sync=normal")
    start(program("answer", url)).wait_for("ready")
    with ponos.sync.open(url) as client:
        pool = client.pool("jobs")
        stream = client.stream("events")
        calls = {
            "task": lambda: pool.enqueue("echo", b"").result(timeout=HANG_SECONDS),
            "request": lambda: stream.request("t", b"", timeout=HANG_SECONDS),
        }
        times = []
        for _ in range(20):
            # The other process falls asleep meanwhile.
            time.sleep(0.1)
            began = time.monotonic()
            calls[sort]()
            times.append(time.monotonic() - began)
    print(sorted(times))
    assert statistics.median(times) <= 0.025


def test_an_idle_worker_and_consumer_take_almost_no_processor_time(start, url):
    seconds = 5
    process = start(program("answer", url))
    process.wait_for("ready")
    process.tell()
    time.sleep(seconds)
    process.tell()
    before, after = map(float, process.wait_for("used", 2))
    print(after - before)
    assert after - before <= 0.02 * seconds
