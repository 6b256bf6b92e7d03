"""The incidents of drill.py. `incidents.py NAME URL PORT` stages one, serves its metrics at the port, and keeps it going."""

import asyncio
import itertools
import logging
import sys
import time

import ponos

NEVER = 3_600

CRASHING_WORKER = """
import os, sys, time, ponos.sync
pool = ponos.sync.open(sys.argv[1]).pool(sys.argv[2], codec=ponos.json)
with pool.work({"send": lambda job: os._exit(9)}, concurrency=1):
    time.sleep(60)
"""


async def handle(seconds):
    """Sleeps for that long; a text is raised as an error."""
    if isinstance(seconds, str):
        raise OSError(seconds)
    await asyncio.sleep(seconds)


async def every(seconds, action):
    for number in itertools.count():
        await action(number)
        await asyncio.sleep(seconds)


class Incident:
    """Each public method stages one."""

    def __init__(self, name, url, client):
        self.name, self.url, self.client = name, url, client

    async def _pool(self, **options):
        async def send(job):
            await handle(job.payload)

        pool = await self.client.pool(self.name, codec=ponos.json)
        await pool.work({"send": send}, **options)
        for _ in range(5):
            await (await pool.enqueue("send", 0.01)).result()
        return pool

    async def _stream(self, payloads, **options):
        async def bill(event):
            await handle(event.value)

        stream = await self.client.stream(self.name, codec=ponos.json)
        await stream.serve("billing", bill, **options)
        await stream.publish_batch([ponos.Message("paid", payload) for payload in [0.01] * 5 + payloads])
        return stream

    async def healthy(self):
        async def flaky(job):
            await handle("try again" if job.attempt == 1 and job.payload % 50 == 0 else 0.05)

        async def add(number):
            await pool.enqueue("send", 0.02 * (number % 20), tenant=f"t{number % 12}", priority=number % 3)
            await pool.enqueue("flaky", number, key=f"k{number % 7}")
            await stream.publish("paid", 0.02)

        pool = await self._pool()
        await pool.work({"flaky": flaky})
        await pool.limit_tenant("t0", running=4)
        await pool.schedule("often", "send", 0.1, every=3)
        stream = await self._stream([])
        await every(0.03, add)

    async def kind_without_worker(self):
        await (await self._pool()).enqueue("sms", 0)

    async def ninth_tenant(self):
        pool = await self._pool()
        await pool.limit_tenant("zenith", running=1)
        await pool.enqueue_many("send", [2] * 1_000, tenant="zenith")
        await every(0.1, lambda number: pool.enqueue("send", 0.5, tenant=f"acme-{number % 8}"))

    async def too_few_workers(self):
        await (await self._pool(concurrency=1)).enqueue_many("send", [1] * 1_000)

    async def hung_tasks(self):
        pool = await self._pool(concurrency=2)
        await pool.enqueue_many("send", [NEVER, NEVER, 0, 0])

    async def blocked_event_loop(self):
        async def block(job):
            time.sleep(NEVER)  # noqa: ASYNC251 - this is the incident

        pool = await self.client.pool(self.name, codec=ponos.json)
        await pool.work({"send": block})
        await pool.enqueue_many("send", [0, 0])

    async def failing_tasks(self):
        pool = await self._pool()
        await every(0.2, lambda _: pool.enqueue("send", "SMTP timeout", retries=100))

    async def dead_tasks(self):
        await (await self._pool()).enqueue("send", "SMTP timeout", retries=0)

    async def crashing_workers(self):
        async def crash(_):
            worker = await asyncio.create_subprocess_exec(
                sys.executable, "-c", CRASHING_WORKER, self.url, self.name
            )
            while worker.returncode is None:
                await pool.enqueue("send", 0.5)
                await asyncio.sleep(0.3)

        pool = await self._pool(concurrency=1)
        await every(20, crash)

    async def forgotten_pause(self):
        await (await self._pool()).pause(kind="send")

    async def failing_schedule(self):
        await (await self._pool()).schedule("nightly", "send", "no space left", every=5, retries=0)

    async def group_without_consumer(self):
        stream = await self.client.stream(self.name, codec=ponos.json)
        await (await stream.sink("billing")).close()
        await stream.publish("paid", 0)

    async def slow_group(self):
        await self._stream([1] * 900, concurrency=1)

    async def failing_group(self):
        await self._stream(["the bank is down"] * 300, backoff=[NEVER])

    async def hung_event(self):
        await self._stream([NEVER])

    async def dead_events(self):
        stream = await self._stream([], max_deliver=1, dead_letter="dead")
        await every(5, lambda _: stream.publish("paid", "no price"))

    async def server_down(self):
        await self._pool()


async def stage_ring(name, url, port):
    """Three peers under load. In an incident, some of them end without leaving."""
    first = await ponos.join_ring(f"{url}?lost_after=3s" if name == "ring_without_majority" else url)
    seed = f"ring://127.0.0.1:0/shop?peers={first.address}"
    others = [await ponos.join_ring(seed) for _ in range(2)]
    while not all([(await peer.status()).ready for peer in [first, *others]]):
        await asyncio.sleep(0.1)
    store = await first.store("users", codec=ponos.json)
    await store.set("ann", 0)
    await first.serve_metrics(port)
    if name == "healthy_ring":
        await every(0.02, lambda number: store.set(f"user-{number % 100}", number))
    await asyncio.gather(*(peer.close() for peer in others))


async def main(name, url, port):
    logging.disable(logging.CRITICAL)
    if url.startswith("ring:"):
        await stage_ring(name, url, port)
    else:
        client = await ponos.open(url)
        await client.serve_metrics(port, server=name != "server_down")
        await getattr(Incident(name, url, client), name)()
    await asyncio.sleep(NEVER)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
