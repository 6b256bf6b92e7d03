"""The table of values that the tests of all languages share, through the calls that carry a value."""

import asyncio
import json
from pathlib import Path

import ponos
import pytest
from ponos_testing.waiting import HANG_SECONDS

TABLE = json.loads((Path(__file__).parents[2] / "tests/vectors/values.json").read_bytes())


class Cipher:
    """It cannot read a value that has passed it by."""

    name = "cipher"

    def encode(self, value):
        return bytes(byte ^ 0xA5 for byte in json.dumps(value).encode())

    def decode(self, data):
        return json.loads(bytes(byte ^ 0xA5 for byte in data))


pytestmark = pytest.mark.parametrize("codec", [ponos.json, Cipher()], ids=lambda codec: codec.name)


async def pass_through_pool(pool, value):
    """Returns what has arrived, by call."""
    arrived = {}
    tokens = asyncio.Queue()

    async def echo(job):
        return job.payload

    async def flow(job):
        [arrived["results"]] = await job.results()
        arrived["once"] = await job.once("once", lambda: value)
        await job.remember("cursor", value)
        arrived["recall"] = job.recall("cursor")
        arrived["signal"] = await job.wait("signal")
        arrived["call"] = await job.call("child", "echo", value)
        for call in ["enqueue_and_notify", "notify", "ask"]:
            arrived[call] = await job.next_message("box")
        job.answer_to("box", value)
        return job.payload

    async def resident(job):
        arrived["dispatch"] = job.payload
        while await job.receive():
            job.keep(job.message)
            job.answer(job.kept)

    async def leave_open(job):
        tokens.put_nowait(job.leave_open(HANG_SECONDS))

    async def again(job):
        return job.again(value) if job.payload == "other" else job.payload

    handlers = {"echo": echo, "flow": flow, "resident": resident, "open": leave_open, "again": again}
    async with pool.work(handlers):
        batch = await pool.enqueue_many("echo", [value])
        await pool.enqueue("flow", value, task_id="flow", after=batch.tasks, retries=0)
        task = await pool.enqueue_and_notify("flow", value, "box", value, task_id="flow")
        arrived["payload"] = await task.payload()
        await task.signal("signal", value)
        await task.notify("box", value)
        arrived["answer"] = await task.ask("box", value, HANG_SECONDS)
        arrived["result"] = await task.result()

        await pool.schedule("yearly", "echo", value, cron="0 0 1 1 *")
        arrived["schedule"] = await pool.schedule_payload("yearly")
        arrived["trigger"] = await (await pool.trigger("yearly")).result()

        await pool.dispatch("resident", "key", value)
        arrived["resident"] = await pool.ask("key", value, HANG_SECONDS)

        await pool.reconcile_each("idle", {"each": value})
        arrived["reconcile"] = await (await pool.resident("each")).payload()
        arrived["again"] = await (await pool.enqueue("again", "other")).result()

        left_open = await pool.enqueue("open", value)
        await pool.complete(await tokens.get(), value)
        arrived["complete"] = await left_open.result()

        cancelled = await pool.enqueue("unserved", "other")
        await cancelled.cancel()
        await cancelled.resume_with(value)
        arrived["resume"] = await cancelled.payload()
    return arrived


def test_awkward_values_pass_through_a_pool(url, codec):
    async def story():
        async with ponos.open(url) as client:
            for name, value in TABLE.items():
                arrived = await pass_through_pool(await client.pool(name, codec=codec), value)
                for call, each in arrived.items():
                    # `==` takes False for 0.
                    assert repr(each) == repr(value), (name, call)

    asyncio.run(asyncio.wait_for(story(), HANG_SECONDS))


def test_awkward_values_pass_through_maps_streams_and_rings(url, codec):
    async def story():
        async with ponos.open(url) as client, ponos.join_ring("ring://127.0.0.1:0?timeout=60s") as ring:
            values = await client.map("m", codec=codec)
            store = await ring.store("s", codec=codec)
            stream = await client.stream("s", codec=codec)
            reader = await stream.reader()
            for name, value in TABLE.items():
                await values.set(name, value)
                await store.set(name, value)
                await stream.publish("t", value)
                arrived = [values[name], await store.get(name), (await anext(reader)).value]
                assert repr(arrived) == repr([value] * 3)

    asyncio.run(asyncio.wait_for(story(), HANG_SECONDS))
