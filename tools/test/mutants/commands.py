"""Runs the commands that build and test a mutant."""

import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]

#: The environment of each command. With a tier of the caller, a named test might be left out.
ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "PONOS_TIER"} | {
    "PATH": f"{os.environ['PATH']}:{ROOT}/target/programs/bin",
    "PONOS_ROOT": str(ROOT),
    "PYTHONDONTWRITEBYTECODE": "1",
}


class NoAnswer(Exception):
    """A test says nothing about a change: it does not compile, say."""


class Ended(NamedTuple):
    """How a command has ended."""

    #: None if it did not end in time.
    code: int | None
    #: Its standard output and its standard error.
    output: str


def run(
    command: Sequence[str | Path],
    folder: Path = ROOT,
    variables: Mapping[str, str] | None = None,
    limit_seconds: float | None = None,
) -> Ended:
    """Runs a command in a process group, which does not outlive it."""
    with subprocess.Popen(
        command,
        cwd=folder,
        env={**ENVIRONMENT, **(variables or {})},
        text=True,
        errors="replace",
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as process:
        try:
            output, _ = process.communicate(timeout=limit_seconds)
            return Ended(process.returncode, output)
        except subprocess.TimeoutExpired:
            return Ended(None, "")
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGTERM)  # nextest passes it on to its tests


def output_of(command: Sequence[str | Path], folder: Path = ROOT) -> str:
    """What a command prints that has to succeed."""
    code, output = run(command, folder)
    if code != 0:
        raise NoAnswer(f"`{' '.join(map(str, command))}` failed:\n{output}")
    return output
