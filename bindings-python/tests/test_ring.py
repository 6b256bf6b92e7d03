"""Stores of a ring, as Python has them."""

import ponos
import ponos.sync
import pytest


def test_a_store_is_an_iterable_of_all_its_entries(run):
    keys = [f"key-{number}" for number in range(2_001)]

    async def story():
        ring = await ponos.join_ring("ring://127.0.0.1:0?timeout=60s")
        store = await ring.store("numbers", codec=ponos.json)
        for first in range(0, len(keys), 1_000):
            part = keys[first : first + 1_000]
            await store.set_many(part, [int(key[4:]) for key in part])
        found = [(entry.key, entry.value) async for entry in store]
        assert sorted(found) == sorted((key, int(key[4:])) for key in keys)
        lists = await ring.multistore("lists", codec=ponos.text)
        await lists.set("a", "b")
        assert [(entry.key, entry.value) async for entry in lists] == [("a", "b")]
        await ring.leave()

    run(story())


def test_a_store_can_be_iterated_without_an_event_loop():
    ring = ponos.sync.join_ring("ring://127.0.0.1:0?timeout=60s")
    store = ring.store("numbers", codec=ponos.json)
    store.set("one", 1)
    assert [(entry.key, entry.value) for entry in store] == [("one", 1)]
    ring.leave()


def test_the_results_of_a_command_are_reconciled_by_a_function(run):
    async def story():
        ring = await ponos.join_ring("ring://127.0.0.1:0?timeout=60s")
        store = await ring.store("numbers", codec=ponos.json)
        async with store.register({"double": lambda job: 2 * job.payload}):
            assert await store.execute_reconciled("double", "k", 21, repr, level="all") == "[42]"
            with pytest.raises(ponos.QuorumError):
                await store.execute_reconciled("double", "k", 21, max, answers=2)
        await ring.leave()

    run(story())


def test_the_end_of_a_block_hands_the_keys_over(run):
    async def story():
        async with ponos.join_ring("ring://127.0.0.1:0?copies=1&partitions=16") as first:
            await (await first.store("s")).set("k", b"v")
            second = await ponos.join_ring("ring://127.0.0.1:0?timeout=60s", peers=[first.address])
        assert [member.address for member in (await second.status()).members] == [second.address]
        assert await (await second.store("s")).get("k") == b"v"
        async with second:
            await second.close()  # a peer that has ended has nothing to leave

    run(story())
