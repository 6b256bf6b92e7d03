"""Handlers in child processes of `ponos worker`."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import ponos
import ponos.sync
import pytest
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("ci")

PROGRAM = """
import asyncio, ctypes, multiprocessing, os, subprocess, sys, threading, time
import ponos, ponos.sync

app = ponos.App("memory://", "p", scope="shop")
held = []

@app.on_start
async def start():
    if os.path.exists("broken") and multiprocessing.parent_process():
        raise OSError("no database")
    os.write(1, b"start %d\\n" % os.getpid())
    while os.path.exists("slow"):
        await asyncio.sleep(0.01)

app.on_stop(lambda: os.write(1, b"stop %d\\n" % os.getpid()))

@app.middleware.around_handler
def noted(job):
    held.append(job.kind)

@app.task
def pid(megabytes: int = 0):
    assert held and threading.current_thread() is threading.main_thread()
    held.append(b"x" * (megabytes << 20))
    return os.getpid()

@app.task(retries=0)
def spins(job):
    job.progress(f"{os.getpid()} {subprocess.Popen(['sleep', '600']).pid if job.payload else ''}")
    ctypes.PyDLL(None).sleep(600)  # with the GIL

@app.task
def converts(job):
    tools = [subprocess.Popen(["sleep", "600"], start_new_session=is_apart).pid for is_apart in (False, True)]
    orphan = int(subprocess.check_output("sleep 600 >/dev/null & echo $!", shell=True))
    job.progress(" ".join(map(str, [os.getpid(), orphan, *tools])))
    ctypes.PyDLL(None).sleep(job.payload)  # with the GIL
    return tools

@app.task
def asks(job):
    print("asking")
    end = time.monotonic() + 60
    while ponos.cancellation() is None and time.monotonic() < end:
        time.sleep(0.01)
    print(ponos.cancellation())

@app.task(retries=0)
def does(code: str):
    return eval(code)

@app.task
def sells(job):
    stock = app.open_sync().client.scope("shop").map("stock", codec=ponos.json)
    child = job.enqueue("does", [job.once("code", lambda: "1 / 0")])
    job.done_with([job.attempt, job.key, child], ponos.sync.Step().map(stock.txn().incr("pens", -1)))

@app.task
async def sums(job):
    try:
        await asyncio.wait_for(job.receive(), 0.01)
    except asyncio.TimeoutError:
        await job.progress("waiting")
    total = await job.once("first", lambda: asyncio.sleep(0, job.payload))
    async for message in job:
        job.answer(total := total + message)
