"""What type checkers see."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.tier("ci")

PROGRAM = """
from collections.abc import Mapping
from typing import Any
import asyncio
from datetime import datetime, timedelta, timezone
import ponos

def told(event: ponos.MapEvent[int]) -> str:
    return event.key if event.kind == "delete" else event.kind

class Hex:
    name = "hex"
    def encode(self, value: int, /) -> bytes: return b"%x" % value
    def decode(self, data: bytes, /) -> int: return int(data, 16)

async def main() -> None:
    async with ponos.open("memory://") as client:
        reveal_type(client)
        reveal_type(await client.map("raw"))
        reveal_type(await client.map("text", codec=ponos.text))
        reveal_type(await client.map("json", codec=ponos.json))
        numbers = await client.map("numbers", codec=Hex())
        reveal_type(numbers)
        reveal_type(numbers.get("k"))
        reveal_type(numbers.get("k", 0))
        reveal_type(numbers["k"])
        reveal_type(numbers.items_of("k"))
        reveal_type((await numbers.set("k", 1)).previous)
        reveal_type((await numbers.incr("n")).value)
        reveal_type(numbers.snapshot())
        mapping: Mapping[str, int] = numbers
        task = asyncio.create_task(numbers.set("k", 2))
        async for change in numbers.watch():
            reveal_type(change.value)
            reveal_type(change.kind)
        async for batch in numbers.watch().batches():
            reveal_type(batch)
        async with numbers.txn() as t:
            reveal_type(t.set("k", 1).otherwise().when("k", value=3))
        shop = client.scope("shop")
        reveal_type(await shop.map("raw"))
        reveal_type(await client.stream("raw"))
        orders = await shop.stream("orders", codec=Hex(), max_len=10)
        reveal_type(await orders.publish("t", 7))
        async with orders.reader(from_={"last": 3}, topics=["a"]) as reader:
            async for item in reader:
                if item.kind == "event":
                    reveal_type(item.value)
                else:
                    reveal_type(item)
        sink = await orders.sink("g", order="key")
        async for batch_of in sink.batches():
            reveal_type(batch_of)
            await sink.ack(batch_of)
        async for event in sink:
            match event:
                case ponos.Delivery(topic, number):
                    reveal_type(number)
                    acked = asyncio.create_task(event.ack())
                    await event.ack_with(ponos.Step().map(numbers.txn()).publish(orders, ponos.Message("t", 1)))
        reveal_type(await orders.request("t", 7, timeout=1.0))
        async with ponos.merge([orders, orders], from_="first", max_wait=0.1) as both:
            async for merged in both:
                reveal_type(merged.stream)
                if merged.item.kind == "event":
                    reveal_type(merged.item.value)
                    await orders.reply(merged.item, 8)
        reveal_type(await ponos.merge([orders, await client.stream("raw")]))
        await ponos.Step().map(numbers.txn()).commit()
        await orders.request("t", 7)  # wrong
        await orders.publish("t", "text")  # wrong
        await orders.sink("g", order="rising")  # wrong
        orders.reader(from_="yesterday")  # wrong
        ponos.Step().publish(orders, ponos.Message("t", "text"))  # wrong
        await numbers.set("k", "text")  # wrong
        numbers.watch(from_=1.5)  # wrong
        await client.map("m", codec=int)  # wrong
        bytes_only: ponos.Map[int] = await client.map("m")  # wrong

async def watched(numbers: ponos.Map[int]) -> None:
    async for change in numbers.watch():
        if change.kind == "set":
            reveal_type(change.key)
            reveal_type(change.value)
        elif change.kind == "resynced":
            reveal_type(change.reason)
        match change:
            case ponos.Event("set", _, number):
                reveal_type(number)
        told(change)
        change.key.upper()  # wrong

async def opened(client: ponos.Client, numbers: ponos.Map[int], orders: ponos.Stream[int]) -> None:
    async with client.map("text", codec=ponos.text) as closing, client.pool("p") as pool:
        reveal_type(closing)
        reveal_type(pool)
    async for each in orders.sink("g", ack_wait=timedelta(seconds=5), backoff=[timedelta(seconds=1), 2.5]):
        reveal_type(each)
    async for seen in orders.reader(from_=datetime.now(timezone.utc)):
        reveal_type(seen)
    opening = asyncio.create_task(client.map("m"))
    await numbers.set("k", 1, ttl=timedelta(days=1))
    await orders.publish("t", 7, headers={"h": memoryview(b"v")})
    async for nothing in client.map("m"):  # wrong
        pass
"""

WANTED = [
    "Client",
    "Map[bytes]",
    "Map[str]",
    "Map[Any]",
    "Map[int]",
    "int | None",
    "int",
    "int",
    "list[int] | None",
    "int | None",
    "int",
    "Snapshot[int]",
    "int | None",
    " | ".join(f"Literal['{kind}']" for kind in ["set", "delete", "expire", "clear", "synced", "resynced"]),
    "list[_SetEvent[int] | _DeleteEvent[int] | _ExpireEvent[int] | _ClearEvent[int] | _SyncedEvent[int] | _ResyncedEvent[int]]",
    "Txn[int]",
    "Map[bytes]",
    "Stream[bytes]",
    "Published",
    "int",
    "Gap | Deleted",
    "list[Delivery[int] | Gap | Deleted]",
    "int",
    "int",
    "int",
    "int",
    "MergedReader[Any]",
    "str",
    "int",
    "Literal['trimmed'] | Literal['forked'] | Literal['new_generation']",
    "int | None",
    "Map[str]",
    "Pool[bytes]",
    "Delivery[int] | Gap | Deleted",
    "StreamEvent[int] | Gap | Deleted",
]


def test_types_are_precise(tmp_path):
    program = tmp_path / "program.py"
    program.write_text(PROGRAM)
    options = ["--strict", "--cache-dir", str(tmp_path / "cache")]
    command = [sys.executable, "-m", "mypy", *options, str(program)]
    said = subprocess.run(command, capture_output=True, text=True, check=False, cwd=tmp_path).stdout
    notes = [line.split('"')[1] for line in said.splitlines() if "Revealed type is" in line]
    short = notes
    for module in ("builtins.", "ponos.calls.", "ponos.events.", "ponos.snapshot.", "ponos.records."):
        short = [note.replace(module, "") for note in short]
    assert short == WANTED, said
    wrong = [number for number, line in enumerate(PROGRAM.splitlines(), 1) if line.endswith("# wrong")]
    errors = [int(line.split(":")[1]) for line in said.splitlines() if ": error:" in line]
    assert sorted(set(errors)) == wrong, said


TASKS = """
from typing import Any
import ponos, ponos.sync

