"""The log of `ponos worker`: whatever text a task brings, it cannot pose as another line or drive a terminal."""

from __future__ import annotations

import copy
import logging

from .. import log_text


class Formatter(logging.Formatter):
    """Writes each message in one line, and its traceback indented below it."""

    def format(self, record: logging.LogRecord) -> str:
        alone = copy.copy(record)
        alone.msg = log_text.escaped(record.getMessage())
        alone.args = alone.exc_info = alone.exc_text = alone.stack_info = None
        lines = [super().format(alone)]
        if record.exc_info and record.exc_info[1] is not None:
            lines.append(log_text.indented_traceback(record.exc_info[1]))
        if record.stack_info:
            lines += [
                f"    {log_text.escaped(line)}" for line in record.stack_info.split("\n", log_text.LINES)
            ]
        return "\n".join(lines)


def install() -> None:
    """Logs to the standard error. A program can change that when it is imported."""
    handler = logging.StreamHandler()
    handler.setFormatter(Formatter("%(asctime)s %(levelname)s %(message)s"))
    logging.basicConfig(level=logging.INFO, handlers=[handler])


def is_installed() -> bool:
    """Whether this process logs so."""
    return any(isinstance(handler.formatter, Formatter) for handler in logging.root.handlers)
