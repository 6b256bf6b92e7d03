"""The table of values that the tests of all languages share, through the calls that carry a value."""

import asyncio
import json
from contextlib import suppress
from pathlib import Path

import ponos
import pytest
from ponos_testing.waiting import HANG_SECONDS

TABLE = json.loads((Path(__file__).parents[2] / "tests/spec/vectors/values.json").read_bytes())


class Cipher:
    """It cannot read a value that has passed it by."""

    name = "cipher"

    def encode(self, value):
        return bytes(byte ^ 0xA5 for byte in json.dumps(value).encode())

    def decode(self, data):
        return json.loads(bytes(byte ^ 0xA5 for byte in data))


pytestmark = pytest.mark.parametrize("codec", [ponos.json, Cipher()], ids=lambda codec: codec.name)


async def pass_through_pool(scope, codec, value):
    pool = await scope.pool("p", codec=codec)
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
        await job.start("started", "echo", value)
        arrived["join"] = await job.join("started")
        arrived["job.enqueue"] = await pool.task(await job.enqueue("unserved", value)).payload()
        for call in ["enqueue_and_notify", "notify", "ask"]:
            arrived[call] = await job.next_message("box")
        job.answer_to("box", value)
        return job.payload

    async def resident(job):
        arrived["dispatch"] = job.payload
        while await job.receive():
            if job.asks:
                arrived["kept"] = job.kept
                job.answer(job.message)
            else:
                job.keep(job.message)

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
        await pool.notify("key", value)
        arrived["resident"] = await pool.ask("key", value, HANG_SECONDS)

        for call in [pool.enqueue_batch, pool.enqueue_batch_with]:
            batch = await call("echo", [value], "echo", value)
            arrived[call.__name__] = await pool.task(batch.tasks[0]).result()
            arrived[f"then of {call.__name__}"] = await pool.task(batch.last).result()

        await pool.reconcile("alike", ["all"], value)
        arrived["reconcile all"] = await (await pool.resident("all")).payload()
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


async def first_of(kind, feed):
    async for event in feed:
        if event.kind == kind:
            return event


async def pass_through_map(scope, codec, value):
    values = await scope.map("m", codec=codec)
    async with values.watch() as changes:
        await values.set("k", value)
        arrived = {"get": values["k"], "watch": (await first_of("set", changes)).value}
    arrived["get_latest"] = (await values.get_latest("k")).value

    # A condition that is dropped would hold for the other value too.
    for write in [
        lambda: values.set("k", "new", if_value=value),
        lambda: values.try_set("k", "new", if_value=value),
        lambda: values.delete("k", if_value=value),
        lambda: values.try_delete("k", if_value=value),
        lambda: values.clear_if("k", if_value=value),
        lambda: values.txn().set("k", "new", if_value=value).commit(),
        lambda: values.txn().delete("k", if_value=value).commit(),
        lambda: values.txn().when("k", value=value).delete("k").commit(),
    ]:
        await values.set("k", "other")
        with suppress(ponos.ConflictError):
            await write()
        assert (await values.try_set("k", value)).previous == "other"
        assert (await write()).changed

    for add, remove in [
        ("list_append", "list_remove"),
        ("list_append_unique", "list_remove"),
        ("set_add", "set_remove"),
    ]:
        await getattr(values, add)(add, [value])
        [arrived[add]] = values.items_of(add)
        await getattr(values.txn(), remove)(add, [value]).commit()
        assert not values.items_of(add)
        await getattr(values.txn(), add)(add, [value]).commit()
        [arrived[f"txn.{add}"]] = values.items_of(add)
        await getattr(values, remove)(add, [value])
        assert not values.items_of(add)
    return arrived


async def pass_through_stream_and_steps(scope, codec, value):
    values = await scope.map("m", codec=codec)
    stream = await scope.stream("s", codec=codec)
    pool = await scope.pool("p", codec=codec)
    arrived = {}

    def step(call):
        return ponos.Step().map(values.txn().set(call, value)).publish(stream, ponos.Message(call, value))

    async def finish(job):
        await job.once_with("once", step("once_with"))
        await job.done_with(value, step("done_with"))

    async with (
        stream.reader() as reader,
        stream.sink("g", ack_wait=HANG_SECONDS) as sink,
        pool.work({"finish": finish}),
    ):
        request = asyncio.ensure_future(stream.request("request", value, timeout=HANG_SECONDS))
        event = await anext(sink)
        await stream.reply(event, event.value)
        arrived["reply"] = await request
        await stream.publish("publish", value)
        await stream.publish_batch([ponos.Message("publish_batch", value)])
        await step("commit").commit()
        await event.ack_with(step("ack_with"))
        arrived["result"] = await (await pool.enqueue("finish", "other", retries=0)).result()
        steps = ["commit", "ack_with", "once_with", "done_with"]
        for call in ["request", "publish", "publish_batch", *steps]:
            arrived[call] = (await anext(reader)).value
    await values.sync()
    return arrived | {f"map of {call}": values[call] for call in steps}


async def pass_through_ring(ring, name, codec, value):
    store = await ring.store(name, codec=codec)
    await store.set("k", value)
    arrived = {"get": await store.get("k")}
    await store.set_many(["many"], [value])
    arrived["get_many"] = (await store.get_many(["many"]))[0].value
    await store.set("k", "other", if_value=value)
    with pytest.raises(ponos.ConflictError):
        await store.delete("k", if_value=value)

    def keep(command):
        command.keep(command.payload)
        return command.state

    async with store.define({"keep": keep}), store.register({"echo": lambda call: call.payload}):
        arrived["apply"] = await store.apply("keep", "state", value)
        arrived["keep"] = (await store.entry("state")).value
        [arrived["execute"]] = await store.execute("echo", "k", value)

    multistore = await ring.multistore(f"multi-{name}", codec=codec)
    await multistore.set("set", value)
    await multistore.add("add", value)
    for call in ["set", "add"]:
        [arrived[call]] = await multistore.get(call)
    await multistore.remove("add", value)
    assert await multistore.get("add") == []

    channel = await ring.channel(name, codec=codec)
    await channel.announce("a", value)
    [announcement] = await channel.announcements()
    arrived["announce"] = announcement.value
    await channel.send(announcement.peer, value)
    while "send" not in arrived:
        for event in await channel.receive():
            if event.kind == "message":
                arrived["send"] = event.payload

    topics = await ring.pubsub(name, codec=codec)
    async with topics.subscribe("t") as subscription:
        await topics.publish("t", value)
        arrived["publish"] = (await first_of("message", subscription)).payload
    return arrived


def check_arrivals(name, arrived_by_call):
    for call, arrived in arrived_by_call.items():
        # `==` takes False for 0.
        assert repr(arrived) == repr(TABLE[name]), (name, call)


@pytest.mark.parametrize("pass_through", [pass_through_pool, pass_through_map, pass_through_stream_and_steps])
def test_awkward_values_pass_through_an_engine(url, codec, pass_through):
    async def story():
        async with ponos.open(url) as client:
            for name, value in TABLE.items():
                check_arrivals(name, await pass_through(client.scope(name), codec, value))

    asyncio.run(asyncio.wait_for(story(), HANG_SECONDS))


def test_awkward_values_pass_through_a_ring(codec):
    async def story():
        async with ponos.join_ring("ring://127.0.0.1:0?timeout=150s") as ring:
            for name, value in TABLE.items():
                check_arrivals(name, await pass_through_ring(ring, name, codec, value))

    asyncio.run(asyncio.wait_for(story(), HANG_SECONDS))
