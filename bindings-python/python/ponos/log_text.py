"""Users' text in the log: it cannot pose as another line or drive a terminal."""

from __future__ import annotations

import logging
import re
import traceback

#: How many characters of a line are written, and how many lines of a traceback.
WIDTH = 4_000
LINES = 200

#: Control characters, separators of lines, changes of the direction of writing, and halves of surrogate pairs.
UNSAFE = re.compile("[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")

#: Where frames begin. The error of a child process has its frames and its cause behind its message.
FRAMES = re.compile(r'(?:^|\n)(?=[ |]+File ".*", line \d)')
CAUSE = re.compile(r"\n(?=caused by )")


def escaped(text: str) -> str:
    """The text in one line."""
    return UNSAFE.sub(lambda found: ascii(found[0])[1:-1], text[:WIDTH]) + "…" * (len(text) > WIDTH)


def indented_traceback(error: BaseException) -> str:
    """Its traceback, with each message in one line."""
    lines: list[str] = []
    for part in traceback.format_exception(error):
        message, *rest = FRAMES.split(part.strip("\n"), 1)
        frames, *cause = CAUSE.split("".join(rest), 1)
        lines += [message, *frames.split("\n"), *cause]
    return "\n".join([f"    {escaped(line)}" for line in lines if line][-LINES:])


def logger(name: str) -> logging.Logger:
    """A logger whose records are escaped before any formatter gets them."""
    found = logging.getLogger(name)
    found.addFilter(_escape)
    return found


def _escape(record: logging.LogRecord) -> bool:
    if isinstance(record.args, tuple):
        record.args = tuple(escaped(each) if isinstance(each, str) else each for each in record.args)
    if record.exc_info and record.exc_info[1] is not None:
        # Formatters print this text if it is there. Error trackers still get the exception.
        record.exc_text = indented_traceback(record.exc_info[1])
    return True
