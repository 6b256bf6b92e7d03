"""A pool under load goes from an earlier release to this one, a process at a time. `make test-full` builds those releases."""

import json
import subprocess
import sys
import time
from contextlib import ExitStack

import fixture
import ponos
import ponos.sync
import pytest
from ponos_testing.programs import find_program
from ponos_testing.waiting import until
from saved_postgres import empty_database
from side_by_side import V0_2_0, V0_3_0, V0_4_0, python_of


def is_merged(server):
    """Whether the pool's record `Extension` has an epoch."""
    script = "return (select(2, struct.unpack('>I8I8', redis.call('HGET', KEYS[1], 'X'))))"
    command = [find_program("redis-cli"), "-u", server.url, "EVAL", script, "1", "ponos:{shop}:w:p:t"]
    return int(subprocess.check_output(command)) > 0


def url_of(engine, redis, folder):
    if engine == "postgres":
        return empty_database()
    return redis.url if engine == "redis" else f"sqlite:///{folder}/ponos.db"


@pytest.mark.parametrize(
    ("commit", "engine"),
    [
        (V0_2_0, "redis"),
        (V0_3_0, "sqlite"),
        (V0_3_0, "postgres"),
        (V0_4_0, "redis"),
        (V0_4_0, "sqlite"),
        (V0_4_0, "postgres"),
    ],
)
def test_a_rolling_deploy_and_its_rollback_lose_and_double_nothing(commit, engine, tmp_path):
    def start(name, role):
        python = python_of(commit) if name.startswith("old") else sys.executable
        command = [python, fixture.HERE / "deployed.py", url, role, name]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        stack.enter_context(process)
        stack.callback(process.kill)
        assert process.stdout.readline() == b"ready\n"
        return process

    def stop(process):
        said, _ = process.communicate(timeout=60)
        assert process.returncode == 0
        reports.extend(map(json.loads, said.splitlines()))

    def replace(processes, release):
        for at, role in enumerate(roles):
            successor = start(release, role)
            time.sleep(2)
            stop(processes[at])
            processes[at] = successor

    roles = ["work", "work", "produce"]
    reports = []
    with ExitStack() as stack:
        server = stack.enter_context(fixture.running())
        url = url_of(engine, server, tmp_path)
        processes = [start("old", "work"), start("old", "work")]
        shop = stack.enter_context(ponos.sync.open(url)).scope("shop")
        pool = shop.pool("p", codec=ponos.json)
        pool.limit_kind("kind1", running=1)
        pool.limit_tenant("tenant1", running=1)
        # Pauses keep a backlog of every sort of task through the deploy, with enough classes to merge.
        paused = [{"tenant": "tenant2"}, *({"kind": f"kind{number}"} for number in range(10, 16))]
        for subject in paused:
            pool.pause(**subject)
        pool.dispatch("resident", "counter", None)
        pool.schedule("tick", "kind2", "", every=1.0)
        processes.append(start("old", "produce"))
        replace(processes, "new")
        if commit == V0_2_0:
            assert not is_merged(server)
            time.sleep(13)
            assert is_merged(server)
        replace(processes, "old again")
        for subject in paused:
            pool.resume(**subject)
        replace(processes, "new again")
        stop(processes.pop())

        ids = [task for report in reports for task in report["ids"]]
        assert len(ids) > 1000
        assert {pool.task(task).result(timeout=120) for task in ids} == {"done"}
        runs = dict(shop.map("runs", codec=ponos.json).items())
        assert set(runs.values()) == {1}
        assert {task for task in runs if not task.startswith("t.tick@")} == set(ids)
        assert len(runs) > len(ids)
        assert pool.ask("counter", None, within=60) == sum(report["messages"] for report in reports)


def test_0_2_0_gets_an_error_from_a_pool_of_format_4():
    program = "import sys, ponos.sync; ponos.sync.open(sys.argv[1]).pool('p').enqueue('kind', b'')"
    with fixture.running() as server, ponos.sync.open(server.url) as client:
        pool = client.pool("p")
        pool.limit_tenant_key("acme", "key", running=1)
        old = subprocess.run(
            [python_of(V0_2_0), "-c", program, server.url], check=False, capture_output=True, text=True
        )
        assert "the pool has format 4" in old.stderr
        assert pool.counts() == []


OLD_WORKER = """
import sys, ponos, ponos.sync
def order(job):
    job.once("charge", lambda: "by 0.2.0")
    job.give_up("its code ends here")
with ponos.sync.open(sys.argv[1]) as client, client.pool("p", codec=ponos.json).work({"order": order}):
    print("ready", flush=True)
    sys.stdin.read()
"""


def test_a_task_waits_once_0_2_0_has_left_and_keeps_the_checkpoints_of_that_release():
    def order(job):
        receipt = job.once("charge", lambda: "by this release")
        return [receipt, job.wait("approval")]

    def wait_for_state(task, state):
        until(lambda: task.info().state == state, lambda: f"{state}: {task.why()}")

    with fixture.running() as server, ponos.sync.open(server.url) as client:
        pool = client.pool("p", codec=ponos.json)
        command = [python_of(V0_2_0), "-c", OLD_WORKER, server.url]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as old:
            assert old.stdout.readline() == b"ready\n"
            begun = pool.enqueue("order", None)
            wait_for_state(begun, "dead")
            pool.work({"early": order})
            early = pool.enqueue("early", None, retries=0)
            wait_for_state(early, "delayed")
            with pytest.raises(ponos.ConflictError, match=r"release 0\.2\.0"):
                early.signal("approval", "too early")
        wait_for_state(early, "waiting")
        pool.work({"order": order})
        begun.resume()
        for task, receipt in [(early, "by this release"), (begun, "by 0.2.0")]:
            task.signal("approval", "yes")
            assert task.result(timeout=60) == [receipt, "yes"]


@pytest.mark.parametrize("engine", ["redis", "sqlite", "postgres"])
def test_a_writer_of_0_3_0_keeps_the_settings_and_renews_a_sliding_time_to_live(engine, tmp_path):
    program = """if True:
        import sys, time, ponos.sync
        with ponos.sync.open(sys.argv[1]) as client:
            input("ready\\n")
            for _ in range(30):
                client.stream("s").publish("t", b"old")
                client.map("m").incr("writes")
                time.sleep(0.3)
    """
    with ExitStack() as stack:
        url = url_of(engine, stack.enter_context(fixture.running()), tmp_path)
        old = stack.enter_context(
            subprocess.Popen(
                [python_of(V0_3_0), "-c", program, url], stdin=subprocess.PIPE, stdout=subprocess.PIPE
            )
        )
        assert old.stdout.readline() == b"ready\n"
        client = stack.enter_context(ponos.sync.open(url))
        stream = client.stream("s", max_len=2_000_000, sliding_ttl=4)
        counts = client.map("m", sliding_ttl=4)
        stream.publish("t", b"new")
        counts.incr("writes")
        old.communicate(b"\n", timeout=120)
        assert old.returncode == 0
        assert (stream.info().len, stream.info().max_len, counts.get_latest("writes").value) == (
            31,
            2_000_000,
            b"31",
        )
        until(lambda: not client.objects().objects)
