"""The command `ponos worker`."""

import queue
import select
import signal
import subprocess
import sys
import threading
from pathlib import Path

import ponos
import ponos.sync
import pytest

pytestmark = pytest.mark.tier("ci")

COMMAND = [str(Path(sys.executable).parent / "ponos"), "worker"]
PROGRAM = """
import ponos

app = ponos.App("redis://localhost:6379", "mails", codec=ponos.json)

@app.task
async def send(job):
    return f"sent to {job.payload}"

@app.task("reports.print")
def print_report(job):
    return job.payload["day"]
"""

#: A handler that says that it runs, and waits; one that blocks its event loop; one that exits in a task of its own.
SLOW = """
@app.task
def wait(job):
    print("begun", flush=True)
    import time; time.sleep(job.payload)
    return "finished"

@app.task
async def blocks(job):
    import time; time.sleep(job.payload)

@app.task
async def exits(job):
    import asyncio, logging
    async def part():
        logging.warning("%s", job.payload)
        raise SystemExit(job.payload)
    await asyncio.gather(part())
"""


@pytest.fixture
def start(start_on, server):
    """Starts the command on the test's server."""
    return lambda *arguments: start_on(server, *arguments)


@pytest.fixture
def start_on(tmp_path):
    """Starts the command in a folder with the program, and waits until the worker runs."""
    (tmp_path / "tasks.py").write_text(PROGRAM + SLOW)
    started = []

    def begin(server, *arguments):
        command = [*COMMAND, "tasks:app", "--url", server, *arguments]
        process = subprocess.Popen(
            command, cwd=tmp_path, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        )
        started.append(process)
        assert "running tasks of mails: send, reports.print, wait" in process.stderr.readline()
        return process

    yield begin
    for process in started:
        process.kill()
        process.communicate()


@pytest.fixture
def mails(server):
    with ponos.sync.open(server) as client:
        yield client.pool("mails", codec=ponos.json)


def test_it_runs_the_handlers_of_an_app(start, mails):
    start("--concurrency", "8", "--group", "default")
    assert mails.enqueue("send", "ann").result() == "sent to ann"
    assert mails.enqueue("reports.print", {"day": 7}).result() == 7


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_signal_lets_running_tasks_finish(start, mails, number):
    process = start()
    task = mails.enqueue("wait", 1)
    assert process.stdout.readline() == "begun\n"
    process.send_signal(number)
    assert task.result() == "finished"
    assert process.wait(60) == 0


def test_a_second_signal_stops_it_at_once(start, mails):
    process = start("--grace", "600")
    mails.enqueue("wait", 600)
    assert process.stdout.readline() == "begun\n"
    process.send_signal(signal.SIGTERM)
    assert "1 running tasks may finish" in process.stderr.readline()
    process.send_signal(signal.SIGTERM)
    assert process.wait(60) == 128 + signal.SIGTERM


@pytest.mark.parametrize("is_timed", [False, pytest.param(True, marks=pytest.mark.tier("full"))])
def test_it_exits_after_its_grace_although_a_thread_still_runs(start, mails, is_timed):
    process = start("--grace", "0.1")
    mails.enqueue("wait", 600)
    assert process.stdout.readline() == "begun\n"
    process.terminate()
    assert process.wait(8 if is_timed else 60) == 0


def test_a_handler_cannot_end_it_or_forge_a_line_of_its_log(start, mails):
    process = start()
    with pytest.raises(ponos.ConflictError, match="SystemExit"):
        mails.enqueue("exits", "a\n2030-01-01 ERROR forged\x1b[2J", retries=0).result()
    assert mails.enqueue("send", "ann").result() == "sent to ann"
    process.terminate()
    log = process.communicate(timeout=60)[1]
    assert "WARNING a\\n2030-01-01 ERROR forged\\x1b[2J\n" in log
    assert "\n2030" not in log and "\x1b" not in log


def test_it_logs_the_warnings_of_the_core(start, mails):
    process = start()
    task = mails.enqueue("blocks", 600)
    assert select.select([process.stderr], [], [], 60)[0]
    line = process.stderr.readline()
    assert (" WARNING a handler blocks its event loop" in line, task.id in line) == (True, True), line


def test_it_warns_of_time_limits_dead_letters_and_outages(start_on, start_server):
    lines = queue.SimpleQueue()

    def warning(about):
        while " WARNING " not in (line := lines.get(timeout=60)) or about not in line:
            pass
        return line

    with start_server() as server, ponos.sync.open(server) as client:
        process = start_on(server)
        threading.Thread(target=lambda: [lines.put(line) for line in process.stderr], daemon=True).start()
        task = client.pool("mails", codec=ponos.json).enqueue("wait", 600, time_limit=0.05, retries=0)
        assert task.id in warning("stopped at its time limit")
        assert task.id in warning("is a dead letter")
    warning("cannot renew its lease")


@pytest.mark.parametrize(
    ("name", "says"),
    [
        ("tasks", "has to name a module and its app, such as tasks:app"),
        ("task:app", "there is no module task in"),
        ("tasks:ap", "ap in the module tasks is no ponos.App: it has tasks:app"),
        ("empty:app", "empty:app has no handlers: mark functions with @app.task"),
        ("json:loads", "create one with ponos.App(url, pool)"),
    ],
)
def test_what_it_cannot_run_is_said_in_one_line(tmp_path, name, says):
    (tmp_path / "tasks.py").write_text(PROGRAM)
    (tmp_path / "empty.py").write_text('import ponos\napp = ponos.App("memory://", "none")\n')
    done = subprocess.run(
        [*COMMAND, name], cwd=tmp_path, capture_output=True, text=True, timeout=30, check=False
    )
    assert (done.returncode, says in done.stderr) == (2, True), done.stderr
    assert "Traceback" not in done.stderr


def test_an_error_in_the_module_is_shown_as_it_is(tmp_path):
    (tmp_path / "broken.py").write_text("import nothing_of_this_name\n")
    done = subprocess.run(
        [*COMMAND, "broken:app"], cwd=tmp_path, capture_output=True, text=True, timeout=30, check=False
    )
    assert "Traceback" in done.stderr
    assert "nothing_of_this_name" in done.stderr


def test_a_kind_has_one_handler():
    app = ponos.App("memory://", "mails")
    app.task("send")(print)
    with pytest.raises(ponos.InvalidError, match="the kind 'send' has two handlers"):
        app.task("send")(print)
