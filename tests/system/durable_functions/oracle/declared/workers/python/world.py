"""The world outside a program. It writes what each run sees and does to the journal."""

import asyncio
import itertools
import json
import os
from pathlib import Path

from errors import raise_error

PLAN = json.loads(Path("plan.json").read_text())
POLL_SECONDS = 0.1

run_numbers = itertools.count(1)
#: A flaky step fails once in each process.
flaked = set()


class World:
    #: How often the test has let the standing runs go on.
    releases = 0

    def __init__(self, job):
        self.job = job
        self.id = f"{os.getpid()}.{next(run_numbers)}"
        self.case = job.payload["case"]
        self.round = job.payload["round"]
        self.points = PLAN["points"][self.case]
        self.seen = {}
        self.has_ended = False

    def report(self, what, name="", value=""):
        self.write(what, self.key(name), value)

    def write(self, what, key, value=""):
        line = json.dumps([self.case, self.id, what, key, value])
        os.write(1, f"{line}\n".encode())

    def key(self, name):
        return f"{self.round}/{name}"

    def unique(self, name):
        return f"{self.case}-{self.round}-{name}"

    def ask_for(self, name, point=None):
        """Has the test send this signal, the messages of this mailbox, or a cancel."""
        self.report("ask", name, point or f"before {self.key(name)}")
        return name

    async def act(self, effect, label, ms=0, variant="", code=""):
        """The function of a step."""
        token = self.job.token_of(label)
        if variant == "flaky" and self.unique(effect) not in flaked:
            flaked.add(self.unique(effect))
            self.report("flake", effect, token)
            raise RuntimeError("try again")
        self.report("begin", effect, token)
        await self.reach(f"in {self.key(effect)}")
        await asyncio.sleep(ms / 1000)
        if code:
            raise_error(variant, code)
        return effect

    async def see(self, name, value):
        self.seen[name] = value
        self.report("see", name, value)
        await self.reach(f"after {self.key(name)}")

    async def reach(self, point):
        """Waits for the disturbance, if one is planned here."""
        if point not in self.points:
            return
        if PLAN["suspends"]:
            await self.job.wait(self.ask_for(f"pause-{self.points.index(point)}", point))
            return
        self.points.remove(point)
        releases = World.releases
        self.write("stand", point)
        while not self.has_ended and not self.job.stop_reason and World.releases == releases:
            await asyncio.sleep(POLL_SECONDS)
