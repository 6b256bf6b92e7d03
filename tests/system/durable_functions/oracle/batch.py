"""Runs many cases of one setting on one worker, and disturbs them together.

Tasks gather at their points until the journal is quiet; then one kill or drain meets them all.
The times here decide only where a disturbance lands. The verdict holds for any place.
"""

import os
import time
from contextlib import suppress
from pathlib import Path

import ponos
import ponos.sync
from ponos_testing.waiting import HANG_SECONDS

from .cases import Case, Event
from .generator import CANCEL, MAILBOX, messages_of
from .worker_process import WorkerProcess

PATIENCE_SECONDS = float(os.environ.get("PONOS_ORACLE_PATIENCE", HANG_SECONDS))
POLL_SECONDS = 0.03
QUIET_SECONDS = 0.4
#: How long a signal is kept back for a task that is not suspended, for example because another branch runs.
SUSPENSION_SECONDS = 2
#: A task whose worker dies under it more often is taken for the cause.
MAX_KILLS = 4
SLOTS = 16
LIVE_STATES = ("queued", "delayed", "running", "retrying", "waiting")
PROGRAM_KINDS = ("program", "compensating program")


class Batch:
    worker_class = WorkerProcess

    def __init__(self, language: str, cases: list[Case], url: str, folder: Path) -> None:
        self.cases = cases
        self.url = url
        self.pool_name = f"{language}-{folder.name}"
        self.disturbance, self.is_full = cases[0].setting
        self.lease_seconds = 2 if self.disturbance == "killed" else 60
        self.worker = self.worker_class(language, [case.program for case in cases], folder)
        self.kills = 0
        self.last_news = self.last_search = time.monotonic()
        self.known: set[tuple[int, str, str]] = set()
        #: The cases that stand at a point, with that point.
        self.gathered: set[tuple[int, str]] = set()
        #: The signals that are kept back, by case and key: for which point, and since when.
        self.kept_signals: dict[tuple[int, str], tuple[str, float]] = {}

    def run(self) -> None:
        """Fills in what has become of each case."""
        with ponos.sync.open(self.url) as client:
            self.pool = client.pool(self.pool_name, codec=ponos.json, slots=SLOTS, lease=self.lease_seconds)
            self.tasks = [self.enqueue(number) for number in range(len(self.cases))]
            self.unfinished = list(self.tasks)
            self.worker.start(self.plan())
            try:
                self.follow()
                self.read_journal()
                self.collect()
            finally:
                self.worker.kill()

    def enqueue(self, number: int) -> ponos.sync.Task:
        payload = {"case": number, "program": self.cases[number].program.number, "round": 0}
        # A task with a time limit is suspended as soon as it only waits.
        time_limit = 3_600 if self.disturbance == "suspended" else None
        # A program expects its cancel in one place, and this disturbance comes anywhere.
        compensates = self.cases[number].program.compensates and self.disturbance != "cancelled"
        kind = "compensating program" if compensates else "program"
        return self.pool.enqueue(kind, payload, retries=9, retry_after=0.002, time_limit=time_limit)

    def plan(self) -> dict[str, object]:
        return {
            "url": self.url,
            "pool": self.pool_name,
            "slots": SLOTS,
            "lease": self.lease_seconds,
            "concurrency": self.concurrency(),
            "suspends": self.disturbance == "suspended",
            "points": [self.points_left(case) for case in self.cases],
        }

    def concurrency(self) -> int:
        if not self.is_full:
            return 10 * len(self.cases)
        # A task keeps its place while it stands at a point, so few places would need many kills or drains.
        tasks_per_place = 3 if self.disturbance in ("killed", "drained") else 10
        return 1 + len(self.cases) // tasks_per_place

    def points_left(self, case: Case) -> list[str]:
        return [point for point in case.points if point not in case.points_hit and self.kills < MAX_KILLS]

    def follow(self) -> None:
        """Returns when all tasks have ended, or nothing new happens any more."""
        self.last_news = last_look = time.monotonic()
        while time.monotonic() - self.last_news < PATIENCE_SECONDS:
            time.sleep(POLL_SECONDS)
            self.worker.check_alive()
            self.read_journal()
            if self.disturbance == "suspended":
                self.wake_suspended()
            if time.monotonic() - max(self.last_news, last_look) < QUIET_SECONDS:
                continue
            if self.gathered:
                self.disturb_gathered()
            elif self.have_all_ended():
                return
            elif not self.unfinished:
                self.release_detached()
            last_look = time.monotonic()

    def have_all_ended(self) -> bool:
        # A search goes state by state, so it can miss a task that is just being woken.
        while self.unfinished and self.unfinished[-1].info().state not in LIVE_STATES:
            self.unfinished.pop()
        return not self.unfinished and not any(self.pool.find(state=state).tasks for state in LIVE_STATES)

    def release_detached(self) -> None:
        for state in LIVE_STATES:
            for child in self.pool.find(state=state, kind="detached child").tasks:
                with suppress(ponos.ConflictError):  # it has the signal already
                    self.pool.task(child.id).signal("parent has ended", None)

    def read_journal(self) -> None:
        for number, event in self.worker.new_events():
            self.cases[number].events.append(event)
            if event.what == "stand":
                self.arrive(number, event.key)
            if (number, event.what, event.key) not in self.known:
                self.known.add((number, event.what, event.key))
                self.answer(number, event)
                self.last_news = time.monotonic()

    def answer(self, number: int, event: Event) -> None:
        if event.what != "ask":
            return
        point = event.value
        if point not in self.points_left(self.cases[number]):
            self.signal(number, event.key)
            return
        self.kept_signals[number, event.key] = point, time.monotonic()
        self.arrive(number, point)

    def arrive(self, number: int, point: str) -> None:
        if self.disturbance == "cancelled":
            self.tasks[number].cancel()
            self.cases[number].points_hit.add(point)
        elif self.disturbance != "suspended":
            self.gathered.add((number, point))

    def disturb_gathered(self) -> None:
        if self.disturbance == "killed":
            self.worker.kill()
            self.read_journal()
            self.kills += 1
        for number, point in self.gathered:
            self.cases[number].points_hit.add(point)
        self.gathered.clear()
        if self.disturbance == "killed":
            self.worker.start(self.plan())
        else:
            self.worker.drain()
        for number, key in list(self.kept_signals):
            self.signal(number, key)

    def wake_suspended(self) -> None:
        now = time.monotonic()
        if not self.kept_signals or now - self.last_search < QUIET_SECONDS:
            return
        self.last_search = now
        pages = [self.pool.find(state="waiting", kind=kind, max=len(self.tasks)) for kind in PROGRAM_KINDS]
        suspended = {task.id for page in pages for task in page.tasks}
        for (number, key), (point, since) in list(self.kept_signals.items()):
            if self.tasks[number].id in suspended:
                self.cases[number].points_hit.add(point)
                self.signal(number, key)
            elif now - since > SUSPENSION_SECONDS:
                self.signal(number, key)

    def signal(self, number: int, key: str) -> None:
        self.kept_signals.pop((number, key), None)
        _, _, name = key.partition("/")
        # The task may have ended, or stopped waiting.
        with suppress(ponos.ConflictError):
            if name.startswith(CANCEL):
                self.tasks[number].cancel()
            elif name.startswith(MAILBOX):
                for message in messages_of(name):
                    self.tasks[number].notify(name, message)
            else:
                self.tasks[number].signal(name, name)
        self.last_news = time.monotonic()

    def collect(self) -> None:
        for case, task in zip(self.cases, self.tasks, strict=True):
            case.state = task.info().state
            if case.state == "done":
                case.result = task.result()
            elif case.state != "cancelled":
                checkpoints = {checkpoint.name: checkpoint.state for checkpoint in task.checkpoints()}
                case.state += f", with the error {task.info().error} and the checkpoints {checkpoints}"
            if "job.log" in case.program.source:
                case.log_lines = [line.text for line in task.logs().lines]
        self.note_children_left()

    def note_children_left(self) -> None:
        for state in LIVE_STATES:
            for child in self.pool.find(state=state).tasks:
                if child.kind not in PROGRAM_KINDS:
                    payload = self.pool.task(child.id).payload()
                    self.cases[payload["case"]].state += f"; its child {payload['name']} is {state}"
