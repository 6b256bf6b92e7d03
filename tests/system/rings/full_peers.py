"""Three nearly full peers get a rolling update under load, as the manifest of the guide plans it. `make test-full` runs it."""

import asyncio
import random
import re
import time

import ponos
from deployment import Deployment, Pod
from ponos_testing.registries import MANIFEST, Etcd, Kubernetes
from ponos_testing.waiting import until_async

KEYS = 2_000_000
BATCH = 1_000


def setting(pattern):
    return int(re.search(pattern, MANIFEST)[1])


MEBIBYTES = setting(r"max_memory=(\d+)Mi")
GRACE_PERIOD = setting(r"terminationGracePeriodSeconds: (\d+)")
READY_FOR = setting(r"minReadySeconds: (\d+)")


async def used(ring):
    return max(member.bytes for member in (await ring.status()).members)


async def write(store, numbers, value):
    for first in numbers[::BATCH]:
        keys = [f"key {number:07}" for number in range(first, first + BATCH)]
        assert not any(kept.error for kept in await store.set_many(keys, [value] * BATCH, level="all"))


async def fill(ring, store):
    """Returns the value, whose size makes the keys take 95 % of `max_memory`."""
    sample, wanted = 100_000, 0.95 * MEBIBYTES * 2**20
    await write(store, range(sample), b"v")
    await asyncio.sleep(2)  # heartbeats bring the sizes
    value = bytes(1 + int(wanted / KEYS - await used(ring) / sample))
    await write(store, range(KEYS), value)
    await asyncio.sleep(2)
    assert 0.99 < await used(ring) / wanted < 1.01
    return value


async def call(store, value, calls):
    """Reads and overwrites keys. An error or a missing key ends the test."""
    chance = random.Random(len(calls))
    calls.append(0)
    while True:
        keys = [f"key {chance.randrange(KEYS):07}" for _ in range(20)]
        began = time.monotonic()
        assert await asyncio.gather(*map(store.get, keys)) == [value] * len(keys)
        await store.set(keys[0], value)
        calls.append(time.monotonic() - began)
        await asyncio.sleep(0.02)


async def watch_for_losses(ring):
    last = 0
    while True:
        for event in await ring.events(last):
            assert not event.lost, event
            last = event.number


async def terminate(pods, pod):
    """SIGTERM; the test fails where the kubelet would send SIGKILL."""
    pods.server.terminating(pod)
    began = time.monotonic()
    await asyncio.wait_for(pod.stop(), GRACE_PERIOD)
    print(f"a leave took {time.monotonic() - began:.1f} s")
    pods.pods.remove(pod)
    pods.server.set_status(pod, phase="Succeeded")


async def roll(pods, query):
    """A terminating pod does not count for `maxSurge`, so the next one starts at once."""
    async with asyncio.TaskGroup() as leaves:
        for old in list(pods.pods):
            [new] = await pods.start(1, query)

            async def is_serving(pod: Pod = new):
                return (await pod.status())["serving"]

            await until_async(is_serving, "the new pod is ready")
            await asyncio.sleep(READY_FOR)
            leaves.create_task(terminate(pods, old))


async def update(cluster):
    query = f"{cluster.query}&max_memory={MEBIBYTES}Mi"
    async with Deployment(cluster) as pods:
        await pods.start(3, query)
        await pods.ready()
        async with ponos.connect_ring(f"ring:///shop?{cluster.query}") as ring:
            store, calls = await ring.store("s"), []
            value = await fill(ring, store)
            async with asyncio.TaskGroup() as tasks:
                load = [tasks.create_task(call(store, value, calls)) for _ in range(4)]
                load.append(tasks.create_task(watch_for_losses(ring)))
                await roll(pods, query)
                await pods.ready()
                await asyncio.sleep(2)  # a report would come with the next tick
                for task in load:
                    task.cancel()
            print(f"{len(calls) * 21} calls; the slowest 21 in a row took {max(calls):.2f} s")
            assert await store.count() == KEYS


def test_a_rolling_update_of_full_peers_misses_no_key_and_reports_no_loss(tmp_path):
    with Etcd(tmp_path) as etcd, Kubernetes(tmp_path, etcd) as cluster:
        asyncio.run(update(cluster))
