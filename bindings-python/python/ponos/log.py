"""What the core logs, given to Python's `logging`: off until it is asked for."""

from __future__ import annotations

import asyncio
import atexit
import logging
from contextlib import suppress
from threading import Thread
from typing import Any

from ._generated.errors import ClosedError
from ._ponos import Handle
from .runtime import do

#: What the core calls `trace` is below `logging.DEBUG`.
logging.addLevelName(5, "TRACE")

_listening: tuple[Handle[Any], Thread] | None = None


def enable_logging(level: str = "info") -> None:
    """Sends what the core logs, up to `level` (`error`, `warn`, `info`, `debug` or `trace`), to loggers named like
    `ponos.map.task`, from a thread of its own.

    Calling it again changes the level. Records that 10,000 others wait before are dropped. A forked child calls it
    again.

    Errors: `InvalidError` for an unknown level.
    """
    global _listening
    logs: Handle[Any] = Handle()._ask("log", level)
    disable_logging()
    _listening = logs, Thread(target=asyncio.run, args=(_follow(logs),), name="ponos-log", daemon=True)
    _listening[1].start()


def disable_logging() -> None:
    """Ends what `enable_logging` began; what was logged before is still written."""
    global _listening
    listening, _listening = _listening, None
    if listening and listening[1].is_alive():
        left = listening[0]._ask("log.close")
        listening[1].join(1.0)
        _write(left)


async def _follow(logs: Handle[Any]) -> None:
    with suppress(ClosedError):
        while True:
            _write(await do(logs._ask, "log.next"))


def _write(records: list[tuple[str, str, str]]) -> None:
    for level, target, message in records:
        logging.getLogger(target.replace("::", ".")).log(logging.getLevelName(level.upper()), "%s", message)


atexit.register(disable_logging)
