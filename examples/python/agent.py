"""An agent streams its answers, and asks before it uses a tool: `python agent.py [URL]`."""

import asyncio
import sys
from collections.abc import AsyncIterator

import ponos

SCRIPT = {"My pen leaks.": "May I refund it?", "refunded": "You have your money back.", "refused": "Sorry."}
outages = [ConnectionError("the model has hung up")]


async def model(history: list[str]) -> AsyncIterator[str]:
    """Stands for a language model. It fails once, after a token."""
    for number, word in enumerate(SCRIPT[history[-1]].split()):
        yield f" {word}" if number else word
        if outages:
            raise outages.pop()


async def agent(job: ponos.Job[str]) -> None:
    async def answer() -> str:
        text = ""
        async for token in model(history):
            await job.output(token)  # if this try fails, readers are told to discard it
            text += token
        await job.output("\n")
        return text

    history = [job.payload]
    while True:
        text = await job.once(f"turn-{len(history)}", answer, retries=3, retry_after=0.01)
        if not text.endswith("?"):
            return
        await job.publish("question", text)
        is_approved = await job.next_message("approvals", type=bool)
        if is_approved:  # the sleep stands for a tool
            await job.once(f"refund-{len(history)}", lambda: asyncio.sleep(0))
        history += [text, "refunded" if is_approved else "refused"]


async def show(task: ponos.Task[str]) -> None:
    chunks: list[str] = []
    async for item in task.watch_output():
        chunks[item.index :] = [] if item.is_discard else [item.text]  # a web page would be drawn again here
    print("".join(chunks), end="")


async def main() -> None:
    async with ponos.open(sys.argv[1] if len(sys.argv) > 1 else "memory://") as client:
        pool = await client.pool("agents", codec=ponos.json)
        async with pool.work({"agent": agent}):
            task = await pool.enqueue("agent", "My pen leaks.")
            showing = asyncio.create_task(show(task))
            await task.published("question", timeout=600.0)
            await task.notify("approvals", True)
            await showing


asyncio.run(main())
