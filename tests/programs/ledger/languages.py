"""The command that runs the service in each language, on the installed packages."""

import fcntl
import os
import subprocess
import sys
from functools import cache
from pathlib import Path

from ponos_testing.paths import INSTALLED
from ponos_testing.processes import Command

HERE = Path(__file__).parent
LANGUAGES = ["python", "node", "go"]


@cache
def service(language: str) -> Command:
    if language == "python":
        return [sys.executable, HERE / "service.py"]
    # The stages of several engines run side by side.
    with (INSTALLED / language / "ledger-service.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if language == "go":
            return [built_in_go()]
        # An import is looked for upwards from the file that has it.
        return ["node", renewed(HERE / "service.mjs", INSTALLED / "node/ledger-service.mjs")]


def renewed(source: Path, copy: Path) -> Path:
    """Leaves a copy alone that is up to date: another stage may be reading it."""
    if not copy.exists() or copy.read_bytes() != source.read_bytes():
        copy.parent.mkdir(exist_ok=True)
        copy.write_bytes(source.read_bytes())
    return copy


def built_in_go() -> Path:
    folder = renewed(HERE / "go/main.go", INSTALLED / "go/ledger-service/main.go").parent
    # These would override the file that names the installed module.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(["go", "build", "-o", "service"], cwd=folder, env=environment, check=True)
    return folder / "service"
