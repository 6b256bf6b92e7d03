"""Writes every kind of data that Ponos stores to the server at the URL that it is given.

It runs on every release, and ends as if it were killed: a consumer and a worker still hold work.
"""

import asyncio
import contextlib
import logging
import os
import sys
import time
from typing import Any

import ponos

DAY = 86_400.0
CENTURY = 36_500 * DAY


async def reach(task: Any, state: str) -> None:
    while (await task.info()).state != state:
        await asyncio.sleep(0.01)


async def write_maps(client: Any) -> None:
    await (await client.map("bytes")).set("all", bytes(range(256)))
    await (await client.map("text", codec=ponos.text)).set("grüße", "köln")
    shapes = await client.scope("shop").map("shapes", codec=ponos.json)
    await shapes.set("document", {"a": [1, None]})
    await shapes.incr("count", 41)
    await shapes.incr_float("float", 0.5)
    await shapes.list_append("list", [1, 2, 1, 3])
    await shapes.list_remove("list", [3])
    for start in range(0, 120, 40):  # long enough to be stored in segments
        await shapes.list_append("long", [f"item {number}" for number in range(start, start + 40)])
    await shapes.set_add("set", ["x", "y"])
    await shapes.set("expires", True, ttl=CENTURY)
    await shapes.set("deleted", True)
    await shapes.delete("deleted")


async def write_streams(client: Any, notes: Any) -> object:
    lines = await client.stream("lines", codec=ponos.text)
    await lines.publish_batch([ponos.Message("t", "één"), ponos.Message("t", "")])
    orders = await client.scope("shop").stream("orders", codec=ponos.json)
    for number in range(1, 8):
        options = {"key": f"k{number}", "headers": {"n": b"%d" % number}, "dedup_id": f"d{number}"}
        published = await orders.publish(f"t.{number % 2}", number, **options)
    await orders.remove(published.id)
    async with orders.reader(from_="first") as reader:
        for _ in range(4):
            await anext(reader)
        await notes.set("position", reader.position)
    await (await orders.sink("idle", from_="first", order="key", topics=["t.1"])).close()
    sink = await orders.sink("busy", from_="first", max_deliver=9, dead_letter="dead", ack_wait=600.0)
    done, dead, later, *held = [await anext(sink) for _ in range(6)]
    await done.ack()
    await dead.term("out of stock")
    await later.nack(20.0)
    await orders.publish("t.0", "delayed", delay=20.0)
    return sink, held


async def write_pool(client: Any, notes: Any) -> object:
    pool = await client.scope("shop").pool("jobs", codec=ponos.json, slots=4)
    started = asyncio.Event()

    async def double(job: Any) -> int:
        return int(job.payload) * 2

    async def fail(job: Any) -> None:
        raise ValueError("no luck")

    async def hang(job: Any) -> None:
        await job.remember("half", 21)
        started.set()
        await asyncio.sleep(DAY)

    async def cart(job: Any) -> None:
        while await job.receive():
            job.keep([job.message])
            if job.asks:
                job.answer(None)

    await pool.limit_tenant("small", waiting=1)
    await pool.assign_tenant("big", "large")
    handlers = {"double": double, "fail": fail, "hang": hang, "cart": cart}
    worker = await pool.work(handlers, keep_done_for=CENTURY, keep_dead_for=CENTURY)
    options: dict[str, tuple[str, dict[str, Any]]] = {
        "done": ("double", {}),
        "dead": ("fail", {"retries": 0}),
        "parked": ("fail", {"retries": 0, "park": True, "key": "parked"}),
        "running": ("hang", {}),
        "delayed": ("double", {"delay": CENTURY, "unique": "once"}),
        "first": ("later", {"key": "line", "tenant": "small"}),
        "big": ("later", {"tenant": "big"}),
    }
    tasks = {}
    for name, (kind, more) in options.items():
        tasks[name] = await pool.enqueue(kind, 21, task_id=name, **more)
        # One at a time: a pool stores more if the worker finds many kinds ready at once.
        if name in ("done", "dead", "parked", "running"):
            await reach(tasks[name], name)
    batch = await pool.enqueue_batch("later", [1, 2], "later", "end of the batch")
    await notes.set("tasks", {"batch": batch.last} | {name: task.id for name, task in tasks.items()})
    await pool.schedule("leap", "double", 1, cron="30 3 29 2 *", zone="Europe/Berlin", paused=True)
    await pool.dispatch("cart", "ann", None)
    await pool.ask("ann", "pen", within=30.0)
    await pool.dispatch("sleeper", "bob", None)
    await pool.notify("bob", "wake up")
    await started.wait()
    return worker


