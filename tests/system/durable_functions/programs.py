"""Starts the programs that exist in each language."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

from ponos_testing.paths import INSTALLED, ROOT

LANGUAGES = ["rust", "python", "node", "go", "kotlin"]

#: So that no call fails on a busy machine.
PATIENT = "?timeout=60s&connect_timeout=60s"

#: For each language: a binary of cargo, a file or folder of the tree, or a class.
SOURCES = {
    "order": {
        "rust": "ponos-example-order",
        "python": "examples/python/order.py",
        "node": "examples/node/order.mjs",
        "go": "examples/go/order",
        "kotlin": "order.OrderKt",
    },
    "tables": {
        "rust": "durable_worker",
        "python": "tests/system/durable_functions/workers/worker.py",
        "node": "tests/system/durable_functions/workers/worker.mjs",
        "go": "tests/system/durable_functions/workers/go",
        "kotlin": "tables.WorkerKt",
    },
}


@contextmanager
def running(program: str, language: str, *arguments: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
        [*command(program, language), *arguments], stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            assert process.stdout is not None
            assert process.stdout.readline() == "ready\n"
            yield process
        finally:
            process.kill()


@cache
def command(program: str, language: str) -> list[str | Path]:
    source = SOURCES[program][language]
    match language:
        case "rust":
            return [ROOT / "target/debug" / source]
        case "node":
            # An import is looked for upwards from the file that has it.
            return ["node", shutil.copy(ROOT / source, INSTALLED / f"node/{program}.mjs")]
        case "go":
            return [built_in_go(program, ROOT / source)]
        case "kotlin":
            subprocess.run([ROOT / "tools/packaging/kotlin.sh", "tests"], check=True)
            return ["java", f"@{INSTALLED}/kotlin/tests/options", source]
    return [sys.executable, ROOT / source]


def built_in_go(program: str, source: Path) -> Path:
    folder = INSTALLED / "go" / program
    shutil.copytree(source, folder, dirs_exist_ok=True)
    # These would override the file that names the installed module.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(["go", "build", "-o", program], cwd=folder, env=environment, check=True)
    return folder / program
