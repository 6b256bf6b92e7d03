"""Two applications on one store, and the six rules that hold after whatever an administrator has done to it."""

import json
import re
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import ponos.sync
from ponos_testing.processes import ponos_command
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import until

#: On a busy machine, a short lease may end for no fault of the store.
LEASE_SECONDS = 5 if IS_FULL else 60
#: How soon a cause is named.
NAMING_SECONDS = 10 if IS_FULL else 120
NAMES = ("ann", "bob")
BACKLOG = {f"backlog-{number}" for number in range(50)}
BLAME = {"no_worker", "worker_lost", "worker_stuck", "hung"}


@dataclass(frozen=True)
class Event:
    happen: Callable
    #: "nothing"; "recent" for the writes since a backup that was taken during the event; or "all".
    loses: str = "nothing"
    #: Whether running tasks go on. They do not if a worker cannot tell the outage from being cut off.
    keeps_tasks: bool = True
    tier: str = "full"
    #: Options of the deployment.
    layout: dict = field(default_factory=dict)


def table_of_events():
    """An empty table, and the decorator that adds to it."""
    table = []
    return table, lambda **facts: lambda happen: table.append(Event(happen, **facts))


class Deployment:
    """An engine's subclass has `url`, `own_tables`, `check_neighbour` and `check_rights`."""

    def begin(self, start):
        with self.open() as client:
            pool = client.pool("jobs", codec=ponos.text, lease=LEASE_SECONDS)
            pool.pause(kind="backlog")
            pool.enqueue_many("backlog", sorted(BACKLOG))
            for name in NAMES:
                pool.enqueue(f"endless {name}", "", retries=100)
        program = [sys.executable, Path(__file__).with_name("application.py")]
        self.applications = [
            start([*program, self.url_of_applications(), name, str(LEASE_SECONDS), self.own_tables])
            for name in NAMES
        ]
        for application in self.applications:
            application.wait_for("began")
        self.work_a_while()

    def url_of_applications(self):
        return self.url

    def open(self):
        return ponos.sync.open(self.url, timeout=60)

    def said(self, word):
        return {line for application in self.applications for line in application.said(word)}

    def wait(self, condition, what, **limit):
        def state():
            return f"{what}: {[(each.said('status')[-1:], each.said('log')[-6:], each.said('error')[-2:]) for each in self.applications]}"

        until(condition, state, poll_seconds=0.1, **limit)

    def work_a_while(self):
        """Waits until each application has added a task and an event, and these have run."""
        before = self.said("acknowledged")

        def has_worked():
            done = (self.said("acknowledged") - before) & self.said("ran")
            return {key.rpartition("-")[0] for key in done} >= {
                f"{sort}-{name}" for sort in ("task", "event") for name in NAMES
            }

        self.wait(has_worked, "work")

    def outlast_lease(self):
        if IS_FULL:
            time.sleep(LEASE_SECONDS + 1)

    def doctor(self):
        """The critical causes, and all that it has printed."""
        ended = ponos_command("doctor", "--json", "--url", self.url)
        problems = json.loads(ended.stdout or "[]")
        return {
            each["cause"] for each in problems if each["severity"] == "critical"
        }, ended.stdout + ended.stderr

    def expect_outage(self, cause, for_doctor=None):
        """Rule 6, while no application can write."""

        def names_cause(application):
            is_named = all(re.search(cause, "\n".join(application.said(word))) for word in ("log", "error"))
            return is_named and application.said("status")[-1] != "live"

        self.wait(
            lambda: all(map(names_cause, self.applications)),
            f"the cause {cause!r}",
            timeout_seconds=NAMING_SECONDS,
        )
        self.outlast_lease()
        causes, text = self.doctor()
        assert re.search(for_doctor or cause, text) and not causes & BLAME, text
        self.check_neighbour_in_outage()

    def check_neighbour_in_outage(self):
        pass

    def check(self, event):
        self.work_a_while()
        may_be_lost = self.said("acknowledged") if event.loses != "nothing" else set()
        self.work_a_while()
        with self.open() as client:
            self.check_one_store(client)
            self.check_times(client)
            client.pool("jobs", codec=ponos.text, lease=LEASE_SECONDS).resume(kind="backlog")
        self.check_work(event, may_be_lost)
        self.check_tasks_kept(event)
        self.check_neighbour()
        self.check_rights()
        self.check_health()

    def check_work(self, event, may_be_lost):
        """Rule 1."""
        for application in self.applications:
            application.child.stdin.close()
        for application in self.applications:
            application.wait_for("quiet")
        owed = (self.said("acknowledged") - may_be_lost) | (set() if event.loses == "all" else BACKLOG)
        until(lambda: owed <= self.said("ran"), lambda: f"{sorted(owed - self.said('ran'))}")
        assert self.said("refused") & self.said("ran") == set()
        for application in self.applications:
            reports_loss = any("has lost acknowledged writes" in line for line in application.said("log"))
            assert reports_loss == (event.loses != "nothing"), application.said("log")

    def check_one_store(self, client):
        """Rule 2."""
        client.map("flags", codec=ponos.text).set("flag", "after")
        self.wait(lambda: all(each.said("sees")[-1:] == ["after"] for each in self.applications), "the flag")

    def check_times(self, client):
        """Rule 4, for delays."""
        began = time.monotonic()
        client.pool("jobs", codec=ponos.text, lease=LEASE_SECONDS).enqueue(
            "note", "delayed", delay=0.5
        ).result(timeout=NAMING_SECONDS)
        assert time.monotonic() - began > 0.45

    def check_tasks_kept(self, event):
        """Rule 4, for running tasks."""
        if event.keeps_tasks and event.loses == "nothing":
            assert [len(each.said("began")) for each in self.applications] == [1, 1], self.said("log")

    def check_health(self):
        """Rule 6, afterwards."""
        self.wait(lambda: all(each.said("status")[-1] == "live" for each in self.applications), "the status")
        # Handlers have failed while their own tables were out of reach.
        until(lambda: self.doctor()[0] <= {"failing", "crashes"}, lambda: self.doctor()[1])
