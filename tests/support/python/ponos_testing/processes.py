"""The processes of a test, and what they have printed."""

import itertools
import os
import signal
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from .paths import PONOS_COMMAND
from .waiting import HANG_SECONDS, until

Command = Sequence[str | Path]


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
        assert self.child.stdin is not None
        self._input = self.child.stdin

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

    def is_stopped(self) -> bool:
        change = self._stop_or_exit()
        return change is not None and change.si_code == os.CLD_STOPPED

    def wait_until_stopped(self) -> bool:
        """False if it ends instead."""
        change = until(self._stop_or_exit, "the process to stop")
        return change.si_code == os.CLD_STOPPED

    def _stop_or_exit(self) -> os.waitid_result | None:
        return os.waitid(os.P_PID, self.pid, os.WSTOPPED | os.WEXITED | os.WNOHANG | os.WNOWAIT)

    def tell(self) -> None:
        """Lets a program go on that waits for a line."""
        self._input.write(b"\n")
        self._input.flush()

    def finish(self) -> None:
        """Ends its input, and expects it to end well."""
        self._input.close()
        assert self.child.wait(HANG_SECONDS) == 0

    def kill(self) -> None:
        assert self.child.poll() is None, "it had ended by itself"
        self.child.kill()
        self.child.wait()

    def end(self) -> None:
        """Kills it with the children that it has forked."""
        with suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)
        self.child.wait()
        self._input.close()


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


@contextmanager
def running(command: Command, folder: Path, **variables: str) -> Iterator[subprocess.Popen[bytes]]:
    """The process of a command. It is killed at the end; pytest shows its output if the test fails."""
    with subprocess.Popen(command, cwd=folder, env=os.environ | variables) as process:
        try:
            yield process
        finally:
            process.kill()


def run(*command: str | Path, input: str | None = None, cwd: Path | None = None) -> str:
    """The output of a command that has to succeed."""
    return subprocess.run(command, check=True, capture_output=True, text=True, input=input, cwd=cwd).stdout


def ponos_command(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    command = [PONOS_COMMAND, *arguments]
    return subprocess.run(command, check=False, capture_output=True, text=True, timeout=HANG_SECONDS)
