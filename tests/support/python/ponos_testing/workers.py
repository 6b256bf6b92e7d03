"""The commands that start the worker and the example `order` of each language, on the installed packages.

A language has one worker, in tests/programs/workers. Its first argument is its role:

| Role | Arguments | Languages | Described in |
|---|---|---|---|
| `ledger` | URL, name | Python, Node, Go | `ledger.py` |
| `handlers` | | all | tests/system/handlers/deployment.py |
| `durable` | URL | all | `test_steps.py` and `test_shapes.py` of tests/system/durable_functions |
| `conventions` | | Python, Node | tests/system/monitoring/test_conventions.py |
| `traces` | URL | Node | tests/system/monitoring/test_traces.py |

The last two need OpenTelemetry. Their suite puts Node's worker beside that, and has a Go module of its own for them.
"""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache

from .paths import INSTALLED, ROOT
from .processes import Command

LANGUAGES = ["rust", "python", "node", "go", "kotlin"]
WORKER_SOURCES = ROOT / "tests/programs/workers"
#: The query of a URL with which no call fails on a busy machine.
PATIENT = "?timeout=60s&connect_timeout=60s"

_JAVA: Command = ["java", f"@{INSTALLED}/kotlin/tests/options"]
_COMMANDS: dict[str, dict[str, Command]] = {
    "worker": {
        "rust": [ROOT / "target/debug/worker"],
        "python": [sys.executable, WORKER_SOURCES / "python/main.py"],
        "node": ["node", INSTALLED / "node/programs/worker/main.mjs"],
        "go": [INSTALLED / "go/programs/worker/worker"],
        "kotlin": [*_JAVA, "worker.MainKt"],
    },
    "order": {
        "rust": [ROOT / "target/debug/ponos-example-order"],
        "python": [sys.executable, ROOT / "examples/python/order.py"],
        "node": ["node", INSTALLED / "node/programs/order/order.mjs"],
        "go": [INSTALLED / "go/programs/order/order"],
        "kotlin": [*_JAVA, "order.OrderKt"],
    },
}


def worker_command(language: str, role: str) -> Command:
    """Builds the worker if it is not up to date."""
    return [*_built("worker", language), role]


def order_command(language: str) -> Command:
    """Builds the example if it is not up to date."""
    return _built("order", language)


@contextmanager
def ready(command: Command, *arguments: str) -> Iterator[subprocess.Popen[str]]:
    """The process of a command, once it has printed `ready`. It is killed at the end."""
    with subprocess.Popen([*command, *arguments], stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            assert process.stdout.readline() == "ready\n"
            yield process
        finally:
            process.kill()


@cache
def _built(program: str, language: str) -> Command:
    # Cargo builds Rust's programs, and Python's run from the tree.
    if language not in ("rust", "python"):
        # Under Wine, this variable names the packages for Windows.
        environment = os.environ | {"PONOS_INSTALLED": str(INSTALLED)}
        subprocess.run([ROOT / "tools/test/programs.sh", language, program], env=environment, check=True)
    return _COMMANDS[program][language]
