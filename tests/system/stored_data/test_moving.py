"""Work that `write.py` lacks moves between engines, and an export that SQLite or Postgres cannot take leaves nothing."""

import asyncio

import fixture
import ponos
import ponos.sync
import pytest
import saved_postgres
import sources

pytestmark = pytest.mark.tier("ci")


@pytest.fixture(params=["sqlite", "postgres"])
def empty(request, tmp_path):
    """The URL of an engine that has no data."""
    return sources.sqlite_in(tmp_path) if request.param == "sqlite" else saved_postgres.empty_schema()


@pytest.fixture
def moved(empty):
    """Runs the first part of a story on Redis, the second on another engine, and the third on another Redis."""

    def run(url, part):
        async def main():
            async with ponos.open(url) as client:
                await asyncio.wait_for(part(client.scope("shop")), 60)

        asyncio.run(main())

    def moved(first, second, third):
        with fixture.running() as server:
            run(server.url, first)
            sources.import_all(sources.export_all(server.url), empty)
        run(empty, second)
        with fixture.running() as server:
            sources.import_all(sources.export_all(empty), server.url)
            run(server.url, third)

    return moved


def test_a_durable_function_goes_on_in_each_engine(moved):
    effects = []

    async def order(job):
        async def effect(name):
            effects.append(name)
            return name

        results = [await job.once("charge", lambda: effect("charged"))]
        await job.start("invoice", "invoice", None)
        results.append(await job.wait("approval"))
        results.append(await job.once("pack", lambda: effect("packed")))
        results.append(await job.wait("pickup"))
        return [*results, await job.wait("address"), await job.join("invoice")]

    async def is_suspended_at(task, signal):
        has_begun = signal in [each.name for each in await task.checkpoints()]
        return has_begun and (await task.info()).state == "waiting"

    async def run_until_it_waits_for(pool, signal):
        task = pool.task("t.order")
        async with pool.work({"order": order}):
            while not await is_suspended_at(task, signal):
                await asyncio.sleep(0.05)
        return [(each.name, each.state) for each in await task.checkpoints()]

    async def on_redis(shop):
        pool = await shop.pool("orders", codec=ponos.json)
        task = await pool.enqueue("order", None, task_id="order")
        # It comes early, and has to last through both moves.
        await task.signal("address", "Köln")
        assert ("approval", "pending") in await run_until_it_waits_for(pool, "approval")

    async def on_the_other(shop):
        pool = await shop.pool("orders", codec=ponos.json)
        await pool.task("t.order").signal("approval", "ann")
        assert ("pack", "done") in await run_until_it_waits_for(pool, "pickup")

    async def on_redis_again(shop):
        pool = await shop.pool("orders", codec=ponos.json)
        await pool.task("t.order").signal("pickup", "bob")
        async with pool.work({"order": order, "invoice": lambda job: 42}):
            assert await pool.task("t.order").result() == ["charged", "ann", "packed", "bob", "Köln", 42]

    moved(on_redis, on_the_other, on_redis_again)
    assert effects == ["charged", "packed"]


def test_a_long_list_grows_and_shrinks_in_each_engine(moved):
    wanted = []

    async def change(shop):
        lists = await shop.map("lists", codec=ponos.json)
        assert (lists.items_of("long") or []) == wanted
        for _ in range(5):
            items = [f"item {lists.revision} {number}" for number in range(200)]
            await lists.list_append("long", items)
            wanted.extend(items)
        await lists.list_remove("long", [wanted.pop(len(wanted) // 3)])
        assert (await shop.map("lists", codec=ponos.json)).items_of("long") == wanted

    moved(change, change, change)
    assert len(wanted) == 2997


def test_ids_against_duplicates_hold_in_each_engine(moved):
    events = {}

    async def publish(shop):
        stream = await shop.stream("orders")
        for dedup_id, seq in events.items():
            again = await stream.publish("t", b"again", dedup_id=dedup_id)
            assert (again.duplicate, again.seq) == (True, seq)
        dedup_id = f"order {len(events)}"
        events[dedup_id] = (await stream.publish("t", b"new", dedup_id=dedup_id)).seq

    moved(publish, publish, publish)
    assert list(events.values()) == [1, 2, 3]


def assert_empty_and_usable(client):
    assert client.objects().objects == []
    imported = client.import_scope("shop", fixture.RELEASES / "0.2.0.ponos")
    assert client.objects().objects == imported.objects


@pytest.mark.parametrize(("version", "names"), [(1, "orders|dead"), (2, "jobs")])
def test_an_export_that_only_redis_can_migrate_is_refused(tmp_path, empty, version, names):
    export = tmp_path / "old.ponos"
    with sources.redis(version, tmp_path) as url, ponos.sync.open(url) as client:
        client.export_scope("shop", export)
    with ponos.sync.open(empty) as client:
        with pytest.raises(ponos.InvalidError, match=f"({names}).* only Redis can migrate") as raised:
            client.import_scope("shop", export)
        assert not raised.value.maybe_applied
        assert_empty_and_usable(client)


@pytest.mark.parametrize("share", [0.3, 0.7, 0.9999])
def test_a_truncated_export_leaves_nothing(tmp_path, empty, share):
    whole = (fixture.RELEASES / "0.2.0.ponos").read_bytes()
    export = tmp_path / "cut.ponos"
    export.write_bytes(whole[: int(len(whole) * share)])
    with ponos.sync.open(empty) as client:
        with pytest.raises(ponos.InvalidError) as raised:
            client.import_scope("shop", export)
        assert not raised.value.maybe_applied
        assert_empty_and_usable(client)
