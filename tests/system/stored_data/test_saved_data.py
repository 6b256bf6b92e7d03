"""What each release has stored opens whole, and the work in it goes on."""

import asyncio
import collections
import contextlib
import itertools
import time

import fixture
import ponos
import ponos.sync
import pytest
import sources

pytestmark = pytest.mark.tier("ci")

WAYS = [sources.opened, pytest.param(sources.moved, marks=pytest.mark.tier("long"))]


def on_saved_data(*formats, since="0.2.0"):
    """Runs a story on the saved data of these formats and of each release from `since` on, by each of the ways in `sources.py`.

    The runs go side by side, because some stories wait for the lease of a worker that is gone.
    """

    def decorate(story):
        async def run(name, url):
            try:
                async with ponos.open(url, timeout=60) as client:
                    await asyncio.wait_for(story(client), 60)
            except Exception as error:
                error.add_note(f"on the saved data {name}")
                raise

        async def run_all(urls):
            async with asyncio.TaskGroup() as runs:
                for name, url in urls.items():
                    runs.create_task(run(name, url))

        @pytest.mark.parametrize("ways", WAYS)
        def test(ways, tmp_path_factory):
            with contextlib.ExitStack() as engines:
                urls = {}
                for version, source in ways(formats, since):
                    engine = source(version, tmp_path_factory.mktemp("saved"))
                    urls[f"{version} ({source.__name__})"] = engines.enter_context(engine)
                asyncio.run(run_all(urls))

        return test

    return decorate


async def take(feed, count):
    return [await anext(feed) for _ in range(count)]


@on_saved_data(1, 2)
async def test_maps(client):
    assert dict(await client.map("bytes")) == {"all": bytes(range(256))}
    text = await client.map("text", codec=ponos.text)
    await text.set("more", "text")
    assert dict(text) == {"grüße": "köln", "more": "text"}
    shapes = await client.scope("shop").map("shapes", codec=ponos.json)
    assert (sorted(shapes), shapes.revision) == (
        ["count", "document", "expires", "float", "list", "long", "set"],
        12,
    )
    assert (shapes["document"], shapes["count"], shapes["float"]) == ({"a": [1, None]}, 41, 0.5)
    assert (shapes.items_of("list"), sorted(shapes.items_of("set"))) == ([1, 2, 1], ["x", "y"])
    assert shapes.entry("expires").expires > time.time() and shapes.entry("count").expires is None
    await shapes.set("document", None, if_revision=1)
    await shapes.list_append("long", ["item 120"])
    assert shapes.items_of("long") == [f"item {number}" for number in range(121)]


@on_saved_data(1, 2)
async def test_events_and_positions(client):
    lines = await client.stream("lines", codec=ponos.text)
    assert (await lines.publish("t", "third")).seq == 3
    async with lines.reader(from_="first") as reader:
        assert [event.value for event in await take(reader, 3)] == ["één", "", "third"]
    orders = await client.scope("shop").stream("orders", codec=ponos.json)
    async with orders.reader(from_="first") as reader:
        *events, delayed = await take(reader, 7)
    wanted = [(n, f"t.{n % 2}", f"k{n}", {"n": b"%d" % n}) for n in range(1, 7)]
    assert [(event.value, event.topic, event.key, event.headers) for event in events] == wanted
    assert delayed.value == "delayed"
    notes = await client.map("notes", codec=ponos.json)
    assert events[3].id == notes["position"]
    async with orders.reader(from_={"behind": notes["position"]}) as reader:
        assert [event.value for event in await take(reader, 2)] == [5, 6]


@on_saved_data(1, 2)
async def test_groups_and_dead_letters(client):
    shop = client.scope("shop")
    orders = await shop.stream("orders", codec=ponos.json)
    async with orders.sink("idle", order="key", topics=["t.1"]) as sink:
        assert sorted(event.value for event in await take(sink, 3)) == [1, 3, 5]
    async with orders.sink("busy", max_deliver=9, dead_letter="dead", ack_wait=600.0) as sink:
        events = await take(sink, 5)
        assert {event.value: event.count for event in events} == {3: 2, 4: 2, 5: 2, 6: 2, "delayed": 1}
        for event in events:
            await event.ack()
    assert [(group.pending, group.lag) for group in (await orders.info()).groups if group.name == "busy"] == [
        (0, 0)
    ]
    async with (await shop.stream("dead", codec=ponos.json)).reader(from_="first") as reader:
        dead = await anext(reader)
    assert (dead.value, dead.headers["ponos-reason"]) == (2, b"out of stock")


