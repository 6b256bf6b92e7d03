"""The lines of docs/coming-from.md for users of Sidekiq: each runs."""

import ast
import asyncio
import inspect
import re

import ponos
import pytest
from ponos_testing.paths import ROOT

PAGE = (ROOT / "docs/coming-from.md").read_text()

#: What is there before the first line: a pool whose worker has handlers, and `job`, a task that runs.
BEFORE = """
client = await ponos.open(f"memory://{name}")
jobs = await client.pool("jobs", codec=ponos.json)
held = asyncio.Queue()

async def send(job):
    return job.payload

async def hold(job):
    await held.put(job)
    await asyncio.Event().wait()

kinds = dict.fromkeys(["send", "report", "resize", "album"], send)
others = await jobs.work({**kinds, "hold": hold}, grace=0.0)
await jobs.enqueue("hold", 0)
job = await held.get()
"""


def lines(section):
    """The first code of the last column of each row."""
    table = PAGE.split(f"\n## {section}\n")[1].split("\n## ")[0]
    rows = [row for row in table.splitlines() if row.startswith(("| `", "| sidekiq"))]
    assert len(rows) >= 10, f"{section}: {rows}"
    return [re.match(r" `([^`]+)`", re.split(r"(?<!`) ?\|(?= `)", row)[-1])[1] for row in rows]


@pytest.mark.parametrize("section", ["Sidekiq"])
def test_each_line_runs(section):
    known = {"ponos": ponos, "asyncio": asyncio, "name": section}

    async def run(line):
        done = eval(compile(line, line, "exec", flags=ast.PyCF_ALLOW_TOP_LEVEL_AWAIT), known)
        if inspect.iscoroutine(done):
            await done

    async def story():
        await run(BEFORE)
        for line in lines(section):
            if line.startswith("@"):
                await run(f"{line}\ndef decorated(job): return job.payload")
            elif not line.startswith("ponos worker"):  # test_worker.py runs that
                await run(line)
        await known["client"].close()

    asyncio.run(asyncio.wait_for(story(), 120))
