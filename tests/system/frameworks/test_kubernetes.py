"""The commands and probes of the manifests on real processes, and KEDA's queries on a real Prometheus."""

import contextlib
import json
import signal
import subprocess
import sys
import urllib.parse

import ponos
import ponos.sync
import pytest
from draining import is_listening
from manifests import EXPORTER, SCALED, TRIGGERS, WORKER, command, container, option
from ponos.app.command import CLOSING_TIME, EXIT_TIME
from ponos.app.process import STOP_TIME
from ponos_testing.pages import block
from ponos_testing.ports import free_port
from ponos_testing.processes import running
from ponos_testing.prometheus import Prometheus
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.web import request

HELD = """
@app.task
def held(job):
    import time
    open("started", "w").close()
    while not os.path.exists("release"):
        time.sleep(0.02)
    return "finished"
"""


def test_the_numbers_of_the_manifests_fit_together():
    period = WORKER["spec"]["template"]["spec"]["terminationGracePeriodSeconds"]
    assert period > float(option(WORKER, "grace")) + CLOSING_TIME + STOP_TIME + EXIT_TIME
    assert TRIGGERS["tasks"]["threshold"] == option(WORKER, "concurrency")
    assert SCALED["spec"]["scaleTargetRef"]["name"] == WORKER["metadata"]["name"]


@contextlib.contextmanager
def worker_pod(folder, url):
    """The worker's process, and a function that passes its probes."""
    (folder / "tasks.py").write_text(block("docs/kubernetes-workers.md", "python", "# tasks.py") + HELD)
    port = free_port()

    def probe():
        for name in ("startupProbe", "livenessProbe"):
            asked = container(WORKER)[name]["httpGet"]
            assert asked["port"] == container(WORKER)["ports"][0]["name"]
            text = request(f"http://127.0.0.1:{port}{asked['path']}")
        return text

    with running(command(WORKER, port), folder, PONOS_URL=url) as process:
        until(lambda: is_listening(process, port))
        yield process, probe


def test_a_worker_passes_its_probes_while_it_drains(engine_url, tmp_path):
    with (
        worker_pod(tmp_path, engine_url) as (process, probe),
        ponos.sync.open(engine_url) as client,
    ):
        pool = client.pool("mails", codec=ponos.json)
        assert pool.enqueue("send", {"to": "ann"}).result(timeout=HANG_SECONDS) == "sent to ann"
        task = pool.enqueue("held", None)
        # A worker that closes gives back a claimed task whose handler has not started.
        until((tmp_path / "started").exists)
        process.send_signal(signal.SIGTERM)
        until(lambda: pool.workers()[0].leaving)
        probe()
        (tmp_path / "release").touch()
        assert process.wait(HANG_SECONDS) == 0
        assert (task.info().state, task.info().starts) == ("done", 1)


def test_a_worker_passes_its_probes_while_redis_is_down(own_redis, tmp_path):
    with worker_pod(tmp_path, own_redis.patient_url) as (_, probe):
        with ponos.sync.open(own_redis.patient_url) as client:
            until(client.pool("mails", codec=ponos.json).workers)
        own_redis.kill()
        until(
            lambda: any(
                line.startswith("ponos_client_up") and line.endswith(" 0") for line in probe().split("\n")
            )
        )


def last_run(pool, handler):
    """Runs one task on a worker that is closing, so that no worker is left for what follows."""

    def closing(job):
        pool.drain(pool.workers()[0].id)
        until(lambda: job.stop_reason == "draining")
        handler(job)

    task = pool.enqueue("send", None)
    with pool.work({"send": closing}) as worker:
        worker.ended()
    return task


def fail(job):
    raise OSError("the mail server is down")


def held(pool, stack, tasks):
    """A worker that runs two of these tasks at once. They run until it closes."""
    pool.enqueue_many("send", [None] * tasks)
    stack.enter_context(pool.work({"send": lambda job: until(lambda: job.stop_reason)}, concurrency=2))


def paused(pool, stack):
    pool.pause()
    pool.enqueue("send", None)


def limited(pool, stack):
    pool.limit_kind("send", running=1)
    held(pool, stack, 5)


def signalled(pool, stack):
    last_run(pool, lambda job: job.wait("approval")).signal("approval", None)


def crashed(pool, stack):
    pool.enqueue("send", None)
    program = f"""import os, ponos, ponos.sync
pool = ponos.sync.open({stack.url!r}).pool({pool.name!r}, codec=ponos.json)
pool.work({{"send": lambda job: os._exit(7)}}).ended()"""
    assert subprocess.run([sys.executable, "-c", program], timeout=HANG_SECONDS, check=False).returncode == 7
    until(lambda: not pool.workers())


