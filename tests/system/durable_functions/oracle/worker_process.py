"""The worker process of a batch, with its programs and its journal."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from ponos_testing.paths import INSTALLED
from ponos_testing.processes import Command

from .cases import Event
from .generator import Program
from .source import render

NODE_MODULES = os.environ.get("PONOS_ORACLE_NODE_MODULES", INSTALLED / "node/node_modules")
COMMANDS = {"python": [sys.executable, "worker.py"], "node": ["node", "worker.mjs"]}
MODULES = {"python": "generated.py", "node": "generated.mjs"}


class WorkerProcess:
    """The journal is a file, so a kill loses no line."""

    def __init__(self, language: str, programs: list[Program], folder: Path) -> None:
        self._folder = folder
        self._bytes_read = 0
        self._command = self.prepare(language, programs)

    def prepare(self, language: str, programs: list[Program]) -> Command:
        folder = self._folder
        shutil.copytree(Path(__file__).with_name("workers"), folder, dirs_exist_ok=True)
        (folder / "node_modules").symlink_to(NODE_MODULES)
        sources = dict.fromkeys(program.source for program in programs)
        (folder / MODULES[language]).write_text(render(language, "module", programs="\n\n".join(sources)))
        return COMMANDS[language]

    def start(self, plan: dict[str, object]) -> None:
        (self._folder / "plan.json").write_text(json.dumps(plan))
        with (self._folder / "journal").open("ab") as journal, (self._folder / "log").open("ab") as log:
            # A kill may have left half a line.
            journal.truncate(self._bytes_read)
            self._child = subprocess.Popen(
                self._command, cwd=self._folder, stdin=subprocess.PIPE, stdout=journal, stderr=log
            )

    def drain(self) -> None:
        """The process starts another worker, and then closes the first. A last worker would finish its tasks instead."""
        self._child.stdin.write(b"\n")
        self._child.stdin.flush()

    def kill(self) -> None:
        self._child.kill()
        self._child.communicate()

    def check_alive(self) -> None:
        assert self._child.poll() is None, (
            f"the worker has ended: {(self._folder / 'log').read_text()[-3000:]}"
        )

    def new_events(self) -> list[tuple[int, Event]]:
        """Each with the number of its case."""
        with (self._folder / "journal").open("rb") as journal:
            journal.seek(self._bytes_read)
            lines = journal.read().split(b"\n")[:-1]
        self._bytes_read += sum(len(line) + 1 for line in lines)
        return [(number, Event(*fields)) for number, *fields in map(json.loads, lines)]
