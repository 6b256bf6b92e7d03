"""Kills a child process with all that it has started. As a program, it does so for a worker that has died.

It imports nothing of Ponos, so that the program starts at once and stays small.
"""

from __future__ import annotations

import os
import select
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress

#: How often the program looks for its worker, in seconds. A fork of the worker can keep their pipe open.
POLL = 0.5


class Reaper:
    """The program, as its worker sees it. It has a session of its own, so a signal to the worker's group spares it."""

    def __init__(self) -> None:
        folder, name = os.path.split(__file__)
        command = [sys.executable, "-I", "-S", name, str(os.getpid())]
        self._process = subprocess.Popen(
            command, bufsize=0, stdin=subprocess.PIPE, cwd=folder, start_new_session=True
        )

    def watch(self, child: int) -> None:
        self._send(f"watch {child}")

    def kill(self, child: int) -> None:
        kill(child)
        self._send(f"forget {child}")

    def close(self) -> None:
        with self._process:
            self._process.kill()

    def _send(self, line: str) -> None:
        assert self._process.stdin is not None
        with suppress(BrokenPipeError):  # without it, a child still ends when its connection does
            self._process.stdin.write(f"{line}\n".encode())


def kill(child: int) -> None:
    """Kills a child, which may be the caller, and what it has started."""
    if child != os.getpid():
        _signal(child, signal.SIGSTOP)
    kill_descendants(child)
    _signal(-child, signal.SIGKILL)
    _signal(child, signal.SIGKILL)  # it may have no group yet


def kill_descendants(child: int) -> None:
    """Also those with a group or session of their own. All are stopped first: an orphan does not show whose it was."""
    family = {child}
    while found := set(_started_by(family)) - family:
        family |= found
        for pid in found:
            _signal(pid, signal.SIGSTOP)
    for pid in family - {child}:
        _signal(pid, signal.SIGKILL)


def _started_by(family: set[int]) -> Iterator[int]:
    """The processes whose parent or session leader is one of these. None without /proc, as on macOS."""
    names = os.listdir("/proc") if os.path.isdir("/proc") else []
    for pid in filter(str.isdigit, names):
        with suppress(OSError, ValueError), open(f"/proc/{pid}/stat", "rb") as stat:  # it may have ended
            _state, parent, _group, session, *_ = stat.read().rpartition(b")")[2].split()
            if int(parent) in family or int(session) in family:
                yield int(pid)


def _signal(pid: int, number: int) -> None:
    with suppress(ProcessLookupError, PermissionError):
        os.kill(pid, number)


def _orders(worker: int) -> Iterator[bytes]:
    """The lines of the worker, until it has died."""
    with open(0, "rb", buffering=0) as pipe:
        while True:
            if select.select([pipe], [], [], POLL)[0]:
                if not (line := pipe.readline()):
                    return
                yield line
            elif os.getppid() != worker:
                return


def _main(worker: int) -> None:
    # systemd signals all processes of a service.
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, signal.SIG_IGN)
    children: set[int] = set()
    for order, pid in map(bytes.split, _orders(worker)):
        if order == b"watch":
            children.add(int(pid))
        else:
            children.discard(int(pid))
    for child in children:
        kill(child)


if __name__ == "__main__":
    _main(int(sys.argv[1]))