async def write_controls(client: Any) -> None:
    """What 0.2.0 has added: pauses, edits, headers, names of a tenant, and dependencies across keys."""
    stream = await client.scope("shop").stream("controls", codec=ponos.json)
    await (await stream.sink("edited")).close()
    await stream.edit_group("edited", max_deliver=3, backoff=[7.0])
    await stream.pause("edited")
    await stream.publish("t", "waits")
    pool = await client.scope("shop").pool("controls", codec=ponos.json)
    await pool.limit_kind("echo", running=7, rate=1000, burst=500)
    await pool.pause(tenant="away")
    twins = [await pool.enqueue("echo", name, task_id="twin", tenant=name) for name in ("here", "away")]
    await pool.enqueue("join", 0, task_id="join", after=[each.id for each in twins], headers={"trace": "abc"})
    await pool.schedule("rare", "echo", 1, every=CENTURY / 2, tenant="here")
    await pool.pause()


async def write_durable(client: Any) -> None:
    """What 0.3.0 has added: checkpoints, signals, children, logs, and the limit of one tenant's key."""
    pool = await client.scope("shop").pool("durable", codec=ponos.json)

    async def charge(job: Any) -> str:
        await job.log("charged")
        return "receipt"

    async def reserve() -> None:
        raise ValueError("sold out")

    async def order(job: Any) -> None:
        await job.once("charge", lambda: charge(job))
        with contextlib.suppress(ponos.PonosError):
            await job.once("reserve", reserve, retries=0)
        await job.start("invoice", "invoice", 21)
        await job.wait("approval")

    async def nap(job: Any) -> None:
        await job.sleep("nap", CENTURY)

    await pool.limit_tenant_key("acme", "export", running=2)
    tasks = [await pool.enqueue(kind, None, task_id=kind) for kind in ("order", "nap")]
    await tasks[0].signal("address", "Köln")
    async with pool.work({"order": order, "nap": nap}):
        for task in tasks:
            await reach(task, "waiting")


async def write_lifetimes(client: Any) -> None:
    """What 0.4.0 has added to maps and streams: stored limits, and a time to live for the whole object."""
    shop = client.scope("shop")
    session = await shop.map("session", codec=ponos.json, ttl=CENTURY)
    await session.set("user", "ann")
    limits = {"max_len": 3, "max_bytes": 50_000, "max_age": CENTURY / 2, "when_behind": "reject"}
    visit = await shop.stream("visit", codec=ponos.json, sliding_ttl=CENTURY, **limits)
    await (await visit.sink("slow")).close()
    for page in ("home", "cart", "pay"):
        await visit.publish("t", page)


async def write_workflows(client: Any) -> None:
    """What 0.4.0 has added to durable functions: compensation, mailboxes, failing steps, records and `on_dead`."""
    pool = await client.scope("shop").pool("workflows", codec=ponos.json)

    async def succeed() -> str:
        return "receipt"

    async def refuse() -> None:
        raise ValueError("the bank refuses")

    async def saga(job: Any) -> None:
        await job.once("reserve", succeed)
        await job.start("audit", "audit", "detached", task_id="audit", detached=True)
        await job.wait("payment")

    async def basket(job: Any) -> None:
        await job.next_message("add")
        await job.wait("checkout")

    async def transfer(job: Any) -> None:
        await job.once("pay", refuse, retries=1, retry_after=CENTURY / 2, retry_after_max=CENTURY)

    async def report(job: Any) -> str:
        return str(await job.once("render", succeed))

    async def export(job: Any) -> None:
        await refuse()

    handlers = {"saga": saga, "basket": basket, "transfer": transfer, "report": report, "export": export}
    defaults = {"saga": {"compensates": True}, "export": {"retries": 0, "on_dead": "export_failed"}}
    states = {
        "saga": "waiting",
        "basket": "waiting",
        "transfer": "waiting",
        "report": "done",
        "export": "dead",
    }
    tasks = {kind: await pool.enqueue(kind, f"input of {kind}", task_id=kind) for kind in handlers}
    for item in ("pen", "ink"):
        await tasks["basket"].notify("add", item)
    async with pool.work(handlers, defaults=defaults, keep_done_for=CENTURY, keep_dead_for=CENTURY):
        for kind, state in states.items():
            await reach(tasks[kind], state)
        while not (await pool.find(kind="export_failed")).tasks:
            await asyncio.sleep(0.01)
    # No worker runs, so the compensation is still to be done.
    await tasks["saga"].cancel()


