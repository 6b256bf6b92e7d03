"""Processes as pods, and a client that writes through all that happens to them."""

import asyncio
import contextlib
import itertools
import json
import sys
from dataclasses import dataclass
from pathlib import Path

import ponos
from ponos_testing.ports import free_port
from ponos_testing.waiting import until_async


@dataclass(frozen=True)
class Plan:
    """The size of a deployment, and its bounds in seconds."""

    most_pods: int
    #: Further parameters of the pods' URL.
    parameters: str
    #: Within this time calls work again.
    healed: float
    call_timeout: float


#: The defaults of a ring, and bounds that need a machine that does nothing else.
REAL_TIME = Plan(most_pods=10, parameters="", healed=10, call_timeout=1)
#: Only a hang exceeds these bounds.
PATIENT = Plan(
    most_pods=6, parameters="&partitions=32&leave_timeout=3m&join_timeout=3m", healed=180, call_timeout=5
)


class Pod:
    def __init__(self):
        self.port = free_port()
        self.name, self.address = f"shop-{self.port}", f"127.0.0.1:{self.port}"

    async def status(self):
        self.process.stdin.write(b"\n")
        return json.loads(await asyncio.wait_for(self.process.stdout.readline(), 240))

    async def stop(self):
        self.process.terminate()
        report = json.loads(await asyncio.wait_for(self.process.stdout.read(), 240))
        assert await self.process.wait() == 0
        return report

    async def kill(self):
        with contextlib.suppress(ProcessLookupError):
            self.process.kill()
        await self.process.wait()


class Deployment:
    def __init__(self, server=None, plan: Plan = REAL_TIME):
        self.server, self.pods = server, []
        self.plan = plan

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        await asyncio.gather(*(pod.kill() for pod in self.pods))

    async def start(self, count=1, query=None, python=sys.executable, arguments=()):
        new, pipe = [Pod() for _ in range(count)], asyncio.subprocess.PIPE
        for pod in new:
            url = f"ring://{pod.address}/shop?{self.server.query if query is None else query}"
            url += self.plan.parameters
            program = [python, Path(__file__).with_name("pod.py"), url, *arguments]
            pod.process = await asyncio.create_subprocess_exec(*program, stdin=pipe, stdout=pipe)
            self.pods.append(pod)
            if self.server:
                self.server.created(pod)
        return new

    async def end(self, pods, how):
        async def end(pod):
            report = await how(pod)
            self.pods.remove(pod)
            if self.server:
                self.server.deleted(pod)
            return report

        return await asyncio.gather(*map(end, list(pods)))

    async def ready(self):
        async def is_ready():
            statuses = [await pod.status() for pod in self.pods]
            return all(status["ready"] and status["members"] == len(self.pods) for status in statuses)

        await until_async(is_ready, f"{len(self.pods)} pods are ready")


class Client:
    """Writes new keys all the time, and follows the events."""

    def __init__(self, ring, store):
        self.ring, self.store, self.written, self.reported = ring, store, set(), set()

    async def write(self):
        for key in map(str, itertools.count()):
            with contextlib.suppress(ponos.QuorumError):
                await self.store.set(key, key, timeout=1)
                self.written.add(key)
            await asyncio.sleep(0.005)

    async def has_written(self) -> bool:
        return len(self.written) > 100

    async def follow(self):
        last = 0
        while True:
            for event in await self.ring.events(last):
                self.reported.update(event.lost)
                last = event.number

    async def heals(self, step: str, deployment: Deployment, loses: bool = False) -> None:
        """Waits until calls work in all partitions. A loss is reported if it `loses`; no other key may be missing."""

        async def works():
            # In batches: a busy machine cannot write all keys within one timeout.
            for first in range(0, 1000, 100):
                keys = [f"probe {number}" for number in range(first, first + 100)]
                answers = await self.store.set_many(keys, keys, timeout=deployment.plan.call_timeout)
                if any(kept.error is not None for kept in answers):
                    return False
            return True

        print(f"{step}: calls work after {await until_async(works, step, deployment.plan.healed):.1f} s")
        await deployment.ready()
        written = set(self.written)
        missing = written - {entry.key async for entry in self.store}
        partitions = {(await self.store.owners(key)).partition for key in missing}

        async def is_reported() -> bool:
            return bool(self.reported) and partitions <= self.reported

        if loses:
            await until_async(is_reported, f"{step}: the loss is reported", deployment.plan.healed)
        await asyncio.sleep(0.5)  # a false report would come with the next tick
        if not loses:
            assert (missing, self.reported) == (set(), set()), step
        self.reported.clear()
        self.written -= missing


async def live_through_deployments(server, plan: Plan = REAL_TIME):
    async with Deployment(server, plan) as pods:
        await pods.start(3)
        await pods.ready()
        # The load ends before the ring: otherwise its errors would hide the one that ended the block.
        async with ponos.connect_ring(f"ring:///shop?{server.query}") as ring, asyncio.TaskGroup() as tasks:
            client = Client(ring, await ring.store("s", codec=ponos.text))
            load = [tasks.create_task(client.write()), tasks.create_task(client.follow())]
            for old in list(pods.pods):
                await pods.start()
                await pods.ready()
                await pods.end([old], Pod.kill)
                await client.heals("a rolling update by SIGKILL", pods)
            await pods.end(pods.pods[:2], Pod.kill)
            await pods.start(2)
            await client.heals("two of three are replaced", pods, loses=True)
            await until_async(client.has_written, "there are keys to hand over")
            await pods.start(plan.most_pods - 3)
            await client.heals(f"3 to {plan.most_pods}", pods)
            await pods.end(pods.pods[:-2], Pod.stop)
            await client.heals(f"{plan.most_pods} to 2", pods)
            await pods.end(pods.pods, Pod.stop)
            await pods.start(3)
            await client.heals("2 to 0 to 3", pods, loses=True)
            for task in load:
                task.cancel()


async def register_again_after_an_outage(server, wipe, plan: Plan = REAL_TIME):
    async with Deployment(server, plan) as pods:
        await pods.start(3)
        await pods.ready()
        server.kill()
        wipe()
        await asyncio.sleep(7)  # the outage lasts longer than a lease

        async def have_noticed() -> bool:
            return all([(await pod.status())["problems"] for pod in pods.pods])

        await until_async(have_noticed, "all have noticed the outage", plan.healed / 2)
        for pod in pods.pods:
            status = await pod.status()
            assert status["ready"] and str(server.port) in status["problems"][0]
        server.start()

        async def are_registered():
            return not any([(await pod.status())["problems"] for pod in pods.pods])

        await until_async(are_registered, "all have registered", plan.healed / 2)
        await pods.start()
        await pods.ready()
