"""An agent streams its answers, and asks before it uses a tool: `python agent.py [URL]`."""

import asyncio
import sys
from collections.abc import AsyncIterator
from functools import partial

import ponos

MAX_ANSWER_TOKENS = 1_000
SCRIPT = {"My pen leaks.": "May I refund it?", "refunded": "You have your money back.", "refused": "Sorry."}
outages = [ConnectionError("the model has hung up")]


async def model(history: list[str], prefix: list[str]) -> AsyncIterator[str]:
    """Stands for a language model that continues an answer. It fails once, after a token."""
    for token in SCRIPT[history[-1]].split()[len(prefix) :]:
        yield token
        if outages:
            raise outages.pop()


async def agent(output: ponos.Stream[str], job: ponos.Job[str]) -> None:
    async def answer(topic: str) -> str:
        # A retry continues after what the user has seen, because a model never says the same twice.
        recent = await output.events({"last": MAX_ANSWER_TOKENS}, MAX_ANSWER_TOKENS)
        tokens = [event.payload.decode() for event in recent if event.topic == topic]
        async for token in model(history, tokens):
            await output.publish(topic, token, dedup_id=f"{topic}-{len(tokens)}")
            tokens.append(token)
        return " ".join(tokens)

    history = [job.payload]
    while True:
        turn = f"turn-{len(history)}"
        text = await job.once(turn, partial(answer, job.token_of(turn)), retries=3, retry_after=0.01)
        if not text.endswith("?"):
            return
        is_approved = await job.next_message("approvals", type=bool)
        if is_approved:  # the sleep stands for a tool
            await job.once(f"{turn}-refund", lambda: asyncio.sleep(0))
        history += [text, "refunded" if is_approved else "refused"]


async def main() -> None:
    async with ponos.open(sys.argv[1] if len(sys.argv) > 1 else "memory://") as client:
        output = await client.stream("chat-7", codec=ponos.text)
        pool = await client.pool("agents", codec=ponos.json)
        async with pool.work({"agent": partial(agent, output)}), output.reader() as reader:
            task = await pool.enqueue("agent", "My pen leaks.")
            async for token in (item.value async for item in reader if item.kind == "event"):
                print(token, end="\n" if token[-1] in ".?" else " ", flush=True)
                if token.endswith("?"):
                    await task.notify("approvals", True)
                elif token.endswith("."):
                    break
            await task.result()


asyncio.run(main())
