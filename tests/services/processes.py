"""The processes of a test, and what they have printed."""

import itertools
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import TypeVar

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


@contextmanager
def starter(folder: Path) -> Iterator[Callable[..., Process]]:
    """A function that starts processes. They are killed at the end."""
    numbers = itertools.count()
    with ExitStack() as endings:

        def start(command: Command, environment: dict[str, str] | None = None) -> Process:
            process = Process(command, folder / f"output-{next(numbers)}", environment or {})
            endings.callback(process.end)
            return process

        yield start


def ponos_command(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    command = [Path(sys.executable).with_name("ponos"), *arguments]
    return subprocess.run(command, check=False, capture_output=True, text=True, timeout=HUNG)
