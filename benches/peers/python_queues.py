"""Measures Dramatiq or Celery, beside Ponos in the same run: python python_queues.py SYSTEM PORT. See README.md."""

import itertools
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable

SYSTEM, PORT = sys.argv[1:3]
#: `backlog` fills the queue first. With `live` a process in the role `produce` does that while the worker runs.
ROLE = sys.argv[3] if sys.argv[3:] else "backlog"
URL = f"redis://127.0.0.1:{PORT}"
BACKLOG = 10_000
PAYLOAD = "t" * 100

starts = itertools.count(1)
first_start = 0.0


def work(_payload: str) -> None:
    """Does nothing but count. The last task prints the rate and ends the process."""
    global first_start
    number = next(starts)
    if number == 1:
        first_start = time.perf_counter()
    if number == BACKLOG:
        rate = BACKLOG / (time.perf_counter() - first_start)
        sample = {"bench": "process_live" if ROLE == "live" else "process", "params": {}, "ops_per_s": rate}
        print(json.dumps(sample), file=sys.__stdout__, flush=True)
        os._exit(0)


def fill(enqueue: Callable[[str], object]) -> None:
    for _ in range(BACKLOG):
        enqueue(PAYLOAD)


def with_dramatiq() -> None:
    import dramatiq
    from dramatiq.brokers.redis import RedisBroker

    broker = RedisBroker(url=URL)
    actor = dramatiq.actor(work, broker=broker, queue_name="backlog" if ROLE == "backlog" else "live")
    if ROLE == "backlog":
        subprocess.run([sys.executable, __file__, SYSTEM, PORT, "live"], check=True)
    if ROLE != "live":
        fill(actor.send)
    if ROLE == "produce":
        return
    broker.emit_after("process_boot")
    dramatiq.Worker(broker).start()
    if ROLE == "live":
        subprocess.run([sys.executable, __file__, SYSTEM, PORT, "produce"], check=True)
    time.sleep(600)


def with_celery() -> None:
    import celery

    app = celery.Celery(broker=URL)
    fill(app.task(work).delay)
    app.worker_main(["--quiet", "worker", "--pool=solo", "--without-mingle", "--without-gossip"])


{"dramatiq": with_dramatiq, "celery": with_celery}[SYSTEM]()