async def saved_pool(client):
    pool = await client.scope("shop").pool("jobs", codec=ponos.json, slots=4)
    ids = (await client.map("notes", codec=ponos.json))["tasks"]
    return pool, {name: pool.task(task) for name, task in ids.items()}


@on_saved_data(2, 3)
async def test_the_state_of_a_pool(client):
    pool, tasks = await saved_pool(client)
    for name in ("done", "dead", "parked", "running", "delayed"):
        assert (await tasks[name].info()).state == name
    assert (await tasks["done"].result(), await tasks["dead"].payload()) == (42, 21)
    assert "no luck" in (await tasks["dead"].info()).error
    with pytest.raises(ponos.LimitedError):
        await pool.enqueue("later", 0, tenant="small")
    with pytest.raises(ponos.ConflictError):
        await pool.enqueue("double", 0, unique="once")
    assert [(schedule.name, schedule.kind, schedule.paused) for schedule in await pool.schedules()] == [
        ("leap", "double", True)
    ]


@on_saved_data(2, 3)
async def test_the_work_of_a_pool(client):
    pool, tasks = await saved_pool(client)

    async def echo(job):
        return job.payload

    async def resume(job):
        return job.recall("half")

    async def resident(job):
        messages = job.kept or []
        while await job.receive():
            if job.asks:
                job.answer(messages)
            else:
                messages.append(job.message)

    handlers = {"later": echo, "fail": echo, "hang": resume, "cart": resident, "sleeper": resident}
    async with pool.work(handlers), pool.work({"later": echo}, group="large"):
        await tasks["parked"].resume()
        assert [await tasks[name].result() for name in ("first", "big", "parked", "running")] == [21] * 4
        assert await tasks["batch"].result() == "end of the batch"
        assert [await pool.ask(key, None, within=30.0) for key in ("ann", "bob")] == [["pen"], ["wake up"]]


@on_saved_data()
async def test_an_edited_and_paused_group(client: ponos.Client) -> None:
    stream = await client.scope("shop").stream("controls", codec=ponos.json)
    group = await stream.group("edited")
    assert (group.paused, group.max_deliver, group.backoff) == (True, 3, [7.0])
    await stream.resume("edited")
    async with stream.sink("edited") as sink:
        assert (await anext(sink)).value == "waits"


@on_saved_data()
async def test_pauses_tenants_and_dependencies(client: ponos.Client) -> None:
    pool = await client.scope("shop").pool("controls", codec=ponos.json)
    assert (await pool.info()).paused
    assert (7, 1000, 500) in [(limit.running, limit.rate, limit.burst) for limit in await pool.limits()]
    assert [(each.name, each.tenant) for each in await pool.schedules()] == [("rare", "here")]
    handlers = {"echo": lambda job: job.payload, "join": lambda job: [*job.results(), *job.headers]}
    async with pool.work(handlers):
        await pool.resume()
        assert await pool.task("t:here.twin").result() == "here"
        assert (await pool.task("t:away.twin").why()).cause == "paused"
        await pool.resume(tenant="away")
        assert await pool.task("t.join").result() == ["here", "away", "trace"]


@on_saved_data(since="0.3.0")
async def test_durable_functions(client):
    await resume_durable_functions(client, {})


@on_saved_data(since="0.3.0")
async def test_durable_functions_whose_kind_is_now_a_workflow(client):
    await resume_durable_functions(client, {"order": {"workflow": True}})


async def resume_durable_functions(client, defaults):
    pool = await client.scope("shop").pool("durable", codec=ponos.json)
    order = pool.task("t.order")
    nap = pool.task("t.nap")
    assert [(await task.info()).state for task in (order, nap)] == ["waiting", "waiting"]
    assert (await nap.info()).due > time.time() + 365 * 86_400
    assert [line.text for line in (await order.logs()).lines] == ["charged"]
    limits = [(limit.tenant, limit.key, limit.running) for limit in await pool.limits()]
    assert ("acme", "export", 2) in limits

    async def repeated():
        return "a function of once has run again"

    async def resume(job):
        receipt = await job.once("charge", repeated)
        # A workflow gets the class of the step's error, if that release has stored it.
        with pytest.raises(Exception if defaults else ponos.PonosError, match="sold out"):
            await job.once("reserve", repeated, retries=0)
        return [receipt, await job.wait("approval"), await job.wait("address"), await job.join("invoice")]

    async with pool.work({"order": resume, "invoice": lambda job: job.payload * 2}, defaults=defaults):
        await order.signal("approval", "ann")
        assert await order.result() == ["receipt", "ann", "Köln", 42]


