"""The processes of a test, and what they have printed."""

import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TypeVar

HERE = Path(__file__).parent
INSTALLED = Path(os.environ["PONOS_INSTALLED"])
IS_FULL = os.environ.get("PONOS_FULL") == "1"
#: After this many seconds without the expected outcome, a test counts as hung.
HUNG = 300 if IS_FULL else 90

Command = list[str | Path]
T = TypeVar("T")


def until(condition: Callable[[], T], what: str) -> T:
    deadline = time.monotonic() + HUNG
    while not (outcome := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.02)
    return outcome


class Process:
    """It prints to a file, so no line is lost in a kill, and no pipe fills up."""

    def __init__(self, command: Command, output: Path, environment: dict[str, str]) -> None:
        self.output = output
        with output.open("ab") as file:
            self.child = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=file,
                env=os.environ | environment,
                start_new_session=True,
            )
        self.pid = self.child.pid

    def said(self, word: str) -> list[str]:
        """The rest of each whole line that begins with this word."""
        lines = self.output.read_text().split("\n")[:-1]
        return [rest for first, _, rest in (line.partition(" ") for line in lines) if first == word]

    def wait_for(self, word: str, count: int = 1) -> list[str]:
        def has_said() -> bool:
            has_ended = self.child.poll() is not None
            is_enough = len(self.said(word)) >= count
            assert is_enough or not has_ended, f"it ended with {self.child.returncode} before {word!r}"
            return is_enough

        until(has_said, f"{count} times {word!r} in {self.output}")
        return self.said(word)

    def wait_for_more(self, word: str, count: int) -> list[str]:
        return self.wait_for(word, len(self.said(word)) + count)

    def wait_until_stopped(self) -> bool:
        """False if it ends instead."""
        changes = os.WSTOPPED | os.WEXITED | os.WNOHANG | os.WNOWAIT
        change = until(lambda: os.waitid(os.P_PID, self.pid, changes), "the process to stop")
        return change.si_code == os.CLD_STOPPED

    def tell(self) -> None:
        """Lets a program go on that waits for a line."""
        self.child.stdin.write(b"\n")
        self.child.stdin.flush()

    def finish(self) -> None:
        """Ends its input, and expects it to end well."""
        self.child.stdin.close()
        assert self.child.wait(HUNG) == 0

    def kill(self) -> None:
        assert self.child.poll() is None, "it had ended by itself"
        self.child.kill()
        self.child.wait()

    def end(self) -> None:
        """Kills it with the children that it has forked."""
        with suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)
        self.child.wait()
        self.child.stdin.close()


def program(name: str, *arguments: object) -> Command:
    """The command that runs a function of `programs.py`."""
    return [sys.executable, HERE / "programs.py", name, *map(str, arguments)]


def ponos_command(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    command = [Path(sys.executable).with_name("ponos"), *arguments]
    return subprocess.run(command, check=False, capture_output=True, text=True, timeout=HUNG)


@cache
def service(language: str) -> Command:
    match language:
        case "node":
            # An import is looked for upwards from the file that has it.
            return ["node", shutil.copy(HERE / "service.mjs", INSTALLED / "node/sqlite-service.mjs")]
        case "go":
            return [built_in_go()]
    return [sys.executable, HERE / "service.py"]


def built_in_go() -> Path:
    folder = INSTALLED / "go/sqlite-service"
    shutil.copytree(HERE / "go", folder, dirs_exist_ok=True)
    # These would override the file that names the installed module.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(["go", "build", "-o", "service"], cwd=folder, env=environment, check=True)
    return folder / "service"
