"""The table of stages in `stages.toml`, and the selection of a run's stages."""

import re
import tomllib
from dataclasses import dataclass, field, replace
from pathlib import Path

SETUP_STAGE = "setup"


class TableError(Exception):
    """The table is wrong, or has nothing for the request."""


@dataclass(frozen=True)
class Lane:
    """A queue of stages that share a resource."""

    width: int
    nice: int = 0


@dataclass(frozen=True)
class Tier:
    """The settings of a run."""

    environment: dict[str, str]
    serial: bool = False
    hang_minutes: float = 30


@dataclass(frozen=True)
class Stage:
    """One row of the table."""

    name: str
    run: str
    tiers: list[str] = field(default_factory=list)
    lane: str = "tests"
    needs: list[str] = field(default_factory=list)
    programs: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Table:
    """All stages, each after those that it needs."""

    stages: list[Stage]
    lanes: dict[str, Lane]
    tiers: dict[str, Tier]
    expected_skips: list[str]

    def select(self, tier: str, pattern: str = "", is_built: bool = False, after: str = "") -> list[Stage]:
        """The stages of a tier whose names match, with all that they need unless that is built.

        `after` names a tier that has just passed. Its stages are left out.
        """
        wanted = self.matching(tier, pattern)
        for stage in reversed(self.stages):
            if stage.name in wanted and not is_built:
                wanted.update(stage.needs)
        if after:
            wanted -= {stage.name for stage in self.select(after)}
        return [
            replace(stage, needs=[name for name in stage.needs if name in wanted])
            for stage in self.stages
            if stage.name in wanted
        ]

    def matching(self, tier: str, pattern: str) -> set[str]:
        """The names of a tier's stages that match a regular expression."""
        if tier not in self.tiers:
            raise TableError(f"there is no tier {tier!r}; choose one of {', '.join(self.tiers)}")
        names = [stage.name for stage in self.stages if tier in stage.tiers]
        try:
            found = {name for name in names if re.search(pattern, name)}
        except re.error as error:
            raise TableError(f"ONLY={pattern} is not a regular expression: {error}") from error
        if not found:
            raise TableError("\n  ".join([f"ONLY={pattern} matches none of these stages:", *names]))
        return found


def programs_of(stages: list[Stage]) -> list[str]:
    """The programs that some stages need, each once."""
    return list(dict.fromkeys(program for stage in stages for program in stage.programs))


def with_setup(stages: list[Stage]) -> list[Stage]:
    """Adds a first stage, which installs the programs of the others. Stages without programs do not wait for it."""
    programs = programs_of(stages)
    if not programs:
        return stages
    setup = Stage(SETUP_STAGE, " ".join(["tools/setup/programs.sh", *programs]))
    others = [replace(each, needs=[SETUP_STAGE, *each.needs]) if each.programs else each for each in stages]
    return [setup, *others]


def expand(stage: Stage, values: list[str] | None) -> list[Stage]:
    """The stages of a row: one for each of its values, which replaces `{}` in the name and the command."""
    if values is None:
        return [stage]
    return [
        replace(stage, name=stage.name.replace("{}", value), run=stage.run.replace("{}", value))
        for value in values
    ]


def read(path: Path) -> Table:
    """Reads and checks a table."""
    data = tomllib.loads(path.read_text())
    stages: list[Stage] = []
    for name, row in data["stages"].items():
        values = row.pop("each", None)
        stages += expand(Stage(name, **row), values)
    table = Table(
        stages=stages,
        lanes={name: Lane(**row) for name, row in data["lanes"].items()},
        tiers={name: Tier(**row) for name, row in data["tiers"].items()},
        expected_skips=data["expected_skips"],
    )
    earlier: set[str] = set()
    for stage in table.stages:
        unknown = set(stage.needs) - earlier
        unknown |= set(stage.tiers) - set(table.tiers)
        unknown |= {stage.lane} - set(table.lanes)
        if unknown:
            raise TableError(
                f"the stage {stage.name!r} names {sorted(unknown)}, which no line above it defines"
            )
        earlier.add(stage.name)
    return table
