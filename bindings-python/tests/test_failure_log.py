"""A failed handler is logged once, with its own exception and its own context variables."""

import subprocess
import sys

import pytest
from ponos_testing.waiting import HANG_SECONDS

PROGRAM = """
import asyncio, contextvars, logging, sys, ponos

user = contextvars.ContextVar("user", default=None)
layer = contextvars.ContextVar("layer", default=None)
app = ponos.App("memory://?timeout=10m&replay=always", "p", codec=ponos.json, processes=int(sys.argv[1]))

class Own(Exception): pass

class Printer(logging.Handler):
    def emit(self, record):
        if "handler" in record.getMessage() and "failed" in record.getMessage():
            is_own = bool(record.exc_info) and record.exc_info[0] in (Own, asyncio.CancelledError)
            print(user.get(), layer.get(), is_own, flush=True)

if sys.argv[2] == "import" or __name__ == "__main__":
    logging.root.addHandler(Printer())

@app.middleware.around_handler
def around(job):
    token = layer.set(job.kind)
    try:
        yield
    finally:
        layer.reset(token)

@app.task
def plain(given):
    user.set(given.value if given.kind == "event" else given.payload)
    raise Own

@app.task
async def awaited(given):
    plain(given)

@app.task
async def cancels(job):
    raise asyncio.CancelledError

@app.task
async def suspends(job):
    await job.sleep("nap", 0.001)

async def main():
    opened = await app.open()
    async with app.work():
        for kind in app.handlers:
            task = await opened.pool.enqueue(kind, "ann", retries=0)
            await asyncio.gather(task.result(), return_exceptions=True)
    for handler in (plain, awaited):
        stream = await opened.client.stream(handler.__name__, codec=ponos.json)
        async with stream.serve("group", handler, max_deliver=1, ack_wait=600) as serving:
            await stream.publish("joined", "bob")
            while not serving.counts().failed:
                await asyncio.sleep(0.01)

if __name__ == "__main__":
    asyncio.run(main())
"""
OF_TASKS = ["ann plain True", "ann awaited True", "None cancels True"]
OF_EVENTS = ["bob None True"] * 2


def records(folder, processes, log_setup):
    (folder / "program.py").write_text(PROGRAM)
    command = [sys.executable, "program.py", str(processes), log_setup]
    return subprocess.check_output(command, cwd=folder, text=True, timeout=HANG_SECONDS).splitlines()


@pytest.mark.parametrize("processes", [0, 1])
def test_each_failure_has_one_record(tmp_path, processes):
    assert records(tmp_path, processes, "import") == OF_TASKS + OF_EVENTS


def test_the_worker_logs_for_a_child_that_has_no_log(tmp_path):
    assert records(tmp_path, 1, "main") == ["None None False"] * len(OF_TASKS) + OF_EVENTS
