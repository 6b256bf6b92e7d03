"""The table of stages in `stages.toml`, and the selection of a run's stages."""

import re
import subprocess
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
    #: A skipped test fails a strict run, unless its reason contains one of these.
    expected_skips: list[str] = field(default_factory=list)
    #: Into how many parts its stages are divided, so that a run can play only one.
    part_count: int = 0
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
    #: Skips that only this stage may have, besides those of the tier.
    expected_skips: list[str] = field(default_factory=list)
    #: From 1 on, in a tier that has parts.
    part: int = 0


@dataclass(frozen=True)
class Table:
    """All stages, each after those that it needs."""

    stages: list[Stage]
    lanes: dict[str, Lane]
    tiers: dict[str, Tier]

    def select(
        self, tier: str, pattern: str = "", is_built: bool = False, after: str = "", part: int = 0
    ) -> list[Stage]:
        """The stages of a tier whose names match, with all that they need unless that is built.

        `after` names tiers that have just passed, with commas between them. What they have built is not built again.
        """
        own = self.matching(tier, pattern, part)
        needed: set[str] = set()
        for stage in reversed(self.stages):
            if stage.name in own | needed and not is_built:
                needed.update(stage.needs)
        for earlier in filter(None, after.split(",")):
            needed -= {stage.name for stage in self.select(earlier)}
        wanted = own | needed
        return [
            replace(stage, needs=[name for name in stage.needs if name in wanted])
            for stage in self.stages
            if stage.name in wanted
        ]

    def tier(self, name: str) -> Tier:
        """The settings of a tier."""
        if name not in self.tiers:
            raise TableError(f"there is no tier {name!r}; choose one of {', '.join(self.tiers)}")
        return self.tiers[name]

    def matching(self, tier: str, pattern: str, part: int) -> set[str]:
        """The names of the stages that match a regular expression, in one part of a tier, or with 0 in all."""
        self.tier(tier)
        names = [stage.name for stage in self.stages if tier in stage.tiers and part in (0, stage.part)]
        try:
            found = {name for name in names if re.search(pattern, name)}
        except re.error as error:
            raise TableError(f"ONLY={pattern} is not a regular expression: {error}") from error
        if not found:
            raise TableError("\n  ".join([f"ONLY={pattern} matches none of these stages:", *names]))
        return found


def chosen_part(text: str, tier: Tier) -> int:
    """The part that PART names: a number, or `commit` for the one that the hash of HEAD picks. 0 is the whole tier."""
    if not text or not tier.part_count:
        return 0
    if text == "commit":
        commit = subprocess.check_output(["git", "rev-parse", "HEAD"], text=True)
        return int(commit, 16) % tier.part_count + 1
    if not text.isdecimal() or not 1 <= int(text) <= tier.part_count:
        raise TableError(f"PART is a number from 1 to {tier.part_count}, or `commit`, not {text!r}")
    return int(text)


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
        for tier in stage.tiers:
            count = table.tiers[tier].part_count
            if count and not 1 <= stage.part <= count:
                raise TableError(
                    f"the stage {stage.name!r} needs a `part` from 1 to {count}, for the tier {tier}"
                )
        earlier.add(stage.name)
    return table
