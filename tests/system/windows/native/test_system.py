"""The habits of Windows. These tests need only the wheel and pytest, and run under Wine or on Windows itself."""

import asyncio
import os
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing

import ponos
import ponos.sync
import pytest

HANG_SECONDS = 300
LOOP_NAMES = ["ProactorEventLoop", "SelectorEventLoop"]

WORKER_PROGRAM = """
import asyncio, signal, ponos

app = ponos.App("sqlite://app.db", "jobs", codec=ponos.json)

@app.task
async def interrupt(job):
    while signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        await asyncio.sleep(0.01)
    signal.raise_signal(signal.Signals[job.payload])
    while not job.stop_reason:
        await asyncio.sleep(0.01)
    return job.stop_reason
"""


def run_worker(folder, *options):
    (folder / "tasks.py").write_text(WORKER_PROGRAM)
    command = [sys.executable, "-m", "ponos", "worker", "tasks:app", *options]
    return subprocess.run(
        command, cwd=folder, input="", capture_output=True, text=True, timeout=HANG_SECONDS, check=False
    )


@pytest.mark.parametrize("loop_name", LOOP_NAMES)
def test_each_event_loop_gets_its_answers_after_all_tasks_were_cancelled(loop_name, tmp_path):
    async def count():
        async with ponos.open(f"sqlite://{tmp_path}/app.db?timeout=60s") as client:
            counts = await client.map("counts", codec=ponos.json)
            for task in asyncio.all_tasks() - {asyncio.current_task()}:
                task.cancel()
            for _ in range(50):
                await counts.incr("n")
            return counts["n"]

    with asyncio.Runner(loop_factory=getattr(asyncio, loop_name)) as runner:
        assert runner.run(asyncio.wait_for(count(), HANG_SECONDS)) == 50


@pytest.mark.parametrize("name", ["SIGINT", "SIGBREAK"])
def test_ctrl_c_and_ctrl_break_drain_a_worker(name, tmp_path):
    with ponos.sync.open(f"sqlite://{tmp_path}/app.db") as client:
        task = client.pool("jobs", codec=ponos.json).enqueue("interrupt", name)
        worker = run_worker(tmp_path)
        assert worker.returncode == 0, worker.stderr
        assert task.result(timeout=HANG_SECONDS) == "draining"


def test_each_spelling_of_a_path_is_one_file_whose_folder_can_be_deleted(tmp_path):
    file = tmp_path / "Jürgen's 数据 #1" / "app.db"
    file.parent.mkdir()
    paths = [f"/{file}", file, file.as_posix(), file.as_uri().removeprefix("file://"), str(file).upper()]
    for number, path in enumerate(paths, 1):
        with ponos.sync.open(f"sqlite://{path}") as client:
            assert client.map("counts").incr("n").value == number
    shutil.rmtree(file.parent)


def test_a_long_path_opens_with_and_without_its_prefix(tmp_path):
    folder = tmp_path / ("a" * 150) / ("b" * 150)
    os.makedirs(rf"\\?\{folder}")
    for number, path in enumerate([folder, rf"\\?\{folder}"], 1):
        with ponos.sync.open(rf"sqlite://{path}\app.db?timeout=60s") as client:
            assert client.map("counts").incr("n").value == number


def test_a_transaction_of_another_library_keeps_its_lock(tmp_path):
    file = tmp_path / "app.db"
    with ponos.sync.open(f"sqlite://{file}", timeout=5) as client:
        counts = client.map("counts")
        with closing(sqlite3.connect(file)) as other:
            other.execute("BEGIN IMMEDIATE")
            with pytest.raises((ponos.UnavailableError, ponos.TimeoutError)):
                counts.incr("refused")
        assert counts.incr("n").value == 1


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        (r"sqlite://\\localhost\share\app.db", "network"),
        ("sqlite:///app.db", "three slashes"),
        ("unix:///missing/redis.sock", "no Unix sockets"),
        ("postgres:///shop?host=/missing", "no Unix sockets"),
    ],
)
def test_a_url_that_cannot_work_is_refused_with_its_reason(url, reason):
    with pytest.raises(ponos.InvalidError, match=reason):
        ponos.sync.open(url)


def test_child_processes_are_refused_with_a_remedy(tmp_path):
    assert "start several workers" in run_worker(tmp_path, "--processes", "2").stderr
