"""Processes of one service, the work that they get, and the journal in which their handlers say what they do.

The service is a worker in the role `handlers`, and asserts nothing. It serves a group and works for a pool until its input ends.
Then it closes in order. A payload is a verb and a name, and a line of the journal is `service what name detail`.

| Verb | Between `began` with its attempt and `ended`, the handler |
|---|---|
| `hold` | says `holds` with its stop reason again and again, until the gate opens or its language cancels it |
| `write` | does the same, and then ends its work together with a step |
| `block` | blocks its thread until the gate opens, and says `asked` with its stop reason |
| `nap` | takes 0.3 s |
| `fail` | fails with the rest of the payload |
"""

import os
import signal
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import ponos.sync
from ponos_testing.waiting import until
from ponos_testing.workers import PATIENT, worker_command
from relay import Relay

#: Where handlers run. Each name begins with its language.
HOSTS = ["rust", "python", "python-threads", "python-children", "node", "go", "kotlin"]


@dataclass(frozen=True)
class Line:
    service: str
    what: str
    name: str
    detail: str


class Deployment:
    def __init__(self, host: str, sort: str, lease: int, url: str, folder: Path) -> None:
        self.host = host
        self.language = host.partition("-")[0]
        self.sort = sort
        self.lease = lease
        self.url = url
        self.folder = folder
        self.client = ponos.sync.open(url + PATIENT)
        self.scope = self.client.scope("shop")
        self.stream = self.scope.stream("events")
        self.pool = self.scope.pool("jobs", lease=lease)
        self.relay = Relay(int(url.rpartition(":")[2]))
        self.processes: list[subprocess.Popen[bytes]] = []

    def start(
        self,
        service: str,
        *,
        grace: float = 0.1,
        children: int = 1,
        is_relayed: bool = False,
        is_narrow: bool = False,
    ) -> subprocess.Popen[bytes]:
        """A narrow one has a single permit, thread or child process for its tasks."""
        settings = {
            "SERVICE": service,
            "HOST": self.host,
            "URL": (self.relay.url if is_relayed else self.url) + PATIENT,
            "LEASE": str(self.lease * 1000),
            "GRACE": str(round(grace * 1000)),
            "CHILDREN": str(children if self.sort == "task" else 1),
            "NARROW": "yes" if is_narrow else "",
        }
        # All append to one file, so its lines have the order in which things happened.
        with (self.folder / "journal").open("a") as journal, (self.folder / "log").open("a") as log:
            process = subprocess.Popen(
                worker_command(self.language, "handlers"),
                cwd=self.folder,
                env=os.environ | settings,
                stdin=subprocess.PIPE,
                stdout=journal,
                stderr=log,
            )
        self.processes.append(process)
        return process

    def add(self, verb: str, name: str, *, text: str = "", kind: str | None = None) -> None:
        """Adds an event, a task without retries, or a resident. The text becomes part of its payload, key and id."""
        payload = f"{verb} {name} {text}".encode()
        key = name + text
        if self.sort == "event":
            self.stream.publish("t", payload, key=key)
        elif self.sort == "task":
            self.pool.enqueue(kind or "task", payload, task_id=key, retries=0)
        else:
            self.pool.dispatch(kind or "resident", key, payload, task_id=key)
            if verb == "write":
                self.pool.notify(key, b"")

    def given_up(self) -> list[str]:
        """The names of the dead letters."""
        if self.sort != "event":
            return [task.id.removeprefix("t.") for task in self.pool.tasks("dead", 100)]
        with self.scope.stream("dead") as dead, dead.reader(from_="first") as reader:
            info = dead.info()
            return [next(reader).payload.decode().split(" ")[1] for _ in range(info.len if info else 0)]

    def open_gate(self) -> None:
        (self.folder / "gate").touch()

    def lines(self, **wanted: str) -> list[Line]:
        """The whole lines of the journal that have these fields."""
        lines = [Line(*line.split(" ")) for line in (self.folder / "journal").read_text().split("\n")[:-1]]
        return [line for line in lines if wanted.items() <= vars(line).items()]

    def log(self) -> str:
        return (self.folder / "log").read_bytes().decode()

    def until(self, condition: Callable[[], object]) -> None:
        def exit_codes() -> list[int | None]:
            return [process.poll() for process in self.processes]

        def is_met() -> bool:
            if condition():
                return True
            codes = exit_codes()
            assert set(codes) <= {None, 0, -signal.SIGKILL}, f"a service has failed; exit codes: {codes}"
            return False

        until(is_met, lambda: f"the services; exit codes: {exit_codes()}", poll_seconds=0.05)

    def wait_for(self, count: int = 1, **wanted: str) -> None:
        """Waits for such lines about so many names."""
        self.until(lambda: len({line.name for line in self.lines(**wanted)}) >= count)

    def close(self) -> None:
        for process in self.processes:
            with process:
                process.kill()
        self.relay.close()
        self.client.close()
        if self.processes:  # pytest shows this after a failure
            print(*dict.fromkeys(self.lines()), self.log(), sep="\n")
