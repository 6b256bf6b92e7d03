"""Processes as pods, and a client that writes through all that happens to them."""

import asyncio
import contextlib
import itertools
import json
import os
import sys
import time
from pathlib import Path

import ponos
from servers import free_port

# Within this time calls work again. Only `make test-full` has a machine that does nothing else.
HEALED = 10 if "PONOS_SERVERS" in os.environ else 40


async def until(what, holds, within=90):
    began = time.monotonic()
    while not await holds():
        assert time.monotonic() < began + within, what
        await asyncio.sleep(0.1)
    return time.monotonic() - began


class Pod:
    def __init__(self):
        self.port = free_port()
        self.name, self.address = f"shop-{self.port}", f"127.0.0.1:{self.port}"

    async def status(self):
        self.process.stdin.write(b"\n")
        return json.loads(await asyncio.wait_for(self.process.stdout.readline(), 90))

    async def stop(self):
        self.process.terminate()
        report = json.loads(await asyncio.wait_for(self.process.stdout.read(), 60))
        assert await self.process.wait() == 0
        return report

    async def kill(self):
        with contextlib.suppress(ProcessLookupError):
            self.process.kill()
        await self.process.wait()


class Deployment:
    def __init__(self, server=None):
        self.server, self.pods = server, []

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        await asyncio.gather(*(pod.kill() for pod in self.pods))

    async def start(self, count=1, query=None, python=sys.executable, arguments=()):
        new, pipe = [Pod() for _ in range(count)], asyncio.subprocess.PIPE
        for pod in new:
            url = f"ring://{pod.address}/shop?{self.server.query if query is None else query}"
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

        await until(f"{len(self.pods)} pods are ready", is_ready)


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

    async def follow(self):
        last = 0
        while True:
            for event in await self.ring.events(last):
                self.reported.update(event.lost)
                last = event.number

    async def heals(self, step, deployment):
        """Waits until calls work in all partitions. Returns whether a loss was reported; no other key may be missing."""

        async def works():
            # In batches: a busy machine cannot write all keys within one timeout.
            for first in range(0, 1000, 100):
                keys = [f"probe {number}" for number in range(first, first + 100)]
                if any(kept.error is not None for kept in await self.store.set_many(keys, keys, timeout=1)):
                    return False
            return True

        print(f"{step}: calls work after {await until(step, works, HEALED):.1f} s")
        await deployment.ready()
        written = set(self.written)
        missing = written - {entry.key async for entry in self.store}
        await asyncio.sleep(0.5)  # events follow a view with the next tick
        reported, self.reported = self.reported, set()
        assert {(await self.store.owners(key)).partition for key in missing} <= reported, step
        self.written -= missing
        return bool(reported)


async def live_through_deployments(server):
    async with Deployment(server) as pods:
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
                assert not await client.heals("a rolling update by SIGKILL", pods)
            await pods.end(pods.pods[:2], Pod.kill)
            await pods.start(2)
            assert await client.heals("two of three are replaced", pods)
            await pods.start(7)
            assert not await client.heals("3 to 10", pods)
            await pods.end(pods.pods[:8], Pod.stop)
            assert not await client.heals("10 to 2", pods)
            assert len(client.written) > 100
            await pods.end(pods.pods, Pod.stop)
            await pods.start(3)
            assert await client.heals("2 to 0 to 3", pods)
            for task in load:
                task.cancel()


async def register_again_after_an_outage(server, wipe):
    async with Deployment(server) as pods:
        await pods.start(3)
        await pods.ready()
        server.kill()
        wipe()
        await asyncio.sleep(7)
        for pod in pods.pods:
            status = await pod.status()
            assert status["ready"] and str(server.port) in status["problems"][0]
        server.start()

        async def are_registered():
            return not any([(await pod.status())["problems"] for pod in pods.pods])

        await until("all have registered", are_registered, HEALED / 2)
        await pods.start()
        await pods.ready()
