"""Passes what the core logs to Python's `logging`. Warnings and errors are on from the start."""

from __future__ import annotations

import atexit
import logging

from . import system
from ._ponos import Logger

#: What the core calls `trace` is below `logging.DEBUG`.
logging.addLevelName(5, "TRACE")

_listening: tuple[Logger, str] | None = None


def enable_logging(level: str = "info") -> None:
    """Sends what the core logs, up to `level` (`error`, `warn`, `info`, `debug` or `trace`), to loggers named like
    `ponos.map.task`, from a thread of its own. Without this call the level is `warn`.

    Calling it again changes the level. Records that 10,000 others wait before are dropped.

    Errors: `InvalidError` for an unknown level.
    """
    global _listening
    logger = Logger(level, _write)
    disable_logging()
    _listening = logger, level


def disable_logging() -> None:
    """Turns the core's log off, warnings too; what was logged before is still written."""
    global _listening
    listening, _listening = _listening, None
    if listening:
        _write(listening[0].close())


def _write(records: list[tuple[str, str, str]]) -> None:
    for level, target, message in records:
        logging.getLogger(target.replace("::", ".")).log(logging.getLevelName(level.upper()), "%s", message)


def _after_fork() -> None:
    if _listening:
        enable_logging(_listening[1])


enable_logging("warn")
system.after_fork(_after_fork)
atexit.register(disable_logging)
