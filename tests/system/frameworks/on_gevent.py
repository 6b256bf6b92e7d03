"""Blocking calls and handlers under gevent, also in gunicorn and `ponos worker`. `make test-full` runs this."""

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import ponos.sync
import pytest
from draining import is_listening
from ponos_testing.ports import free_port
from ponos_testing.processes import running
from ponos_testing.redis import Redis
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.web import request

STORIES = [
    "waits_yield",
    "timeout_and_kill_end_a_call",
    "handlers_are_greenlets",
    "a_greenlet_is_a_branch",
    "a_fork_leaves_waits_to_the_parent",
]
PATCH = "from gevent import monkey; monkey.patch_all()\n"
SERVICE = """
import asyncio, os, ponos, ponos.sync

app = ponos.App(os.environ["URL"], "reports", lease=60)

@app.task
async def double(number: int) -> int:
    return 2 * number

@app.task(retries=0)
def report(job: ponos.sync.Job, number: int) -> int:
    asyncio.run(asyncio.sleep(0))
    return double.enqueue(double.call(job, "first", number)).result()

app.open_sync().pool.info()  # before the fork, with --preload

def web(environment, start_response):
    answer = report.enqueue(1).result() if environment["PATH_INFO"] == "/report" else "healthy"
    start_response("200 OK", [])
    return [str(answer).encode()]
"""


@pytest.mark.parametrize(("patch", "engine"), [("before", "redis"), ("after", "sqlite")])
@pytest.mark.parametrize("story", STORIES)
def test_story(story: str, patch: str, engine: str, own_redis: Redis, tmp_path: Path) -> None:
    url = own_redis.patient_url if engine == "redis" else f"sqlite://{tmp_path}/ponos.db?timeout=60s"
    command = [sys.executable, Path(__file__).with_name("gevent_stories.py"), story, patch, url]
    ran = subprocess.run(command, capture_output=True, text=True, timeout=HANG_SECONDS, check=False)
    assert ran.returncode == 0, ran.stderr
    assert "Traceback" not in ran.stderr


@pytest.mark.parametrize(
    ("first_line", "server_flags", "processes"),
    [("", [], 0), ("", ["--preload"], 0), (PATCH, ["--preload"], 0), (PATCH, [], 2)],
    ids=["patched by gunicorn", "patched after the fork", "patched before the fork", "child processes"],
)
def test_gunicorn_answers_while_a_request_waits_for_a_result(
    first_line: str, server_flags: list[str], processes: int, own_redis: Redis, tmp_path: Path
) -> None:
    (tmp_path / "service.py").write_text(first_line + SERVICE)
    url = own_redis.patient_url
    port = free_port()
    gunicorn = [sys.executable, "-m", "gunicorn", "service:web", "--worker-class=gevent", "--timeout=0"]
    ponos_worker = [sys.executable, "-m", "ponos", "worker", "service:app", f"--processes={processes}"]
    with (
        ponos.sync.open(url) as client,
        ThreadPoolExecutor() as threads,
        running(
            [
                *gunicorn,
                *server_flags,
                "--no-control-socket",
                "--graceful-timeout=1",
                f"--bind=127.0.0.1:{port}",
            ],
            tmp_path,
            URL=url,
        ) as server,
    ):
        try:
            pool = client.pool("reports", codec=ponos.json, lease=60)
            until(lambda: is_listening(server, port))
            report = threads.submit(request, f"http://127.0.0.1:{port}/report")
            until(lambda: pool.find(kind="report").tasks)
            assert request(f"http://127.0.0.1:{port}/health") == "healthy"
            assert not report.done()
            with running(ponos_worker, tmp_path, URL=url) as worker:
                assert report.result() == "4"
                worker.terminate()
                assert worker.wait(HANG_SECONDS) == 0
        finally:
            server.terminate()  # so that it ends its worker
            server.wait(HANG_SECONDS)
