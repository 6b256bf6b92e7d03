"""The mutants of mutants.toml, which describes their fields."""

import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from commands import NoAnswer


class Test(NamedTuple):
    """What has to notice a mutant."""

    program: str
    name: str

    def __str__(self) -> str:
        return f"the test {self.name!r} of {self.program}"


@dataclass(frozen=True)
class Mutant:
    """A small wrong change of one file."""

    name: str
    file: str
    find: str
    put: str
    test: Test

    def changed_text(self, tree: Path) -> str:
        """Its file in this tree, with the change."""
        path = tree / self.file
        if not path.is_file():
            raise NoAnswer(f"there is no {self.file}")
        text = path.read_text()
        if (count := text.count(self.find)) != 1:
            raise NoAnswer(f"{self.file} has {self.find!r} {count} times, not once")
        return text.replace(self.find, self.put)


def read_mutants() -> list[Mutant]:
    entries = tomllib.loads(Path(__file__).with_name("mutants.toml").read_text())["mutant"]
    return [
        Mutant(each["name"], each["file"], each["find"], each["put"], Test(each["program"], each["test"]))
        for each in entries
    ]
