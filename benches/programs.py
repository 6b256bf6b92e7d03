"""Builds and runs the programs that a benchmark measures."""

import os
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
INSTALLED = Path(os.environ.get("PONOS_INSTALLED", ROOT / "target/installed"))

Process = subprocess.Popen[str]


def build_go(program: Path, module: Path, sources: list[Path]) -> list[str]:
    """Builds a program in a module that has its packages, and returns its command."""
    environment = dict(os.environ)
    if (module / "goenv").exists():
        environment["GOENV"] = str(module / "goenv")
        # These would override the file.
        for name in ("GOPROXY", "GOFLAGS", "GONOSUMDB"):
            environment.pop(name, None)
    subprocess.run(["go", "build", "-o", program, *sources], cwd=module, env=environment, check=True)
    return [str(program)]


@contextmanager
def running(*command: str | Path, environment: Mapping[str, str] | None = None) -> Iterator[Process]:
    pipe = subprocess.PIPE
    variables = {**os.environ, **(environment or {})}
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, env=variables) as process:
        try:
            yield process
        finally:
            process.kill()


def first_line(process: Process) -> str:
    assert process.stdout
    return process.stdout.readline().strip()


def tell(process: Process, line: str) -> None:
    print(line, file=process.stdin, flush=True)
