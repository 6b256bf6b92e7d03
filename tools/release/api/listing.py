"""Listings of an API, and the ways to check one: by a compiler, by enumeration, or by probes."""

from __future__ import annotations

import os
import re
import subprocess
import tomllib
from abc import ABC, abstractmethod
from collections.abc import Iterable
from functools import cached_property
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]

#: A name that no route and no parameter has.
UNKNOWN = "zzz"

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


def version() -> str:
    """The version of this tree."""
    manifest = tomllib.loads((ROOT / "Cargo.toml").read_text())
    return str(manifest["workspace"]["package"]["version"])


def lines_of(listing: str) -> list[str]:
    return [line for line in listing.splitlines() if not line.startswith("//")]


class Surface(ABC):
    """One part of a tree's public API, such as that of a language."""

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


class Enumerated(Surface):
    """A surface whose names the product can list. Its listing has one name a line."""

    @abstractmethod
    def names(self) -> Iterable[str]:
        """All that the product has."""

    @cached_property
    def current(self) -> set[str]:
        return set(self.names())

    def listing(self) -> str:
        return "".join(f"{name}\n" for name in sorted(self.current))

    def broken(self, listing: str) -> Broken:
        return {
            name: "the product does not list it" for name in lines_of(listing) if name not in self.current
        }


class Probed(Surface):
    """A surface for which the product only tells whether it knows a name. The source suggests names; a check does not read it."""

    @abstractmethod
    def candidates(self) -> Iterable[str]:
        """The names to try for a new listing."""

    @abstractmethod
    def offered(self, names: Iterable[str]) -> set[str]:
        """Those that the product knows, and any others that its answers show."""

    def literals(self, pattern: str) -> set[str]:
        """The string literals of these source files that are one word."""
        source = "".join(file.read_text() for file in self.tree.glob(pattern))
        if not source:
            raise ToolError(f"there is no {pattern}: teach tools/release/api where it has moved")
        return set(re.findall(r'"/?([A-Za-z][\w-]*)"', source))

    def listing(self) -> str:
        return "".join(f"{name}\n" for name in sorted(self.offered(self.candidates())))

    def broken(self, listing: str) -> Broken:
        names = lines_of(listing)
        offered = self.offered(names)
        return {name: "the product does not know it" for name in names if name not in offered}


class Compiled(Surface):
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
        lines = [line.partition("| ") for line in lines_of(listing)]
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
