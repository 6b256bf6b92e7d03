"""A reader's text equals the result of its task, while real workers are killed and frozen."""

import asyncio
import signal
import subprocess
import sys
from contextlib import ExitStack

import ponos
import pytest

#: Its second step stops in the middle, unless the worker is the last one. Each process says something else.
WORKER = """if True:
    import asyncio, logging, sys, ponos

    async def main(url, name):
        logging.disable(logging.ERROR)
        pool = await (await ponos.open(url)).pool("chat", codec=ponos.json)

        async def answer(job):
            async def say(part):
                words = [f"{name}:{part}{number} " for number in range(20)]
                for number, word in enumerate(words):
                    await job.output(word)
                    is_slow = (part, number) == ("b", 10) and name != "last"
                    while is_slow:
                        await asyncio.sleep(0.05)
                        await job.output(".")
                return "".join(words)

            first = await job.once("a", lambda: say("a"))
            await job.output("| ")
            return first + "| " + await job.once("b", lambda: say("b"))

        await (await pool.work({"answer": answer})).ended()

    asyncio.run(main(*sys.argv[1:]))
"""


def apply(chunks, item):
    return chunks[: item.index] if item.is_discard else [*chunks, item.text]


@pytest.mark.parametrize(
    ("engine", "parts"), [("sqlite", 1), ("postgres", 1), ("redis", 1), ("redis", 3)], indirect=["engine"]
)
def test_through_a_kill_and_a_freeze_from_every_cursor(engine, parts):
    def start(name):
        worker = stack.enter_context(subprocess.Popen([sys.executable, "-c", WORKER, engine.url, name]))
        stack.callback(worker.kill)
        return worker

    async def story():
        async with ponos.open(engine.url) as client:
            pool = await client.pool("chat", codec=ponos.json, lease=2, parts=parts)
            task = await pool.enqueue("answer", None)
            worker = start("killed")
            states = [("", [])]
            async for item in task.watch_output():
                states.append((item.cursor, apply(states[-1][1], item)))
                if item.text == "killed:b10 ":
                    worker.kill()
                    worker = start("frozen")
                elif item.text == "frozen:b10 ":
                    # On SQLite, a process that freezes during a write blocks all other writers.
                    worker.send_signal(signal.SIGKILL if engine.url.startswith("sqlite") else signal.SIGSTOP)
                    start("last")
                elif item.text == "last:b0 ":
                    worker.send_signal(signal.SIGCONT)
            result = await task.result()
            assert result.startswith("killed:a0 ") and result.endswith("last:b19 ")
            for cursor, known in states:
                chunks = known
                async for item in task.watch_output(cursor):
                    chunks = apply(chunks, item)
                assert "".join(chunks) == result

    with ExitStack() as stack:
        asyncio.run(asyncio.wait_for(story(), 120))
