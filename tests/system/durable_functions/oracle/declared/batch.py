"""Runs many declared cases of one setting, on one worker and a Redis of their own."""

import socket
import time
from contextlib import suppress
from dataclasses import asdict
from pathlib import Path

import ponos
import ponos.sync
from ponos_testing.redis import Redis
from ponos_testing.waiting import until

from .. import batch
from ..batch import LIVE_STATES
from ..cases import Event
from ..generator import CANCEL, MAILBOX, messages_of
from .cases import EDITED, Case
from .code import DEPLOY, TASK_RETRIES, nodes_of
from .worker_process import WorkerProcess

OUTAGE_SECONDS = 1.5
#: No worker has this kind. A task of it holds a unique name, or fills the queue of a tenant.
OBSTACLE = "obstacle"
#: The kinds of tasks that have an effect of their own.
EFFECTIVE_KINDS = ("child", "mail")


class Batch(batch.Batch):
    worker_class = WorkerProcess
    worker: WorkerProcess
    cases: list[Case]

    def __init__(self, language: str, cases: list[Case], folder: Path, is_declared: bool) -> None:
        self.server = Redis(folder)
        super().__init__(language, cases, self.server.patient_url, folder)
        self.is_declared = is_declared
        if self.disturbance == "outage":
            # A kill of the server then loses nothing.
            self.server.command += ["--appendonly", "yes", "--appendfsync", "no"]
        if self.disturbance == "lost writes":
            self.lease_seconds = 4
        self.marks: list[str] = []
        self.obstacles: dict[tuple[int, str], ponos.sync.Task] = {}
        #: The numbers of the cases that wait for the deploy.
        self.held: set[int] = set()
        #: Those that have come to rest by a stop. Ponos tries them again from time to time.
        self.diverged: set[int] = set()
        #: Those whose end is known.
        self.collected: set[int] = set()

    def run(self) -> None:
        with self.server:
            super().run()

    def enqueue(self, number: int) -> ponos.sync.Task:
        self.add_obstacles(number)
        # A task with a time limit is suspended as soon as it only waits.
        time_limit = 3_600 if self.disturbance == "suspended" else None
        payload = {"case": number, "round": 0}
        return self.pool.enqueue(
            "program", payload, retries=TASK_RETRIES, retry_after=0.002, time_limit=time_limit
        )

    def add_obstacles(self, number: int) -> None:
        nodes = list(nodes_of(self.cases[number].code()))
        rounds = range(2 if any(node.shape == "again" for node in nodes) else 1)
        for node in (node for node in nodes if node.variant in ("unique", "limit")):
            for round_number in rounds:
                name = f"{number}-{round_number}-{node.effect}"
                if node.variant == "limit":
                    self.pool.limit_tenant(name, waiting=1)
                options = {"tenant" if node.variant == "limit" else "unique": name}
                self.obstacles[number, f"{round_number}/{node.name}"] = self.pool.enqueue(
                    OBSTACLE, {}, **options
                )

    def plan(self) -> dict[str, object]:
        is_deployed = self.marks[-1:] == ["deploy"]
        return super().plan() | {
            # A patient worker would not notice an outage.
            "url": f"{self.server.url}?timeout=1s" if self.disturbance == "outage" else self.url,
            "declared": self.is_declared,
            "programs": [[asdict(node) for node in case.code(is_deployed)] for case in self.cases],
        }

    def mark(self, name: str) -> None:
        self.marks.append(name)
        for case in self.cases:
            case.events.append(Event("", "mark", name, ""))

    def follow(self) -> None:
        super().follow()
        if self.disturbance == EDITED.disturbance:
            self.deploy("deploy")
            for number in self.held:
                self.signal(number, f"0/{DEPLOY}")
            self.follow_again()
            self.mend()
        elif "snapshot" in self.marks and "loss" not in self.marks:
            self.lose_writes()
            self.follow_again()

    def mend(self) -> None:
        """The tasks that have stopped get their old code back. The others are judged as they are now."""
        self.collect()
        self.collected = {number for number, case in enumerate(self.cases) if not case.stop}
        self.deploy("mend")
        self.follow_again()
        self.read_journal()
        for case in (self.cases[number] for number in self.collected):
            del case.events[case.index_of("mend") :]

    def follow_again(self) -> None:
        self.unfinished = list(self.tasks)
        self.diverged.clear()
        super().follow()

    def deploy(self, mark: str) -> None:
        self.worker.close()
        self.read_journal()
        self.mark(mark)
        self.worker.start(self.plan())

    def have_all_ended(self) -> bool:
        while self.unfinished and self.is_at_rest(len(self.unfinished) - 1):
            self.unfinished.pop()
        return not self.unfinished and not any(
            self.pool.find(state=state, kind=kind).tasks for state in LIVE_STATES for kind in EFFECTIVE_KINDS
        )

    def is_at_rest(self, number: int) -> bool:
        if number in self.collected:
            return True
        case, state = self.cases[number], self.tasks[number].info().state
        if state == "diverged":
            has_run = any(event.what == "run" for event in case.events[case.index_of("mend") :])
            # The state lasts until the mended run has caught up.
            if "mend" in self.marks and not (has_run and case.program.breaks_rules):
                return False
            self.diverged.add(number)
        if state == "waiting":
            self.end_losers(number)
        waits_for_deploy = number in self.held and not self.marks and state == "waiting"
        return waits_for_deploy or state not in LIVE_STATES

    def end_losers(self, number: int) -> None:
        """Ponos cannot tell a child that has lost against a timer from a compensation, so it waits for its end."""
        task, case = self.tasks[number], self.cases[number]
        late = {event.key.partition("/")[2] for event in case.events if event.value == "late"}
        if not late or not task.info().cancelling:
            return
        for checkpoint in task.checkpoints():
            if checkpoint.name in late and checkpoint.child and checkpoint.state == "pending":
                with suppress(ponos.ConflictError):  # its parent has just ended
                    self.pool.task(checkpoint.child).cancel()

    def answer(self, number: int, event: Event) -> None:
        if event.what == "see" and (number, event.key) in self.obstacles:
            with suppress(ponos.ConflictError):  # it is cancelled already
                self.obstacles[number, event.key].cancel()
        elif (event.what, event.key) == ("ask", f"0/{DEPLOY}") and not self.marks:
            self.held.add(number)
        elif CANCEL in event.key and self.is_of_lost_run(number, event):
            self.known.discard((number, event.what, event.key))
        else:
            super().answer(number, event)

    def is_of_lost_run(self, number: int, event: Event) -> bool:
        """Such a run is ahead of its task, and a cancel must not come before its place."""
        case = self.cases[number]
        return "loss" in self.marks and any(
            it.run == event.run for it in case.events[: case.index_of("loss")]
        )

    def signal(self, number: int, key: str) -> None:
        _, _, name = key.partition("/")
        if not name.startswith(MAILBOX):
            super().signal(number, key)
            return
        self.kept_signals.pop((number, key), None)
        # After lost writes, the test sends them again.
        with suppress(ponos.ConflictError):
            for message in messages_of(name):
                self.tasks[number].notify_once(name, message, f"{key} {message}")

    def arrive(self, number: int, point: str) -> None:
        if self.disturbance != "suspended":
            self.gathered.add((number, point))

    def disturb_gathered(self) -> None:
        if self.disturbance in ("killed", "drained"):
            super().disturb_gathered()
            return
        for number, point in self.gathered:
            self.cases[number].points_hit.add(point)
            if self.disturbance == "cancelled":
                with suppress(ponos.ConflictError):  # only its child was still running
                    self.tasks[number].cancel()
        self.gathered.clear()
        if self.disturbance == "outage":
            self.interrupt_server()
        elif self.disturbance == "lost writes" and "snapshot" not in self.marks:
            self.save_snapshot()
        elif self.disturbance == "lost writes" and "loss" not in self.marks:
            self.lose_writes()
        self.worker.release()
        for number, key in list(self.kept_signals):
            self.signal(number, key)

    def interrupt_server(self) -> None:
        """The runs make their next calls while the server is away."""
        self.server.kill()
        self.worker.release()
        time.sleep(OUTAGE_SECONDS)
        self.start_server()

    def save_snapshot(self) -> None:
        self.mark("snapshot")
        with socket.create_connection(("127.0.0.1", self.server.port)) as connection:
            connection.sendall(b"SAVE\r\n")
            assert connection.makefile("rb").readline() == b"+OK\r\n"

    def lose_writes(self) -> None:
        """The server comes back with its snapshot, as a replica that has lagged."""
        self.server.kill()
        unread = self.worker.new_events()
        for number, event in unread:
            self.cases[number].events.append(event)
        self.mark("loss")
        self.start_server()
        self.unfinished = list(self.tasks)
        self.known.clear()
        self.kept_signals.clear()
        for number, case in enumerate(self.cases):
            for key in self.keys_to_send_again(case):
                self.signal(number, key)

    def keys_to_send_again(self, case: Case) -> list[str]:
        """A cancel must not come before its place, so a task that has lost that has to ask for it again."""
        snapshot = case.index_of("snapshot")
        asks = [(at, event.key) for at, event in enumerate(case.events) if event.what == "ask"]
        return list(dict.fromkeys(key for at, key in asks if at < snapshot or CANCEL not in key))

    def start_server(self) -> None:
        def answers() -> bool:
            with suppress(ponos.UnavailableError, ponos.TimeoutError):
                return bool(self.tasks[0].info())
            return False

        self.server.start()
        until(answers, "the restarted server")
        self.last_news = time.monotonic()

    def collect(self) -> None:
        # The log also has the stops that are over.
        lines = self.worker.divergences()
        for number, (case, task) in enumerate(zip(self.cases, self.tasks, strict=True)):
            if number in self.collected:
                continue
            info = task.info()
            logged = next((line for line in lines if task.id in line), "")
            case.stop = case.stop or (str(info.error) if info.state == "diverged" else logged)
            case.state = "diverged" if number in self.diverged and info.state in LIVE_STATES else info.state
            case.result = task.result() if info.state == "done" else info.error
        self.note_children_left()

    def note_children_left(self) -> None:
        for state in LIVE_STATES:
            for child in self.pool.find(state=state, kind="endless child", max=len(self.tasks)).tasks:
                case = self.cases[self.pool.task(child.id).payload()["case"]]
                if case.state in ("done", "cancelled"):
                    case.state += f", but a child is {state}"
