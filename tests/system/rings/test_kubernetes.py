"""Rings on a stand-in for the API server. other_registries.py has the real one."""

import asyncio
import re

import ponos
import pytest
from deployment import Pod
from lifecycle import (
    INTRODUCED,
    LOOPING,
    STATES,
    container,
    join,
    outcomes,
    problem,
    settle,
    start,
    terminated,
)
from ponos_testing.paths import ROOT
from ponos_testing.registries import MANIFEST
from ponos_testing.waiting import until_async
from stand_ins import ApiServer

SIDECAR = ROOT / "examples" / "sidecar" / "kubernetes.yaml"


@pytest.fixture
def cluster():
    with ApiServer() as server:
        yield server


@pytest.fixture(scope="module")
def errors():
    with ApiServer() as server:
        return outcomes(server)


@pytest.mark.parametrize("state", STATES, ids=lambda state: state.name)
def test_what_the_state_of_a_pod_proves(errors, state):
    if errors[state]:
        raise errors[state]


def test_the_pod_with_the_fix_joins_while_two_of_three_are_in_a_crash_loop(cluster):
    async def main():
        survivor, *looping = await asyncio.gather(*(start(cluster, "shop") for _ in range(3)))
        await settle(survivor, *looping)
        await asyncio.sleep(INTRODUCED)
        for pod in looping:
            await pod.ring.close()
            cluster.set_status(pod, containerStatuses=[container(LOOPING, terminated())])
        await settle(survivor, await start(cluster, "shop"))

    asyncio.run(main())


def test_a_pod_with_the_label_and_without_a_peer_is_named_to_members_and_clients(cluster):
    async def main():
        survivor, *deleted = await asyncio.gather(*(start(cluster, "shop") for _ in range(3)))
        await settle(survivor, *deleted)
        await asyncio.sleep(INTRODUCED)
        client, meshed = await ponos.connect_ring(f"ring://{survivor.address}/shop"), Pod()
        async with await asyncio.start_server(lambda _, writer: writer.close(), "127.0.0.1", meshed.port):
            cluster.created(meshed)
            for pod in deleted:
                await pod.ring.close()
                cluster.deleted(pod)
            for ring in (survivor.ring, client):
                assert "delete the pod, or its label" in await problem(ring, meshed.name)
                with pytest.raises(ponos.QuorumError, match=meshed.name):
                    await (await ring.store("s")).get("key", timeout=1)
            cluster.deleted(meshed)
            await settle(survivor)

    asyncio.run(main())


def test_pods_are_replaced_that_were_deleted_before_their_addresses_were_reported(cluster):
    async def start_unreported():
        pod = Pod()
        pod.app = "shop"
        cluster.created(pod)
        cluster.set_status(pod, phase="Pending", podIP="", podIPs=[])
        return await join(cluster, pod)

    async def main():
        first = await start(cluster, "shop")
        others = await asyncio.gather(start_unreported(), start_unreported())
        await settle(first, *others)
        await asyncio.sleep(INTRODUCED)
        for pod in others:
            await pod.ring.close()
            cluster.deleted(pod)
        await settle(first)

    asyncio.run(main())


def test_a_watch_goes_on_from_its_bookmark_and_obeys_retry_after(cluster):
    async def next_request():
        count = len(cluster.requests)

        async def has_come():
            cluster.end_watches()
            return len(cluster.requests) > count

        await until_async(has_come, "a request")
        return cluster.requests[count]

    async def main():
        pod = await start(cluster, "shop")
        cluster.created(Pod(), "other")
        await next_request()
        watch = await next_request()
        assert (watch["resourceVersion"], watch["allowWatchBookmarks"]) == (str(len(cluster.changes)), "true")
        cluster.retry_after = 3
        await next_request()
        refused, again = await next_request(), await next_request()
        assert again["at"] - refused["at"] >= 3
        async with ponos.connect_ring(f"ring://{pod.address}/shop") as client:
            assert pod.address in await problem(client, "429")
        await pod.ring.close()

    asyncio.run(main())
    assert [request["kind"] for request in cluster.requests].count("list") == 1
    assert {request["agent"] for request in cluster.requests} == {f"ponos/{ponos.__version__}"}


@pytest.mark.parametrize("manifest", [MANIFEST, SIDECAR.read_text()], ids=["guide", "sidecar"])
def test_the_url_of_a_manifest_works_with_ipv6(manifest):
    written = re.search(r"ring://\S*\$\(POD_IP\):7400/shop", manifest)[0]

    async def main():
        async with ponos.join_ring(written.replace("$(POD_IP):7400", "::1:0")) as ring:
            assert ring.address.startswith("[::1]:")

    asyncio.run(main())


def test_pods_with_new_addresses_are_taken_in_after_a_reboot_of_their_node(cluster):
    async def main():
        survivor, *rebooted = await asyncio.gather(*(start(cluster, "shop") for _ in range(3)))
        await settle(survivor, *rebooted)
        await asyncio.sleep(INTRODUCED)
        for pod in rebooted:
            await pod.ring.close()
            pod.address = f"127.0.0.2:{pod.port}"
            cluster.set_status(pod, phase="Running", podIP="127.0.0.2", podIPs=[{"ip": "127.0.0.2"}])
        await asyncio.gather(*(join(cluster, pod) for pod in rebooted))
        await settle(survivor, *rebooted)

    asyncio.run(main())
