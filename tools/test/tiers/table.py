"""The table of stages in `stages.toml`, and the selection of a run's stages."""

import re
import subprocess
import tomllib
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

SETUP_STAGE = "setup"
MAKE_LANE = "make"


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
    #: The tier that a whole run begins with, by its target of make.
    begins_with: str = ""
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
    #: In a run, the tier whose settings it has.
    tier: str = ""


@dataclass(frozen=True)
class Table:
    """All stages, each after those that it needs."""

    stages: list[Stage]
    lanes: dict[str, Lane]
    tiers: dict[str, Tier]

    def select(
        self,
        tiers: list[str],
        pattern: str = "",
        is_built: bool = False,
        part: int = 0,
        has_passed: Callable[[str, Stage], bool] = lambda _tier, _stage: False,
    ) -> list[Stage]:
        """The stages of some tiers whose names match, with all that they need unless that is built.

        A suite runs once for each of its tiers, because it has other tests in each. A build runs once.
        A stage that has passed runs only if another one needs it.
        """
        own = {tier: self.matching(tier, pattern, part) for tier in tiers}
        for tier, names in own.items():
            passed = {stage.name for stage in self.stages if stage.name in names and has_passed(tier, stage)}
            names.difference_update(passed)
        needed: set[str] = set()
        for stage in reversed(self.stages):
            is_wanted = stage.name in needed or any(stage.name in names for names in own.values())
            if is_wanted and not is_built:
                needed.update(stage.needs)
        first, *others = tiers
        once = own[first] | needed
        selected = []
        for stage in self.stages:
            needs = [name for name in stage.needs if name in once]
            if stage.name in once:
                selected.append(replace(stage, needs=needs, tier=first))
            for tier in others:
                if stage.name in own[tier] and stage.name not in needed:
                    selected.append(replace(stage, name=f"{stage.name} ({tier})", needs=needs, tier=tier))
        return selected

    def after_make(self, earlier: str, stages: list[Stage]) -> list[Stage]:
        """Adds a stage that runs `make EARLIER`, in place of the builds that this has.

        Stages that need none of these builds do not wait for it, and use the processor time that it leaves.
        """
        make = Stage(f"make {earlier}", f"make --no-print-directory {earlier}", lane=MAKE_LANE, tier=earlier)
        built = {stage.name for stage in self.select([earlier])}
        others = [
            replace(stage, needs=[make.name if name in built else name for name in stage.needs])
            for stage in stages
            if stage.name not in built
        ]
        return [make, *others]

    def tier(self, name: str) -> Tier:
        """The settings of a tier."""
        if name not in self.tiers:
            raise TableError(f"there is no tier {name!r}; choose one of {', '.join(self.tiers)}")
        return self.tiers[name]

    def matching(self, tier: str, pattern: str, part: int) -> set[str]:
        """The names of the stages that match a regular expression, in one part of a tier, or with 0 in all."""
        stages = [stage for stage in self.stages if tier in stage.tiers]
        if self.tier(tier).part_count and part:
            stages = [stage for stage in stages if stage.part == part]
        names = [stage.name for stage in stages]
        try:
            found = {name for name in names if re.search(pattern, name)}
        except re.error as error:
            raise TableError(f"ONLY={pattern} is not a regular expression: {error}") from error
        if not found:
            raise TableError("\n  ".join([f"ONLY={pattern} matches none of these stages:", *names]))
        return found


def chosen_part(text: str, tier: Tier) -> int:
    """The part that PART names: a number, or `commit` for the one that the hash of HEAD picks. 0 is the whole tier."""
    if text in ("", "all") or not tier.part_count:
        return 0
    if text == "commit":
        commit = subprocess.check_output(["git", "rev-parse", "HEAD"], text=True)
        return int(commit, 16) % tier.part_count + 1
    if not text.isdecimal() or not 1 <= int(text) <= tier.part_count:
        raise TableError(f"PART is a number from 1 to {tier.part_count}, `commit` or `all`, not {text!r}")
    return int(text)


def programs_of(stages: list[Stage]) -> list[str]:
    """The programs that some stages need, each once."""
    return list(dict.fromkeys(program for stage in stages for program in stage.programs))


def with_setup(stages: list[Stage]) -> list[Stage]:
    """Adds a first stage, which installs the programs of the others. Stages without programs do not wait for it."""
    programs = programs_of(stages)
    if not programs:
        return stages
    setup = Stage(SETUP_STAGE, " ".join(["tools/setup/programs.sh", *programs]), tier=stages[-1].tier)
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
