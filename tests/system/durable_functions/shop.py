"""A pool whose handlers use a service that can be down, and that counts every effect."""

import asyncio
import collections
import functools
import inspect
import json
import sys

import ponos
from ponos_testing.waiting import HANG_SECONDS, until_async


class Shop:
    def __init__(self, url, client, pool):
        self.url = url
        self.client = client
        self.pool = pool
        #: The names of the steps that fail.
        self.down = set()
        self.effects = collections.Counter()
        #: The idempotency keys of all tries of each effect.
        self.tokens = collections.defaultdict(set)

    def step(self, job, name, **options):
        async def run():
            self.tokens[name, job.payload].add(job.token_of(name))
            if name in self.down:
                raise ConnectionError(f"the service is down for order {job.payload}")
            self.effects[name, job.payload] += 1

        return job.once(name, run, **options)

    def steps_done(self):
        """How often each step has had its effect, in all tasks together."""
        return collections.Counter(name for name, _ in self.effects.elements())

    async def command(self, *words):
        """Runs `ponos` without a terminal. Returns its exit code, its output and its notes."""
        pipe = asyncio.subprocess.PIPE
        process = await asyncio.create_subprocess_exec(
            sys.executable, "-m", "ponos", "--url", self.url, *words, stdin=pipe, stdout=pipe, stderr=pipe
        )
        output, notes = await process.communicate()
        return process.returncode, output.decode(), notes.decode()

    async def retry(self, *words):
        code, _, notes = await self.command("retry", "orders", *words)
        assert code == 0, notes
        return notes

    async def problems(self):
        _, output, _ = await self.command("doctor", "--json")
        return [problem for problem in json.loads(output) if problem["type"] == "pool"]

    async def until_count(self, state, count):
        async def has_count():
            return sum(getattr(kind, state) for kind in (await self.pool.info()).kinds) == count

        await until_async(has_count, f"{count} tasks that are {state}")


async def until_state(task, state):
    async def has_state():
        return (await task.info()).state == state

    await until_async(has_state, f"the state {state}", poll_seconds=0.02)


def in_shop(story):
    """Makes a test of a story. Its second parameter is the fixture `engine`, or `local_url`."""

    async def run(url, fixtures):
        async with ponos.open(url) as client:
            pool = await client.pool("orders", codec=ponos.json, lease=60)
            await asyncio.wait_for(story(Shop(url, client, pool), **fixtures), 3 * HANG_SECONDS)

    @functools.wraps(story)
    def test(**fixtures):
        asyncio.run(run(fixtures.get("local_url") or fixtures["engine"].url, fixtures))

    test.__signature__ = inspect.signature(functools.partial(story, None))
    return test
