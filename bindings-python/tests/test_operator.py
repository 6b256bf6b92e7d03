"""The operator's calls, where Python has a form of its own."""

import subprocess
import sys

import ponos
import ponos.sync
import pytest
from ponos_testing.waiting import until

CRASHING_WORKER = """
import os, sys, time, ponos.sync

def resize(job):
    job.log("loading the photo")
    job.log("this one may be lost")
    os._exit(9)

with ponos.sync.open(sys.argv[1]).pool("jobs", codec=ponos.json, lease=1).work({"resize": resize}):
    time.sleep(120)
"""


@pytest.fixture
def core_warnings():
    """Other tests leave the log of the core turned off."""
    ponos.enable_logging("warn")
    yield
    ponos.disable_logging()


@pytest.mark.usefixtures("core_warnings")
def test_a_condition_that_is_none_warns_and_at_most_stops_the_change(url, caplog):
    with ponos.sync.open(url) as client:
        pool = client.pool("mails", codec=ponos.json)
        pool.enqueue_many("send", [1, 2, 3])
        assert pool.delete_where(state="queued", dry_run=True).matched == 3
        with pytest.raises(ponos.LimitedError, match="3 tasks match"):
            pool.delete_where(state="queued", task_id=None, at_most=1)
        until(lambda: "task_id is given without a value" in caplog.text)
        assert caplog.text.count("without a value") == 1
        assert pool.delete_where(state="queued", task_id=None).changed == 3
        client.pool("bills").cancel_where(state="queued", task_id=None)
        until(lambda: 'call="pool.cancel_where" name="bills"' in caplog.text)


def crash(server):
    """Lets a worker die under the task of the pool, and returns its pid."""
    worker = subprocess.Popen([sys.executable, "-c", CRASHING_WORKER, server])
    assert worker.wait() == 9
    return worker.pid


@pytest.mark.tier("ci")
def test_a_crashed_attempt_names_its_process_and_keeps_its_log(server):
    with ponos.sync.open(server) as client:
        pool = client.pool("jobs", codec=ponos.json, lease=1)
        task = pool.enqueue("resize", 0)
        pid = crash(server)
        with pool.work({"resize": lambda job: 1}):
            task.result(timeout=60)
        crashed = task.attempts()[0]
        assert (crashed.outcome, crashed.pid) == ("crashed", pid)
        assert crashed.host
        assert [(line.attempt, line.text) for line in task.logs().lines][:1] == [(1, "loading the photo")]


@pytest.mark.tier("ci")
def test_the_task_of_the_last_worker_is_cancelled_and_deleted_after_its_death(server):
    with ponos.sync.open(server) as client:
        pool = client.pool("jobs", codec=ponos.json, lease=1)
        task = pool.enqueue("resize", 0)
        pid = crash(server)
        until(lambda: [each.why.cause for each in pool.info().blocked] == ["worker_lost"])
        assert f"pid {pid}" in task.why().reason
        task.cancel()
        assert task.info().state == "cancelled"
        task.delete()
        assert pool.info().blocked == []
