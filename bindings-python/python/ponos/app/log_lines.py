"""The log of `ponos worker`: whatever text a task brings, it cannot pose as another line or drive a terminal."""

from __future__ import annotations

import copy
import logging
import re

#: How many characters of a message, or of a line of a traceback, are written; and how many lines of a traceback.
WIDTH, LINES = 4_000, 200

#: Control characters, separators of lines, changes of the direction of writing, and halves of surrogate pairs.
UNSAFE = re.compile("[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")


class Formatter(logging.Formatter):
    """Writes each message in one line, and its traceback indented below it."""

    def format(self, record: logging.LogRecord) -> str:
        alone = copy.copy(record)
        alone.msg, alone.args = _escaped(record.getMessage()), None
        alone.exc_info = alone.exc_text = alone.stack_info = None
        below = [self.formatException(record.exc_info)] if record.exc_info else []
        lines = [line for text in (*below, record.stack_info) if text for line in text.split("\n", LINES)]
        return "\n    ".join([super().format(alone), *map(_escaped, lines)])


def _escaped(text: str) -> str:
    return UNSAFE.sub(lambda found: ascii(found[0])[1:-1], text[:WIDTH]) + "…" * (len(text) > WIDTH)


def install() -> None:
    """Logs to the standard error. A program can change that when it is imported."""
    handler = logging.StreamHandler()
    handler.setFormatter(Formatter("%(asctime)s %(levelname)s %(message)s"))
    logging.basicConfig(level=logging.INFO, handlers=[handler])


def is_installed() -> bool:
    """Whether this process logs so."""
    return any(isinstance(handler.formatter, Formatter) for handler in logging.root.handlers)
