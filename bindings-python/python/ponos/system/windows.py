"""The system calls on Windows, whose default event loop has neither `add_reader` nor `add_signal_handler`."""

import ctypes
import signal
import socket
import sys
import threading
from asyncio import AbstractEventLoop, CancelledError
from collections.abc import Callable
from contextlib import suppress

from ..errors import InvalidError

READ_BYTES = 64
SIGNAL_POLL_SECONDS = 0.25

#: The console is closed, or the system or container shuts down. Python has no signal for these events.
CTRL_CLOSE_EVENT = 2
CTRL_SHUTDOWN_EVENT = 6

#: Windows calls these until the process ends, so they must not be freed.
_console_handlers: list[object] = []


def after_fork(function: Callable[[], object]) -> None:
    """Windows has no fork."""


def check_child_processes() -> None:
    """Refuses handlers in child processes."""
    raise InvalidError(
        "processes needs the process groups and signals of Unix: on Windows, leave it out and start several workers"
    )


def on_readable(loop: AbstractEventLoop, descriptor: int, callback: Callable[[], object]) -> None:
    """Calls back whenever bytes have arrived on a socket. It discards them."""

    async def read() -> None:
        with socket.fromfd(descriptor, socket.AF_INET, socket.SOCK_STREAM) as bell:
            bell.setblocking(False)
            while await loop.sock_recv(bell, READ_BYTES):
                callback()

    # The reader is no task, because a program that cancels all tasks still needs the answers to its last calls.
    def resume(_: object = None) -> None:
        with suppress(StopIteration, CancelledError, ConnectionError):
            reader.send(None).add_done_callback(resume)

    reader = read()
    resume()


def on_stop_signals(loop: AbstractEventLoop, callback: Callable[[int], object]) -> None:
    """Calls back with the number of each Ctrl-C or Ctrl-Break, and with SIGTERM for a closed console or a shutdown."""

    def handle(number: int, _frame: object) -> None:
        if not loop.is_closed():
            loop.call_soon_threadsafe(callback, number)

    # A signal does not wake a selector event loop.
    def keep_waking() -> None:
        loop.call_later(SIGNAL_POLL_SECONDS, keep_waking)

    for name in ("SIGTERM", "SIGINT", "SIGBREAK"):
        signal.signal(signal.Signals[name], handle)
    _on_last_event(lambda: handle(signal.SIGTERM, None))
    keep_waking()


def _on_last_event(callback: Callable[[], object]) -> None:
    """Calls back, on a thread of its own, for the events after which Windows ends the process."""

    def handle(event: int) -> bool:
        if event not in (CTRL_CLOSE_EVENT, CTRL_SHUTDOWN_EVENT):
            return False
        callback()
        # Windows ends the process as soon as this returns, or else after its own time limit.
        return threading.Event().wait()

    if sys.platform == "win32":
        handler = ctypes.WINFUNCTYPE(ctypes.c_int, ctypes.c_ulong)(handle)
        _console_handlers.append(handler)
        ctypes.windll.kernel32.SetConsoleCtrlHandler(handler, True)