@on_saved_data(since="0.4.0")
async def test_stored_limits_and_times_to_live(client):
    century = 36_500 * 86_400
    shop = client.scope("shop")
    assert dict(await shop.map("session", codec=ponos.json)) == {"user": "ann"}
    session = await client.map_info("shop", "session")
    assert session.ttl == century
    assert session.expires > time.time()
    visit = await shop.stream("visit", codec=ponos.json)
    info = await visit.info()
    assert (info.max_len, info.max_bytes, info.max_age) == (3, 50_000, century / 2)
    assert (info.when_behind, info.sliding_ttl) == ("reject", century)
    with pytest.raises(ponos.LimitedError):
        await visit.publish("t", "one too many")
    async with visit.sink("slow") as sink:
        assert [event.value for event in await take(sink, 3)] == ["home", "cart", "pay"]


@on_saved_data(since="0.4.0")
async def test_records_and_failing_steps(client):
    pool = await client.scope("shop").pool("workflows", codec=ponos.json)
    report = pool.task("t.report")
    assert await report.payload() == "input of report"
    assert [(step.name, step.state) for step in await report.checkpoints()] == [("render", "done")]
    [step] = await pool.task("t.transfer").checkpoints()
    assert (step.name, step.failures) == ("pay", 1)
    assert "the bank refuses" in step.error
    assert ("transfer", "waiting") in [(group.kind, group.state) for group in await pool.error_groups()]


@on_saved_data(since="0.4.0")
async def test_compensation_mailboxes_and_on_dead(client):
    pool = await client.scope("shop").pool("workflows", codec=ponos.json)
    effects = asyncio.Queue()

    async def saga(job):
        receipt = await job.once("reserve", lambda: effects.put("reserved again"))
        await job.start("audit", "audit", "detached", task_id="audit", detached=True)
        try:
            await job.wait("payment")
        except ponos.ConflictError:
            await job.once("release", lambda: effects.put(f"released {receipt}"))
            raise

    async def basket(job):
        first = await job.next_message("add")
        await job.wait("checkout")
        return [first, await job.next_message("add")]

    async def export_failed(job):
        await effects.put(f"{(await job.dead_letter()).id} failed with the {job.payload}")

    handlers = {"saga": saga, "basket": basket, "export_failed": export_failed}
    async with pool.work(handlers, defaults={"saga": {"compensates": True}}):
        await pool.task("t.basket").signal("checkout", None)
        assert await pool.task("t.basket").result() == ["pen", "ink"]
        assert {await effects.get(), await effects.get()} == {
            "released receipt",
            "t.export failed with the input of export",
        }
        await asyncio.gather(pool.task("t.saga").result(), return_exceptions=True)
    assert (await pool.task("t.saga").info()).state == "cancelled"
    assert (await pool.task("t.audit").info()).state == "queued"


@on_saved_data(since="0.4.0")
async def test_a_pool_and_a_stream_with_parts(client):
    shop = client.scope("shop")
    pool = await shop.pool("spread", codec=ponos.json)
    assert (await pool.info()).parts == 3
    assert [(limit.kind, limit.running) for limit in await pool.limits()] == [("echo", 2)]
    async with pool.work({"echo": lambda job: job.payload}):
        assert [await pool.task(f"t:tenant{number}.own").result() for number in range(12)] == list(range(12))
    stream = await shop.stream("spread", codec=ponos.json)
    assert (await stream.info()).parts == 3
    values = collections.defaultdict(list)
    async with stream.sink("counter", order="key") as sink:
        for _ in range(12):
            event = await anext(sink)
            values[event.key].append(event.value)
            await event.ack()
    assert values == {f"k{number}": [number, number + 6] for number in range(6)}


@on_saved_data(since="0.5.0")
async def test_a_workflow_replays_its_fixed_values_its_caught_error_and_its_message(client):
    pool = await client.scope("shop").pool("declared", codec=ponos.json)
    task = pool.task("t.order")
    saved = await task.published("fixed")

    async def order(job):
        fixed = [await job.is_new("wrap"), await job.now("at"), await job.uuid("token")]
        with pytest.raises(KeyError, match="no such card"):
            await job.once("card", lambda: None, retries=0)
        await job.wait("checkout")
        return [fixed, await job.next_message("add"), await job.next_message("add")]

    await task.notify_once("add", "pen again", "click-1")
    await task.notify_once("add", "ink", "click-2")
    await task.signal("checkout", None)
    async with pool.work({"order": order}, defaults={"order": {"workflow": True}}):
        assert await task.result() == [saved, "pen", "ink"]


