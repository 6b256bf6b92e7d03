"""Rings on a real API server of Kubernetes, ZooKeeper and Consul. `make test-full` runs them."""

import asyncio
import contextlib
import http.server
import json
import shutil
import signal
import socket
import threading

import ponos
import pytest
from deployment import Deployment, Pod, live_through_deployments, register_again_after_an_outage
from lifecycle import STATES, outcomes
from ponos_testing.ports import free_port
from ponos_testing.registries import Consul, Etcd, Kubernetes, ZooKeeper, certificate
from ponos_testing.waiting import until_async


@pytest.fixture
def cluster(tmp_path):
    with Etcd(tmp_path) as etcd, Kubernetes(tmp_path, etcd) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def errors(tmp_path_factory):
    folder = tmp_path_factory.mktemp("lifecycle")
    with Etcd(folder) as etcd, Kubernetes(folder, etcd) as cluster:
        return outcomes(cluster)


@pytest.mark.parametrize("state", STATES, ids=lambda state: state.name)
def test_what_the_state_of_a_pod_proves(errors, state):
    if errors[state]:
        raise errors[state]


async def has_problem(pod, text, expected=True):
    async def has():
        return (text in " ".join((await pod.status())["problems"])) == expected

    await until_async(has, f"the problem {text!r}")


def test_a_ring_on_kubernetes_lives_through_deployments(cluster):
    asyncio.run(live_through_deployments(cluster))


def test_ten_pods_that_start_together_and_are_not_ready_form_one_ring(cluster):
    async def main():
        async with Deployment(cluster) as pods:
            await pods.start(10)
            assert len({(await pod.status())["began"] for pod in pods.pods}) == 1
            await pods.ready()

    asyncio.run(main())


def test_only_the_end_of_a_pod_removes_its_member(cluster):
    async def main():
        async with Deployment(cluster) as pods:
            watcher, relabelled, terminating = await pods.start(3, f"{cluster.query}&lost_after=10m")
            await pods.ready()

            async def removes_nobody():
                await asyncio.sleep(5)
                assert (await watcher.status())["members"] == 3

            cluster.set_metadata(relabelled, labels={"app": "other"})
            cluster.terminating(terminating)
            await has_problem(relabelled, "check the selector")
            for pod in (relabelled, terminating):
                pod.process.send_signal(signal.SIGSTOP)
            await removes_nobody()
            token = cluster.token.read_text()
            cluster.token.write_text("expired")
            await has_problem(watcher, "401")
            cluster.token.write_text(token)
            cluster.control("delete", "rolebinding", "shop")
            await has_problem(watcher, "403")
            cluster.control("create", "rolebinding", "shop", "--role=shop", "--serviceaccount=default:shop")
            await has_problem(watcher, "API server", expected=False)
            cluster.kill()
            await has_problem(watcher, str(cluster.port))
            await removes_nobody()
            cluster.start()
            await has_problem(watcher, "API server", expected=False)

            # Both processes still listen at their addresses, as those of another ring might by now.
            cluster.set_status(relabelled, phase="Failed")
            cluster.set_status(terminating, phase="Succeeded")

            async def is_alone():
                return (await watcher.status())["members"] == 1

            await until_async(is_alone, "both are replaced", 10)

    asyncio.run(main())


def test_a_member_has_ended_if_another_pod_has_its_name_and_address(cluster):
    async def main():
        async with Deployment(cluster) as pods:
            old, *others = await pods.start(3, f"{cluster.query}&lost_after=10m")
            await pods.ready()
            # No peer can ask for the pod while there is none of this name.
            for pod in pods.pods:
                pod.process.send_signal(signal.SIGSTOP)
            cluster.deleted(old)
            cluster.created(old)
            for pod in others:
                pod.process.send_signal(signal.SIGCONT)

            async def is_removed():
                return (await others[0].status())["members"] == 2

            await until_async(is_removed, "the old member is removed", 10)

    asyncio.run(main())


def test_the_address_of_a_finished_pod_is_not_dialled(cluster):
    async def main():
        async with Deployment(cluster) as pods:
            await pods.start(2)
            await pods.ready()

    finished = Pod()
    cluster.created(finished)
    cluster.set_status(finished, phase="Succeeded")
    with socket.create_server(("127.0.0.1", finished.port)) as stranger:
        asyncio.run(main())
        stranger.setblocking(False)
        with pytest.raises(BlockingIOError):
            stranger.accept()


