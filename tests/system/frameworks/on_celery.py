"""The recipe of docs/celery-gradual.md, with a real worker of each system. `make test-full` runs this."""

import sys

import ponos.sync
import pytest
from ponos_testing.pages import block
from ponos_testing.processes import run, starter
from ponos_testing.waiting import HANG_SECONDS, until

PAGE = "docs/celery-gradual.md"
# With one child, Celery forwards them in this order.
BACKLOG = """
from tasks import send
send.apply_async(["bob"], task_id="twice")
send.apply_async(["bob"], task_id="twice")
send.apply_async(["cy"], task_id="delayed", countdown=1)
"""


@pytest.fixture
def start(tmp_path):
    with starter(tmp_path) as start:
        yield start


def test_the_backlog_and_new_tasks_each_run_once(engine_url, own_redis, start, tmp_path, monkeypatch):
    def save(name, version=""):
        (tmp_path / name).write_text(block(PAGE, "python", f"# {name}{version}"))

    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BROKER_URL", own_redis.url)
    monkeypatch.setenv("PONOS_URL", engine_url)
    save("tasks.py", ", before")
    run(sys.executable, "-c", BACKLOG)

    save("jobs.py")
    start([sys.executable, "-m", *block(PAGE, "sh", "ponos worker").split()])
    save("tasks.py", ", while both run")
    start([sys.executable, "-m", "celery", "--app=tasks", "worker", "--concurrency=1", "--without-mingle"])
    save("caller.py")
    run(sys.executable, "caller.py")

    with ponos.sync.open(engine_url) as client:
        pool = client.pool("shop", codec=ponos.json)
        until(lambda: pool.find(task_id="delayed").tasks)
        results = [pool.task(task.id).result(timeout=HANG_SECONDS) for task in pool.find().tasks]
    assert sorted(results) == ["sent to ann", "sent to bob", "sent to cy"]


@pytest.mark.parametrize("argument", ["uuid.uuid4()", "'x' * 2_000_000"])
def test_a_task_that_ponos_refuses_runs_in_celery(argument, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BROKER_URL", "memory://")
    monkeypatch.setenv("PONOS_URL", "memory://")
    handler = block(PAGE, "python", "# jobs.py").replace("return ", "open('ran', 'x').close(); return ")
    (tmp_path / "jobs.py").write_text(handler)
    (tmp_path / "tasks.py").write_text(block(PAGE, "python", "# tasks.py, while both run"))
    run(sys.executable, "-c", f"import tasks, uuid; tasks.send.apply([{argument}]).get()")
    assert (tmp_path / "ran").exists()
