"""The worker process of a batch of declared programs."""

import os
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

from ponos_testing.paths import INSTALLED
from ponos_testing.processes import Command
from ponos_testing.waiting import HANG_SECONDS

from .. import worker_process

SOURCES = Path(__file__).with_name("workers")


@cache
def command_of(language: str) -> Command:
    """Node and Go look for a package upwards from the file that imports it, so the sources are copied."""
    if language == "python":
        return [sys.executable, SOURCES / "python/worker.py"]
    folder = INSTALLED / language / "programs/oracle"
    shutil.copytree(SOURCES / language, folder, dirs_exist_ok=True)
    if language == "node":
        return ["node", folder / "worker.mjs"]
    # These would override the file that names the installed module.
    overriding = ("GOPROXY", "GONOSUMDB", "GOMODCACHE", "GOFLAGS")
    environment = {name: value for name, value in os.environ.items() if name not in overriding}
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(
        ["go", "build", "-buildvcs=false", "-o", "oracle"], cwd=folder, env=environment, check=True
    )
    return [folder / "oracle"]


class WorkerProcess(worker_process.WorkerProcess):
    """The programs are in its plan."""

    def prepare(self, language: str, programs: object) -> Command:
        self._folder.mkdir(parents=True)
        return command_of(language)

    def release(self) -> None:
        """The runs that stand at a point go on."""
        self._child.stdin.write(b"release\n")
        self._child.stdin.flush()

    def close(self) -> None:
        """At the end of its input, it closes its worker."""
        self._child.stdin.close()
        self._child.wait(HANG_SECONDS)

    def divergences(self) -> list[str]:
        lines = (self._folder / "log").read_text(errors="replace").splitlines()
        return [line for line in lines if "a workflow has diverged" in line]
