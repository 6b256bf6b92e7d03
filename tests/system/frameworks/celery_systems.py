"""Celery and `ponos.celery`, each with what it takes to run a program that is written for Celery."""

import json
import os
import re
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from ponos_testing.paths import SUPPORT, VENV
from ponos_testing.processes import starter

PROGRAMS = Path(__file__).with_name("celery_programs")


@dataclass(frozen=True)
class System:
    package: str
    #: Only the programs on Celery can import it.
    libraries: tuple[Path, ...] = ()

    def translated(self, text):
        """The only change that a program gets."""
        return re.sub(r"(?m)^from (ponos\.)?celery\b", f"from {self.package}", text)

    def environment(self, folder, url):
        path = os.pathsep.join(map(str, (folder, SUPPORT, *self.libraries)))
        return {"BROKER_URL": url, "PYTHONPATH": path, "EFFECTS": str(folder), "C_FORCE_ROOT": "1"}

    def copy(self, folder, *names):
        for name in names:
            (folder / name).write_text(self.translated((PROGRAMS / name).read_text()))

    def worker_command(self, module, queues, *, beat):
        if self is PONOS:
            flags = [f"--queue={queue}" for queue in queues]
            return [sys.executable, "-m", "ponos", "worker", f"{module}:app", *flags]
        flags = ["--without-mingle", "--without-gossip", *(["--beat"] if beat else [])]
        flags += [f"--queues={','.join(queues)}"] if queues else []
        return [sys.executable, "-m", "celery", f"--app={module}", "worker", *flags]

    @contextmanager
    def working(self, folder, url, *commands):
        with starter(folder) as start:
            for command in commands:
                start(["env", f"--chdir={folder}", *command], self.environment(folder, url))
            yield

    def run(self, folder, url, *arguments):
        """What Python prints with these arguments."""
        environment = os.environ | self.environment(folder, url)
        command = [sys.executable, *arguments]
        return subprocess.run(
            command, cwd=folder, env=environment, check=True, stdout=subprocess.PIPE
        ).stdout.decode()

    def tell(self, folder, url, *modules):
        """The effects of each story of these modules, by its name."""
        return json.loads(self.run(folder, url, "effects.py", *modules))


CELERY = System("celery", (VENV / "celery",))
PONOS = System("ponos.celery")
