"""The programs in `programs`. Each is written by the manual of the release that its folder names, and never changes.

A program gets the URL of an empty store, and fails if Ponos does not behave as that manual says.
"""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from ponos_testing.waiting import HANG_SECONDS

PROGRAMS = sorted((Path(__file__).parent / "programs").glob("*/*.*"))


def name_of(program):
    return f"{program.parent.name}/{program.name}"


def run_python(program, python, url):
    subprocess.run([python, program, url], check=True, timeout=HANG_SECONDS)


def run_go(program, module, url, **variables):
    """`module` is a folder with a `go.mod` that requires the package."""
    with tempfile.TemporaryDirectory(prefix="program", dir=module) as folder:
        shutil.copy(program, folder)
        command = ["go", "run", program.name, url]
        environment = {
            name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS")
        }
        subprocess.run(
            command, cwd=folder, env=environment | variables, check=True, timeout=10 * HANG_SECONDS
        )
