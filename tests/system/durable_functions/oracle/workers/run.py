"""The world outside a generated program. It writes what each run sees and does to the journal."""

import asyncio
import itertools
import json
import os
from collections import Counter
from pathlib import Path

import ponos

PLAN = json.loads(Path("plan.json").read_text())
POLL_SECONDS = 0.1


class Outage(Exception):
    """No program catches it, so its step is retried."""


class Declined(Exception):
    pass


class OutOfStock(Exception):
    def __init__(self, *, item):
        super().__init__(f"no {item} is left")
        self.item = item


ERRORS = {
    "Outage": Outage,
    "Declined": Declined,
    "OutOfStock": lambda name: OutOfStock(item=name),
    "ConnectionError": ConnectionError,
}

run_numbers = itertools.count(1)
#: A caught error comes once in each process and attempt. So a step that a kill or the failure of another branch
#: has cut off fails again, and the program takes the same way.
failed_steps = set()
failures_by_case = Counter()


class Run:
    def __init__(self, job):
        self.job = job
        self.id = f"{os.getpid()}.{next(run_numbers)}"
        self.case = job.payload["case"]
        self.round = job.payload["round"]
        self.points = PLAN["points"][self.case]
        self.failures = failures_by_case[self.case]
        self.seen = {}
        self.has_ended = False

    def report(self, what, key="", value=""):
        line = json.dumps([self.case, self.id, what, key, value])
        os.write(1, f"{line}\n".encode())

    def fail(self, error):
        is_stopped = self.job.stop_reason and not isinstance(error, Outage)
        has_compensated = self.job.cancel_cause and isinstance(error, ponos.ConflictError)
        if is_stopped or has_compensated or isinstance(error, ponos.FencedError):
            self.report("stop", value=self.describe(error))
            return
        failures_by_case[self.case] += 1
        self.report("fail", value=self.describe(error))

    def is_outage(self, error):
        return isinstance(error, Outage)

    def key(self, name):
        return f"{self.round}/{name}"

    def unique(self, name):
        return f"{self.case}-{self.round}-{name}"

    def payload_for(self, name):
        return {"case": self.case, "round": self.round, "name": name}

    def describe(self, error):
        return f"{type(error).__name__}: {error.item if isinstance(error, OutOfStock) else error}"

    def ask_for(self, name, point=None):
        """Has the test send this signal, the messages of this mailbox, or a cancel."""
        self.report("ask", self.key(name), point or f"before {self.key(name)}")
        return name

    def step(self, name, ms, fails_once_with=None):
        """The function for `once`."""
        # Read before the call: a stop may also arrive between Ponos' decision and the function's first line.
        stop_reason = self.job.stop_reason
        occasion = self.unique(name), 0 if fails_once_with == "Outage" else self.failures
        self.report("call", self.key(name))

        async def function():
            error = None if occasion in failed_steps else fails_once_with
            if error:
                failed_steps.add(occasion)
            if stop_reason in ("cancelled", "draining"):
                self.report("late step", self.key(name), stop_reason)
            self.report("outage" if error == "Outage" else "begin", self.key(name), self.job.token_of(name))
            await self.reach(f"in {self.key(name)}")
            await asyncio.sleep(ms / 1000)
            if error:
                raise ERRORS[error](name)
            return name

        return function

    def endless_step(self, name):
        return self.step(name, 3_600_000)

    async def see(self, name, value, what="see"):
        shown = [item or "nothing" for item in value] if isinstance(value, list) else value or "nothing"
        self.seen[name] = shown
        self.report(what, self.key(name), shown)
        await self.reach(f"after {self.key(name)}")

    async def go_past(self, name, value):
        """Sees an outcome that is stored only with the next checkpoint."""
        await self.see(name, value, "go past")

    async def reach(self, point):
        """Waits for the disturbance, if one is planned here."""
        if point not in self.points:
            return
        if PLAN["suspends"]:
            await self.job.wait(self.ask_for(f"pause-{self.points.index(point)}", point))
            return
        self.points.remove(point)
        self.report("stand", point)
        while not self.has_ended and not self.job.stop_reason:
            await asyncio.sleep(POLL_SECONDS)
