"""The system calls on Linux and macOS."""

import os
import signal
from asyncio import AbstractEventLoop
from collections.abc import Callable


def after_fork(function: Callable[[], object]) -> None:
    """Calls a function in each forked child."""
    os.register_at_fork(after_in_child=function)


def check_child_processes() -> None:
    """Handlers can run in child processes here."""


def on_readable(loop: AbstractEventLoop, descriptor: int, callback: Callable[[], object]) -> None:
    """Calls back whenever bytes have arrived on a socket."""
    loop.add_reader(descriptor, callback)


def on_stop_signals(loop: AbstractEventLoop, callback: Callable[[int], object]) -> None:
    """Calls back with the number of each SIGTERM or Ctrl-C."""
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, callback, number)
