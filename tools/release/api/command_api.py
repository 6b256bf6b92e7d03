"""The command: subcommands, arguments, flags, their values and their variables, as `--help` of the installed wheel shows them.

So an old name has to stay as a visible alias.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from tempfile import TemporaryFile
from unittest.mock import patch

import installed
from listing import Enumerated


class Command(Enumerated):
    def names(self) -> Iterator[str]:
        return command_names("ponos")


def help_of(command: str) -> str:
    """Native code writes it, so the file descriptor is redirected and not `sys.stdout`."""
    sys.stdout.flush()
    saved = os.dup(1)
    with TemporaryFile("w+") as printed:
        os.dup2(printed.fileno(), 1)
        try:
            with patch("sys.argv", [*command.split(), "--help"]), suppress(SystemExit):
                installed.module("ponos.cli").main()
        finally:
            sys.stdout.flush()
            os.dup2(saved, 1)
            os.close(saved)
        printed.seek(0)
        return re.sub(r"\x1b\[[\d;]*m", "", printed.read())


def entries(text: str) -> Iterator[tuple[str, str, str]]:
    """The heading, the term and the description of each entry of a help text."""
    for heading, body in re.findall(r"(?m)^(\w.*):\n((?: .*\n|\n)+)", text):
        for entry in re.split(r"(?m)^(?= {2}\S| {6}--)", body)[1:]:
            term, *description = re.split(r"\s{2,}", entry.strip())
            yield heading.lower(), term, " ".join(description)


def noted(label: str, description: str) -> list[str]:
    """The words of a note such as `[aliases: a, b]`."""
    note = re.search(rf"\[{label}: ([^]=]*)", description)
    return note[1].split(", ") if note else []


def command_names(command: str) -> Iterator[str]:
    yield command
    position = 0
    for heading, term, description in entries(help_of(command)):
        aliases = noted("alias(?:es)?", description)
        if term.startswith("-"):
            words = term.replace(",", "").split()
            flags = [word for word in words if word.startswith("-")]
            value = "" if flags == words else " VALUE"
            for flag in flags + aliases:
                yield from argument_names(f"{command} {flag}{value}", description)
        elif heading.endswith("arguments"):
            position += 1
            yield from argument_names(f"{command} ARGUMENT{position}", description)
            if term.startswith("["):
                yield f"{command} ARGUMENT{position} is optional"
        elif heading == "commands" and term != "help":
            for name in [term, *aliases]:
                yield from command_names(f"{command} {name}")


def argument_names(argument: str, description: str) -> Iterator[str]:
    yield argument
    for value in noted("possible values", description):
        yield f"{argument} may be {value}"
    for variable in noted("env", description):
        yield f"{argument} from ${variable}"