#: For each pool: what is done to it, and the value of the trigger `tasks` after that.
TASKS = {
    "empty": (lambda pool, _: None, 0),
    "new": (lambda pool, _: pool.enqueue_many("send", [None] * 20), 20),
    "one-key": (lambda pool, _: [pool.enqueue("send", None, key="ann") for _ in range(5)], 1),
    "delayed": (lambda pool, _: pool.enqueue("send", None, delay=3600), 0),
    "delay-over": (lambda pool, _: pool.enqueue("send", None, delay=0.5), 1),
    "retry-due": (lambda pool, _: last_run(pool, fail), 1),
    "asleep": (lambda pool, _: last_run(pool, lambda job: job.sleep("nap", 3600)), 0),
    "awake": (lambda pool, _: last_run(pool, lambda job: job.sleep("nap", 1)), 1),
    "no-signal": (lambda pool, _: last_run(pool, lambda job: job.wait("approval")), 0),
    "signalled": (signalled, 1),
    "done": (lambda pool, _: last_run(pool, lambda job: None), 0),
    "running": (lambda pool, stack: held(pool, stack, 2), 2),
    "busy": (lambda pool, stack: held(pool, stack, 5), 5),
    "limited": (limited, 1),
    "paused": (paused, 0),
    "crashed": (crashed, 1),
}


def paused_schedule(pool, _):
    pool.schedule("often", "send", None, every=60, paused=True)


#: The same for the trigger `one-worker`.
ONE_WORKER = {
    "idle": (lambda pool, _: None, 0),
    "schedule-soon": (lambda pool, _: pool.schedule("often", "send", None, every=150), 1),
    "schedule-over": (lambda pool, _: pool.schedule("often", "send", None, every=1), 1),
    "schedule-later": (lambda pool, _: pool.schedule("daily", "send", None, every=86_400), 0),
    "schedule-paused": (paused_schedule, 0),
}


@contextlib.contextmanager
def monitoring(folder, redis):
    """The exporter's process, and a function that asks Prometheus as KEDA does."""
    port = free_port()

    def values(trigger, pool):
        query = urllib.parse.quote(TRIGGERS[trigger]["query"].replace('"mails"', f'"{pool}"'))
        answer = json.loads(request(f"http://127.0.0.1:{prometheus.port}/api/v1/query?query={query}"))
        return [float(each["value"][1]) for each in answer["data"]["result"]]

    with (
        running(command(EXPORTER, port), folder, PONOS_URL=redis.patient_url) as exporter,
        Prometheus(folder, {"ponos": port}) as prometheus,
    ):
        yield exporter, values


@pytest.fixture(scope="module")
def scene(redis, tmp_path_factory):
    with contextlib.ExitStack() as stack:
        stack.url = redis.patient_url
        client = stack.enter_context(ponos.sync.open(redis.patient_url))
        for name, (prepare, _) in (TASKS | ONE_WORKER).items():
            prepare(client.pool(name, codec=ponos.json), stack)
        exporter, values = stack.enter_context(monitoring(tmp_path_factory.mktemp("prometheus"), redis))
        yield client, exporter, values


@pytest.mark.parametrize("pool", TASKS)
def test_the_tasks_that_need_a_worker_are_counted(scene, pool):
    _, _, values = scene
    until(lambda: values("tasks", pool) == [TASKS[pool][1]])


@pytest.mark.parametrize("pool", ONE_WORKER)
def test_a_schedule_gets_a_worker_before_it_is_due(scene, pool):
    _, _, values = scene
    until(lambda: values("one-worker", pool) == [ONE_WORKER[pool][1]])


def test_tasks_that_end_between_two_scrapes_keep_a_worker(scene):
    client, _, values = scene
    until(lambda: values("one-worker", "done") == [0])
    last_run(client.pool("done", codec=ponos.json), lambda job: None)
    until(lambda: values("one-worker", "done") == [1])


def test_without_metrics_there_is_no_value_and_so_no_zero(scene):
    _, exporter, values = scene
    until(lambda: values("tasks", "running") == [2])
    assert [values(trigger, "misspelt") for trigger in TRIGGERS] == [[], []]
    exporter.kill()
    until(lambda: values("tasks", "running") == [])
    assert {each["ignoreNullValues"] for each in TRIGGERS.values()} == {"false"}