async def write_parts(client: Any) -> None:
    """What 0.4.0 has added for many shards: a pool and a stream with parts, and a limit that spans them."""
    shop = client.scope("shop")
    pool = await shop.pool("spread", codec=ponos.json, parts=3)
    await pool.limit_kind("echo", running=2)
    stream = await shop.stream("spread", codec=ponos.json, parts=3)
    await (await stream.sink("counter", order="key")).close()
    for number in range(12):
        await pool.enqueue("echo", number, task_id="own", tenant=f"tenant{number}")
        await stream.publish("t", number, key=f"k{number % 6}")


async def write_declared(client: Any) -> None:
    """What 0.5.0 has added to durable functions: the order and the fixed values of a workflow, divergence, and ids of messages."""
    pool = await client.scope("shop").pool("declared", codec=ponos.json)

    async def succeed() -> str:
        return "receipt"

    async def refuse() -> None:
        raise KeyError("no such card")

    async def order(job: Any) -> None:
        await job.publish("fixed", [await job.is_new("wrap"), await job.now("at"), await job.uuid("token")])
        with contextlib.suppress(KeyError):
            await job.once("card", refuse, retries=0)
        await job.wait("checkout")

    def with_step(name: str) -> dict[str, Any]:
        async def edited(job: Any) -> None:
            await job.once(name, succeed)
            await job.wait("approval")

        return {"order": order, "edited": edited}

    defaults = {kind: {"workflow": True} for kind in ("order", "edited")}
    tasks = {kind: await pool.enqueue(kind, None, task_id=kind) for kind in defaults}
    await tasks["order"].notify_once("add", "pen", "click-1")
    async with pool.work(with_step("charge"), defaults=defaults):
        for task in tasks.values():
            await reach(task, "waiting")
    await tasks["edited"].signal("approval", "ann")
    async with pool.work(with_step("pay"), defaults=defaults):
        await reach(tasks["edited"], "diverged")


async def write_metered(client: Any) -> None:
    """What 0.5.0 has added for slow APIs: output, a budget with a spend, and a hold."""
    pool = await client.scope("shop").pool("metered", codec=ponos.json)

    async def answer(job: Any) -> None:
        await job.settle(await job.spend("tokens", 400), 125)
        await job.once("greet", lambda: job.output("Good "))
        await job.wait("name")

    async def refused(job: Any) -> None:
        await job.hold_kind(365 * DAY)

    await pool.limit_budget("tokens", rate=3_000, tenant_rate=1_000, period=365 * DAY)
    async with pool.work({"answer": answer, "refused": refused}):
        await reach(await pool.enqueue("answer", None, task_id="answer", tenant="acme"), "waiting")
        held = await pool.enqueue("refused", None, task_id="refused")
        while (await held.why()).cause != "hold":
            await asyncio.sleep(0.01)


async def main(url: str) -> None:
    logging.disable(logging.ERROR)  # a handler fails on purpose
    client = await ponos.open(url)
    notes = await client.map("notes", codec=ponos.json)
    await write_maps(client)
    if hasattr(client, "export_scope"):
        await write_controls(client)
    if hasattr(client, "backup"):
        await write_durable(client)
    if hasattr(notes, "try_set"):
        await write_lifetimes(client)
        await write_workflows(client)
        await write_parts(client)
    if hasattr(ponos, "many"):
        await write_declared(client)
        await write_metered(client)
    held = [await write_pool(client, notes)] if hasattr(client, "pool") else []
    held.append(await write_streams(client, notes))
    await notes.set("written", time.time())
    os._exit(0)


asyncio.run(main(sys.argv[1]))