def test_new_pods_begin_no_ring_beside_a_terminating_one_or_with_a_wrong_selector(cluster):
    async def main():
        async with Deployment(cluster) as pods:
            [old], new = await pods.start(), Pod()
            await pods.ready()
            cluster.terminating(old)
            old.process.send_signal(signal.SIGSTOP)
            cluster.created(new)
            url = f"ring://{new.address}/shop?join_timeout=6s&{cluster.access}&peers=k8s:"
            for selector, error, why in [
                ("app=shop", ponos.UnavailableError, "may still hold the old one"),
                ("app=shpo", ponos.UnavailableError, "check the selector"),
                ("app=a b", ponos.InvalidError, "check the selector"),
                ("app=shop@other", ponos.InvalidError, "get, list and watch"),
            ]:
                with pytest.raises(error, match=why):
                    await ponos.join_ring(url + selector)

    asyncio.run(main())


def test_a_watch_whose_version_is_too_old_is_followed_by_a_new_list():
    """A real API server does not do that on demand."""
    requests = []

    class Api(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            requests.append("watch" if "watch=1" in self.path else "list")
            self.send_response(200)
            self.end_headers()
            gone = {"type": "ERROR", "object": {"kind": "Status", "code": 410}}
            self.wfile.write(json.dumps(gone if requests[-1] == "watch" else {"items": []}).encode() + b"\n")

    async def main(port):
        async def has_listed_thrice():
            return requests[:5] == ["list", "watch", "list", "watch", "list"]

        async def join():
            await ponos.join_ring(
                f"ring://127.0.0.1:0?peers=k8s:a=b&join_timeout=2m&registry=http://127.0.0.1:{port}"
            )

        joining = asyncio.create_task(join())
        await until_async(has_listed_thrice, "three lists")
        joining.cancel()

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Api) as server, contextlib.ExitStack() as stack:
        threading.Thread(target=server.serve_forever).start()
        stack.callback(server.shutdown)
        asyncio.run(main(server.server_port))


def test_a_ring_on_zookeeper_lives_through_deployments(tmp_path):
    with ZooKeeper(tmp_path) as zookeeper:
        asyncio.run(live_through_deployments(zookeeper))


def test_peers_register_again_when_zookeeper_returns_empty(tmp_path):
    with ZooKeeper(tmp_path) as zookeeper:
        asyncio.run(register_again_after_an_outage(zookeeper, lambda: shutil.rmtree(tmp_path / "zookeeper")))


def test_a_login_and_tls_of_zookeeper(tmp_path):
    async def main(url):
        async with (
            ponos.join_ring(url, registry_password="a&b"),
            ponos.join_ring(url, registry_password="a&b") as ring,
        ):
            assert len((await ring.status()).members) == 2
            # ZooKeeper takes a certificate as a login too.
            certificate(tmp_path, "stranger")
            with pytest.raises(ponos.InvalidError, match="registry_password"):
                await ponos.join_ring(url.replace("/zookeeper.", "/stranger."), registry_password="wrong")

    with ZooKeeper(tmp_path, tls=True) as zookeeper:
        asyncio.run(main(f"ring://127.0.0.1:0/shop?{zookeeper.query}&registry_user=shop"))


def test_a_user_of_zookeeper_needs_no_rights_above_its_folder(tmp_path):
    async def main(port):
        servers = f"zk:127.0.0.1:{free_port()},zk:127.0.0.1:{port}/teams/shop"
        async with ponos.join_ring(f"ring://127.0.0.1:0/shop?peers={servers}") as ring:
            assert (await ring.status()).problems == []

    with ZooKeeper(tmp_path) as zookeeper:
        zookeeper.control("create /teams", "create /teams/shop", "setAcl /teams digest:admin:unknown:cdrwa")
        asyncio.run(main(zookeeper.port))


def test_peers_find_each_other_through_consul(tmp_path):
    async def main(consul):
        async with Deployment(consul) as pods:
            await pods.start(3)
            await pods.ready()

    with Consul(tmp_path) as consul:
        asyncio.run(main(consul))