app = ponos.App("memory://", "p", keep_done=10)

@app.task
def add(x: int, y: int) -> int: return x + y
@app.task("mails.send", retries=3)
async def send(to: str, more: dict[str, object] | None = None) -> list[str]: return [to]
@app.task(priority=1)
def resize(job: ponos.sync.Job[Any], width: int) -> float: return width
@app.task
async def crop(job: ponos.Job[object], width: int) -> bytes: return b""
@app.task  # mypy gives Any for its result, because it has Any among its parameters
async def blur(job: ponos.Job[Any], width: int) -> bytes: return b""
@app.task
def plain(job: ponos.sync.Job[int]) -> int: return job.payload

async def main(pool: ponos.Pool[int]) -> None:
    a: int = add.enqueue(4, 4).result() + add(1, 2)
    b: list[str] = await (await send.options(delay=1).enqueue("ann")).result() + await send("ann")
    c: float = resize.enqueue(width=1).result()
    d: bytes = crop.enqueue(1).result() + blur.enqueue(1).result()
    blur.enqueue("1")  # wrong
    app.schedule("s", crop.kind, crop.payload(1), every=1)
    pool.work({"plain": plain, "echo": lambda job: job.payload}).close()
    in_sync: int = add.enqueue_in(object(), 4, 4).result()
    in_async: list[str] = await (await send.enqueue_in(object(), "ann")).result()
    with_jobs: tuple[float, bytes] = resize.enqueue_in(object(), width=1).result(), crop.enqueue_in(object(), 1).result()
    add.enqueue_in(object(), 4, "4")  # wrong
    not_text: str = crop.enqueue_in(object(), 1).result()  # wrong
    add.enqueue(4, "4")  # wrong
    resize.enqueue()  # wrong
    crop.payload("1")  # wrong
    g: str = crop.enqueue(1).result()  # wrong
    add.options(retries="3")  # wrong
    add("4", 4)  # wrong
    e: str = add.enqueue(4, 4).result()  # wrong
    f: str = await (await send.enqueue("ann")).result()  # wrong
"""

RINGS = """
def own(call: ponos.Invocation[int]) -> int: return len(call.name + call.key) + call.payload
def released(job: ponos.Job[int]) -> int: return job.payload
def step(command: ponos.Command[int]) -> int: return (command.state or 0) + command.payload
def odd(call: ponos.Invocation[int]) -> object: return call.attempt  # wrong

async def rings(store: ponos.Store[int], blocking: ponos.sync.Store[int], news: ponos.PubSub[int]) -> None:
    await store.register({"own": own, "released": released})
    await store.define({"step": step, "own": own})
    blocking.register({"own": own})
    blocking.define({"step": step})
    await store.register({"step": step})  # wrong
    await store.define({"released": released})  # wrong
    async for event in news.subscribe("t"):
        a: int = event.payload if event.kind == "message" else event.count or 0
        event.payload  # wrong
"""


DURABLE = """
async def count() -> int: return 1

async def order(job: ponos.Job[str], task: ponos.Task[str]) -> None:
    a: int = await job.once("a", count, retries=2) + await job.call("b", "k", [1], type=int)
    b: list[int] | None = await job.wait("c", type=list[int], timeout=1)
    c: str = job.recall("a") + await add.start(job, "d", 1, 2)
    d: bytes = await crop.call(job, "e", 1) + await crop.join(job, "e") + await job.join("f", type=bytes)
    e: float = await resize.options(delay=1).call(job, "g", width=1) + await add.call(job, "h", 1, 2)
    await task.signal("c", await job.join("f", type=int | None))
    f: str = await job.once("a", count)  # wrong
    g: int = await job.wait("c", type=int)  # wrong
    h: str = await job.call("b", "k", 1, type=int)  # wrong
    i: str = await send.call(job, "i", "ann")  # wrong
    await add.call(job, "j", 1, "2")  # wrong
    await crop.start(job, "k")  # wrong

@app.task(keep_checkpoints=True)
def blocking(job: ponos.sync.Job[str], n: int) -> None:
    a: int = job.once("a", lambda: 1) + add.call(job, "b", 1, 2) + add.join(job, "b")
    b: list[str] = send.call(job, "c", "ann")
    c: str = crop.call(job, "d", 1)  # wrong
"""


def test_task_functions_and_commands_have_the_types_of_their_parameters_and_results(tmp_path):
    program = TASKS + RINGS + DURABLE
    command = [sys.executable, "-m", "mypy", "--strict", "-c", program]
    said = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False).stdout
    refused = {int(line.split(":")[1]) for line in said.splitlines() if ": error:" in line}
    assert refused == {at for at, line in enumerate(program.splitlines(), 1) if line.endswith("# wrong")}, (
        said
    )