"""


@pytest.fixture
def start(tmp_path, server):
    """Starts the command, and waits until the worker runs or has failed."""
    (tmp_path / "tasks.py").write_text(PROGRAM)
    started = []

    def begin(*arguments):
        command = [sys.executable, "-m", "ponos", "worker", "tasks:app", "--url", server, *arguments]
        process = subprocess.Popen(
            command,
            cwd=tmp_path,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        started.append(process)
        process.first_line = process.stderr.readline()
        return process

    yield begin
    for process in started:
        process.kill()
        process.communicate()


@pytest.fixture
def shop(server):
    with ponos.sync.open(server) as client:
        yield client.scope("shop")


@pytest.fixture
def pool(shop):
    return shop.pool("p", codec=ponos.json)


def pids(task):
    """Those of a task that spins, once it does."""
    return [int(each) for each in task.next_progress("").split()]


def wait_for_end(*pids):
    def runs(pid):
        try:
            return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
        except OSError:
            return False

    if not Path("/proc/self/stat").exists():
        pytest.skip("without /proc, every process would seem to have ended")
    until(lambda: not any(map(runs, pids)), f"the end of {pids}", timeout_seconds=60)


def error_of(task):
    with pytest.raises(ponos.ConflictError):
        task.result()
    return task.info().error


def test_the_job_works_from_a_child(start, shop, pool):
    start("--processes", "1")
    attempt, key, child = pool.enqueue("sells", 0, key="k", retries=0).result()
    stock = shop.map("stock", codec=ponos.json)
    assert (attempt, key, stock["pens"]) == (1, "k", -1)
    first, frame, *_ = error_of(pool.task(child)).splitlines()
    assert first.endswith("ZeroDivisionError: division by zero") and frame.endswith("in does")
    assert pool.dispatch("sums", "sum", 10).next_progress("") == "waiting"
    assert [pool.ask("sum", number, 60) for number in (1, 2)] == [11, 13]


def test_residents_leave_the_children_to_tasks_and_their_own_end_with_them(start, pool):
    start("--processes", "1")
    resident = pool.dispatch("spins", "spins", False)
    assert pool.dispatch("sums", "sum", 10).next_progress("") == "waiting"
    assert (pool.ask("sum", 1, 30), pool.enqueue("does", ["6 * 7"]).result(timeout=60)) == (11, 42)
    spinning = pids(resident)
    resident.cancel()
    wait_for_end(*spinning)


def test_a_time_limit_and_a_cancellation_kill_the_child_and_what_it_has_started(start, pool):
    start("--processes", "1")
    # On a busy machine a limit can pass before the child has said who it is.
    for limit in (0.5, 5, 50):
        limited = pool.enqueue("spins", True, time_limit=limit, retries=0)
        if report := limited.next_progress(""):
            break
    wait_for_end(*map(int, report.split()))
    assert "time limit" in error_of(limited).replace("_", " ")
    cancelled = pool.enqueue("spins", True)
    spinning = pids(cancelled)
    cancelled.cancel()
    wait_for_end(*spinning)
    assert pool.enqueue("pid", None).result() not in spinning


def test_a_child_that_dies_fails_only_its_own_task(start, pool):
    start("--processes", "2")
    other = pool.enqueue("spins", False)
    pids(other)
    for code, says in {
        "os._exit(3)": "its process exited with code 3",
        "os.kill(os.getpid(), 9)": "its process was killed by SIGKILL",
        "sys.exit(4)": "SystemExit: 4",
        "next(iter(()))": "StopIteration",
    }.items():
        assert says in error_of(pool.enqueue("does", [code], retries=0))
    unencodable = pool.enqueue("does", ["object()"])
    assert ("cannot be encoded" in error_of(unencodable), unencodable.info().starts) == (True, 1)
    assert (other.info().state, other.info().starts) == ("running", 1)


def test_a_worker_takes_a_task_for_each_child_and_no_child_outlives_it(start, pool):
    process = start("--processes", "2")
    children = [pids(pool.enqueue("spins", False))[0] for _ in range(2)]
    third = pool.enqueue("pid", None)
    time.sleep(0.2)  # nothing is to happen
    assert (len({process.pid, *children}), third.info().state) == (3, "queued")
    process.kill()
    wait_for_end(*children)


def test_children_are_replaced_after_tasks_or_memory_and_run_the_hooks(start, pool):
    process = start("--processes", "1", "--max-tasks", "2", "--max-memory", "150")
    a, again, b, c = (pool.enqueue("pid", [megabytes]).result() for megabytes in (0, 0, 150, 0))
    assert a == again and len({a, b, c}) == 3
    os.kill(c, signal.SIGTERM)  # as systemd does to all processes of a service
    process.terminate()
    first, *said, last = process.communicate(timeout=60)[0].splitlines()
    assert (first, last) == (f"start {process.pid}", f"stop {process.pid}")
    # A successor starts while the child before it still runs.
    for pid in (a, b, c):
        assert [line for line in said if line.endswith(f" {pid}")] == [f"start {pid}", f"stop {pid}"]
    assert process.returncode == 0


@pytest.mark.parametrize("kill", [os.kill, os.killpg])
def test_what_a_handler_has_started_ends_with_its_killed_worker(start, pool, kill):
    process = start("--processes", "1")
    started = pids(pool.enqueue("converts", 600)) + pids(pool.dispatch("converts", "resident", 600))
    assert len(started) == 8
    kill(process.pid, signal.SIGKILL)
    wait_for_end(*started)


def test_what_a_handler_has_left_behind_ends_when_its_worker_closes(start, pool):
    process = start("--processes", "1")
    started = pool.enqueue("converts", 0).result(timeout=60)
    process.terminate()
    wait_for_end(*started)


def test_the_wait_for_a_new_child_is_no_part_of_a_time_limit(start, pool, tmp_path):
    start("--processes", "1", "--max-tasks", "1")
    (tmp_path / "slow").touch()
    pool.enqueue("pid", None).result(timeout=60)
    waiting = pool.enqueue("spins", False, time_limit=2)
    with pytest.raises(ponos.TimeoutError):
        waiting.result(timeout=3)
    (tmp_path / "slow").unlink()
    assert "time limit" in error_of(waiting)


def test_a_successor_starts_during_the_last_task_of_a_child(start, pool):
    process = start("--processes", "1", "--max-tasks", "1")
    last = pool.enqueue("spins", False, time_limit=60)
    _worker, _child, successor = (int(process.stdout.readline().split()[1]) for _ in range(3))
    assert last.info().state == "running"
    last.cancel()
    assert pool.enqueue("pid", None).result(timeout=60) == successor


def test_a_child_knows_of_its_loss_while_its_worker_is_frozen(start, pool):
    process = start("--processes", "1")
    pool.enqueue("asks", None)
    said = (line.strip() for line in process.stdout if not line.startswith("start"))
    assert next(said) == "asking"
    process.send_signal(signal.SIGSTOP)
    assert next(said) == "fenced"


def test_a_worker_whose_children_cannot_start_says_why(start, tmp_path):
    (tmp_path / "broken").touch()
    process = start("--processes", "2")
    assert "a child process cannot start: OSError: no database" in process.first_line
    assert process.wait(60) == 1


def test_memory_is_known_on_a_system_without_proc(monkeypatch, tmp_path):
    from ponos.app import child

    held = child._memory()
    monkeypatch.setattr(child, "Path", lambda _: tmp_path / "absent")
    assert held / 2 < child._memory() < held * 500