@on_saved_data(since="0.5.0")
async def test_a_diverged_workflow_goes_on_with_its_old_code(client):
    pool = await client.scope("shop").pool("declared", codec=ponos.json)
    task = pool.task("t.edited")
    assert (await task.info()).state == "diverged"

    async def edited(job):
        return [await job.once("charge", lambda: "charged again"), await job.wait("approval")]

    await task.resume()
    async with pool.work({"edited": edited}, defaults={"edited": {"workflow": True}}):
        assert await task.result() == ["receipt", "ann"]


@on_saved_data(since="0.5.0")
async def test_output_a_budget_and_a_hold(client):
    pool = await client.scope("shop").pool("metered", codec=ponos.json)
    year = 365 * 86_400
    [budget] = await pool.budgets()
    assert (budget.name, budget.rate, budget.tenant_rate, budget.period) == ("tokens", 3_000, 1_000, year)
    written = (await client.map("notes", codec=ponos.json))["written"]

    async def answer(job):
        await job.once("greet", lambda: job.output("greeted again"))
        await job.output(await job.wait("name"))

    task = pool.task("t:acme.answer")
    await task.signal("name", "morning")
    async with pool.work({"answer": answer, "refused": lambda job: "served"}):
        assert [item.text async for item in task.watch_output()] == ["Good ", "morning"]
        # A spend and a hold last a year at most, and saved data gets older.
        if time.time() < written + year - 86_400:
            assert (budget.used, (await pool.task("t.refused").why()).cause) == (125, "hold")
        await pool.resume(kind="refused")
        assert await pool.task("t.refused").result() == "served"


@pytest.mark.parametrize("release", fixture.releases(sources.FIRST_WITH_SQL))
def test_a_request_that_waits_in_postgres_becomes_its_task(release, tmp_path):
    with sources.postgres(release, tmp_path) as url, ponos.sync.open(url) as client:
        pool = client.scope("shop").pool("durable", codec=ponos.json)
        with pool.work({"from_sql": lambda job: job.payload}):
            assert pool.task("t.from_sql").result(timeout=60) == {"order": 7}


@on_saved_data(2)
async def test_an_id_that_was_used_before_the_upgrade_still_means_its_task(client):
    pool, tasks = await saved_pool(client)
    assert (await pool.enqueue("double", 0, task_id="done")).id == tasks["done"].id


@pytest.mark.parametrize("requests", [3, 6, 9, 12, 15, 18])
def test_clients_finish_a_migration_that_another_one_has_begun(requests):
    async def forward(reader, writer, budget):
        while (data := await reader.read(1 << 20)) and budget(data):
            writer.write(data)

    async def main(server):
        scripts, cut = itertools.count(), asyncio.Event()

        def budget(data):
            if b"{shop}:w:jobs" in data and next(scripts) >= requests:
                cut.set()
            return not cut.is_set()

        async def relay(reader, writer):
            answers, server_side = await asyncio.open_connection("127.0.0.1", int(server.url.rsplit(":")[-1]))
            with contextlib.closing(writer), contextlib.closing(server_side):
                await asyncio.gather(forward(reader, server_side, budget), forward(answers, writer, bool))

        proxy = await asyncio.start_server(relay, "127.0.0.1", 0)
        first = await ponos.open(f"redis://127.0.0.1:{proxy.sockets[0].getsockname()[1]}")
        begun = asyncio.ensure_future(first.scope("shop").pool("jobs", codec=ponos.json, slots=4))
        await cut.wait()
        begun.cancel()
        async with ponos.open(server.url) as one, ponos.open(server.url) as other:
            (pool, tasks), _ = await asyncio.gather(saved_pool(one), saved_pool(other))
            for name in ("done", "dead", "parked", "running", "delayed"):
                assert (await tasks[name].info()).state == name
            assert len(await pool.tasks("queued", 99)) == 6
        proxy.close()

    with fixture.running() as server:
        server.restore(fixture.load(2))
        asyncio.run(asyncio.wait_for(main(server), 60))
