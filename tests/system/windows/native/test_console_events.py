"""A closed console and a shutdown end a worker and a sidecar as Ctrl-C does."""

import ctypes
import subprocess
import sys
import time

import ponos
import ponos.sync
import pytest

HANG_SECONDS = 300
PROCESS_ALL_ACCESS = 0x1F0FFF
EVENTS = {"close": 2, "shutdown": 6}

WORKER_PROGRAM = """
import asyncio, pathlib, signal, ponos

app = ponos.App("sqlite://app.db", "jobs", codec=ponos.json)

@app.task
async def export(job):
    while signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        await asyncio.sleep(0.01)
    pathlib.Path("running").touch()
    while not job.stop_reason:
        await asyncio.sleep(0.01)
    await asyncio.sleep(0.5)
    return job.stop_reason
"""


def send_event(process, name):
    """Does what the console does: it runs `CtrlRoutine` on a new thread of the process."""
    kernel = ctypes.WinDLL("kernel32")
    pointer = ctypes.c_void_p
    kernel.OpenProcess.restype = pointer
    target = pointer(kernel.OpenProcess(PROCESS_ALL_ACCESS, False, process.pid))
    routine = ctypes.cast(ctypes.WinDLL("kernelbase").CtrlRoutine, pointer)
    assert kernel.CreateRemoteThread(target, None, pointer(0), routine, pointer(EVENTS[name]), 0, None)


def start(folder, *words):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.Popen([sys.executable, "-m", "ponos", *words], cwd=folder, text=True, **pipes)


@pytest.mark.parametrize("name", EVENTS)
def test_a_worker_finishes_its_task(name, tmp_path):
    (tmp_path / "tasks.py").write_text(WORKER_PROGRAM)
    with (
        ponos.sync.open(f"sqlite://{tmp_path}/app.db") as client,
        start(tmp_path, "worker", "tasks:app") as worker,
    ):
        task = client.pool("jobs", codec=ponos.json).enqueue("export", None)
        while not (tmp_path / "running").exists():
            assert worker.poll() is None, worker.stdout.read()
            time.sleep(0.05)
        send_event(worker, name)
        output, _ = worker.communicate(timeout=HANG_SECONDS)
        assert "closed" in output
        assert task.result(timeout=HANG_SECONDS) == "draining"


@pytest.mark.parametrize("name", EVENTS)
def test_a_sidecar_leaves_its_ring(name, tmp_path):
    words = [
        "serve",
        "--url",
        "ring://127.0.0.1:0/shop",
        "--resp",
        "127.0.0.1:0",
        "--http=off",
        "--probes=off",
    ]
    with start(tmp_path, *words) as sidecar:
        assert any("serving" in line for line in iter(sidecar.stdout.readline, ""))
        send_event(sidecar, name)
        sidecar.communicate(timeout=HANG_SECONDS)
        assert sidecar.returncode == 0
