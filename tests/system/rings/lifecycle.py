"""Each state of a pod, and whether it proves that the pod's process has ended. docs/kubernetes.md has the same table."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass

import ponos
from deployment import Pod
from ponos_testing.waiting import until_async

#: After these seconds, peers know each other's pods: each looks for its own once a second, and tells it once a second.
#: The end of a container is then also after the start of its process by the whole seconds of Kubernetes.
INTRODUCED = 4
LONG_AGO = "2020-01-01T00:00:00Z"
RUNNING = {"running": {"startedAt": LONG_AGO}}
CREATING = {"waiting": {"reason": "ContainerCreating"}}
LOOPING = {"waiting": {"reason": "CrashLoopBackOff"}}


def now():
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def terminated(at=None):
    return {"terminated": {"exitCode": 137, "reason": "OOMKilled", "finishedAt": at or now()}}


def container(state, last=None, name="shop"):
    return {"name": name, "image": "shop", "state": state, "lastState": last or {}}


def with_proxy(own):
    return {"containers": [own, {"name": "proxy", "image": "proxy"}]}


def as_sidecar(own):
    return {
        "initContainers": [own | {"restartPolicy": "Always"}],
        "containers": [{"name": "app", "image": "app"}],
    }


def status(**fields):
    """The kubelet reports these fields. A function among them is called then."""

    def enter(cluster, pod):
        cluster.set_status(
            pod, **{name: value() if callable(value) else value for name, value in fields.items()}
        )

    return enter


def containers(statuses, **fields):
    return status(containerStatuses=statuses, **fields)


def terminating(statuses):
    def enter(cluster, pod):
        cluster.terminating(pod)
        containers(statuses)(cluster, pod)

    return enter


def replace(cluster, pod):
    cluster.deleted(pod)
    cluster.created(pod, pod.app)
    cluster.set_status(pod, phase="Pending", containerStatuses=[container(CREATING)])


def condition(kind, value):
    return containers([container(RUNNING)], conditions=[{"type": kind, "status": value}])


@dataclass(frozen=True)
class State:
    name: str
    has_ended: bool
    enter: Callable
    spec: Callable | None = None


STATES = [
    State("deleted", True, lambda cluster, pod: cluster.deleted(pod)),
    State("replaced", True, replace),
    State("succeeded", True, status(phase="Succeeded")),
    State("failed", True, status(phase="Failed")),
    State("evicted", True, containers([container(RUNNING)], phase="Failed", reason="Evicted")),
    State("terminated", True, containers(lambda: [container(terminated())])),
    State("crash-loop", True, containers(lambda: [container(LOOPING, terminated())])),
    State(
        "restarted", True, containers(lambda: [container({"running": {"startedAt": now()}}, terminated())])
    ),
    State(
        "new-sandbox",
        True,
        containers(
            lambda: [container({"waiting": {"reason": "PodInitializing"}}, terminated())], phase="Pending"
        ),
    ),
    State(
        "container-lost",
        True,
        containers([container({"terminated": {"exitCode": 137, "reason": "ContainerStatusUnknown"}})]),
    ),
    State("terminating-and-terminated", True, terminating(lambda: [container(terminated())])),
    State(
        "terminated-beside-a-proxy",
        True,
        containers(lambda: [container(terminated()), container(RUNNING, name="proxy")]),
        with_proxy,
    ),
    State(
        "sidecar-terminated",
        True,
        status(initContainerStatuses=lambda: [container(terminated())]),
        as_sidecar,
    ),
    State("creating", False, containers([container(CREATING)], phase="Pending")),
    State("earlier-crash-loop", False, containers([container(LOOPING, terminated(LONG_AGO))])),
    State("ready", False, condition("Ready", "True")),
    State("not-ready", False, condition("Ready", "False")),
    State("about-to-be-evicted", False, condition("DisruptionTarget", "True")),
    State("unknown", False, containers([container(RUNNING)], phase="Unknown")),
    State("terminating", False, terminating([container(RUNNING)])),
    State(
        "proxy-terminated",
        False,
        containers(lambda: [container(RUNNING), container(terminated(), name="proxy")]),
        with_proxy,
    ),
    State("relabelled", False, lambda cluster, pod: cluster.set_metadata(pod, labels={"app": "other"})),
]


async def start(cluster, app, spec=None):
    """A pod whose peer runs in this process."""
    pod = Pod()
    pod.app = app
    await asyncio.to_thread(cluster.created, pod, app, spec)
    return await join(cluster, pod)


async def join(cluster, pod):
    settings = "partitions=8&lost_after=60m&join_timeout=3m&timeout=30s"
    pod.ring = await ponos.join_ring(
        f"ring://{pod.address}/shop?peers=k8s:app={pod.app}&{cluster.access}&{settings}"
    )
    return pod


async def settle(*pods):
    async def is_settled():
        statuses = [await pod.ring.status() for pod in pods]
        return all(status.ready and len(status.members) == len(pods) for status in statuses)

    await until_async(is_settled, f"{len(pods)} members in the ring {pods[0].app}")


async def problem(ring, text):
    """Waits for a problem that has this text, and returns it."""
    found = []

    async def is_named():
        found.extend(problem for problem in (await ring.status()).problems if text in problem)
        return found

    await until_async(is_named, f"a problem with {text}")
    return found[0]


async def live_through(cluster, state):
    """Two of three processes end, and their pods enter a state. The third goes on, or names them."""
    survivor, *ended = await asyncio.gather(*(start(cluster, state.name, state.spec) for _ in range(3)))
    try:
        await settle(survivor, *ended)
        store = await survivor.ring.store("s", codec=ponos.text)
        await store.set("key", "value", level="all")
        await asyncio.sleep(INTRODUCED)
        for pod in ended:
            await pod.ring.close()
        for pod in ended:
            await asyncio.to_thread(state.enter, cluster, pod)
        if state.has_ended:
            await settle(survivor)
            assert await store.get("key") == "value"
        else:
            await problem(survivor.ring, ended[0].name)
            await asyncio.sleep(6)  # longer than the pause between two requests for a pod
            named = await problem(survivor.ring, ended[1].name)
            assert "delete the pods" in named and "declare-lost" in named
            assert len((await survivor.ring.status()).members) == 3
    finally:
        await survivor.ring.close()


def outcomes(cluster):
    """The error of each state, if it has one. All run at once, because they mostly wait."""

    async def main():
        return await asyncio.gather(
            *(live_through(cluster, state) for state in STATES), return_exceptions=True
        )

    return dict(zip(STATES, asyncio.run(main()), strict=True))
