"""A server process on loopback."""

from __future__ import annotations

import socket
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING

from .processes import Command
from .waiting import until

if TYPE_CHECKING:
    from typing import Self

LOG_TAIL_CHARACTERS = 2000


class Server:
    """A process that listens at a port. It is killed at the end of `with`, and can be started again."""

    def __init__(self, folder: Path, port: int, command: Command) -> None:
        self.folder = folder
        self.port = port
        self.command = command
        self._log_file = folder / f"{port}.log"

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.kill()

    def is_ready(self) -> bool:
        """A refused connection or a failed command counts as False."""
        socket.create_connection(("127.0.0.1", self.port)).close()
        return True

    def start(self) -> Self:
        with self._log_file.open("ab") as log:
            self.process = subprocess.Popen(self.command, cwd=self.folder, stdout=log, stderr=log)
        try:
            until(self._has_started, lambda: f"the start of {self.command[0]}:\n{self._log_tail()}")
        except BaseException:
            self.kill()
            raise
        return self

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def _has_started(self) -> bool:
        assert self.process.poll() is None, f"{self.command[0]} has ended:\n{self._log_tail()}"
        try:
            return self.is_ready()
        except OSError, subprocess.CalledProcessError:
            return False

    def _log_tail(self) -> str:
        return self._log_file.read_text(errors="replace")[-LOG_TAIL_CHARACTERS:]
