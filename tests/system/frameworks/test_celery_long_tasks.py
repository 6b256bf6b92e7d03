"""A task of Celery is not cut short by an outage or a deploy, because it may not bear a second run."""

import signal
import time

import pytest
from celery_systems import PONOS
from ponos_testing.processes import running
from ponos_testing.redis import running_redis
from ponos_testing.waiting import HANG_SECONDS, until

TASKS = """
import os, time
from pathlib import Path
from ponos.celery import Celery

app = Celery("shop", broker=os.environ["BROKER_URL"], worker_concurrency=1)

@app.task
def charge():
    with open("effects", "a", buffering=1) as effects:
        print("begun", file=effects)
        while not Path("release").exists():
            time.sleep(0.05)
        print("ended", file=effects)
"""

#: Longer than the lease of other pools, and than the grace of other workers.
OUTAGE_SECONDS, DRAIN_SECONDS = 8, 36


@pytest.fixture
def charging(tmp_path):
    (tmp_path / "shop.py").write_text(TASKS)
    with running_redis() as redis:
        command = PONOS.worker_command("shop", [], beat=False)
        with running(command, tmp_path, **PONOS.environment(tmp_path, redis.patient_url)) as worker:
            PONOS.run(tmp_path, redis.patient_url, "-c", "import shop; shop.charge.delay()")
            until((tmp_path / "effects").exists)
            yield redis, worker


def effects_at_the_end(folder):
    (folder / "release").touch()
    until(lambda: "ended" in (folder / "effects").read_text())
    return (folder / "effects").read_text().split()


def test_a_task_runs_on_through_a_short_outage(charging, tmp_path):
    redis, _ = charging
    redis.process.send_signal(signal.SIGSTOP)
    time.sleep(OUTAGE_SECONDS)
    redis.process.send_signal(signal.SIGCONT)
    assert effects_at_the_end(tmp_path) == ["begun", "ended"]


def test_a_worker_waits_for_its_task_after_sigterm(charging, tmp_path):
    _, worker = charging
    worker.terminate()
    time.sleep(DRAIN_SECONDS)
    assert effects_at_the_end(tmp_path) == ["begun", "ended"]
    assert worker.wait(HANG_SECONDS) == 0
