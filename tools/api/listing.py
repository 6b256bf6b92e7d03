"""What the languages have in common: a listing, and how one that is a program is checked."""

from __future__ import annotations

import os
import re
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

#: The names that are gone or narrower, each with what the checker says.
Broken = dict[str, str]

#: A name, and one line of code that uses it. Code without a name declares what other lines need.
Use = tuple[str, str]


class ToolError(Exception):
    """A tool is missing, or has failed for another reason than a broken name."""


def run(*command: str | Path, cwd: Path = ROOT, **env: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=cwd, env=os.environ | env, capture_output=True, text=True, check=False)


def output(*command: str | Path, cwd: Path = ROOT, **env: str) -> str:
    """What a command prints that has to succeed."""
    done = run(*command, cwd=cwd, **env)
    if done.returncode:
        raise ToolError(f"{' '.join(map(str, command))} failed:\n{done.stderr or done.stdout}")
    return done.stdout


class Language(ABC):
    """The public API that one language has in a tree."""

    def __init__(self, tree: Path) -> None:
        self.tree = tree
        self.scratch = ROOT / "target/api" / type(self).__name__.lower()
        self.scratch.mkdir(parents=True, exist_ok=True)

    @abstractmethod
    def listing(self) -> str:
        """The API of the tree."""

    @abstractmethod
    def broken(self, listing: str) -> Broken:
        """What a listing has and the tree does not offer."""


class Compiled(Language):
    """A language whose listing is a program, with lines of the form `name | code`."""

    #: The name of the program's file.
    file: str
    #: Finds the line and the text of each error in what the compiler prints.
    error: str

    @abstractmethod
    def uses(self) -> Iterable[Use]:
        """A use of each public name of the tree."""

    @abstractmethod
    def compile(self, program: Path) -> subprocess.CompletedProcess[str]:
        """Checks the types of a program against the tree."""

    def listing(self) -> str:
        uses = sorted(dict.fromkeys(self.uses()), key=lambda use: use[0])
        return "".join(f"{name} | {code}".lstrip() + "\n" for name, code in uses)

    def broken(self, listing: str) -> Broken:
        lines = [line.partition("| ") for line in listing.splitlines() if not line.startswith("//")]
        uses = [(name.strip(), code) for name, _, code in lines]
        program, broken = self.scratch / self.file, Broken()
        # One error can hide others, so what fails is left out until the rest compiles.
        while True:
            program.write_text("".join(f"{code}\n" for _, code in uses))
            done = self.compile(program)
            if done.returncode == 0:
                return broken
            said = done.stdout + done.stderr
            errors = {int(line) - 1: text for line, text in reversed(re.findall(self.error, said))}
            if not errors or not all(uses[at][0] for at in errors):
                raise ToolError(f"the listing cannot be checked:\n{said}")
            for at in sorted(errors):
                broken.setdefault(uses[at][0], errors[at])
            uses = [use for at, use in enumerate(uses) if at not in errors]
