"""The table of stages in `stages.toml`, and the selection of a run's stages."""

import re
import tomllib
from dataclasses import dataclass, field, replace
from pathlib import Path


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


@dataclass(frozen=True)
class Stage:
    """One row of the table."""

    name: str
    run: str
    tiers: list[str]
    budget: float
    full_budget: float | None = None
    is_enforced: bool = True
    lane: str = "tests"
    needs: list[str] = field(default_factory=list)

    def in_run(self, tier: str, selected: set[str]) -> "Stage":
        """This stage with the budget and the needs that it has in one run."""
        budget = self.full_budget if tier == "full" and self.full_budget else self.budget
        return replace(self, budget=budget, needs=[name for name in self.needs if name in selected])


@dataclass(frozen=True)
class Table:
    """All stages, each after those that it needs."""

    stages: list[Stage]
    lanes: dict[str, Lane]
    tiers: dict[str, Tier]
    limit: float

    def budget(self, tier: str) -> float:
        """The sum of the budgets of a tier."""
        return sum(stage.budget for stage in self.select(tier, ""))

    def select(self, tier: str, pattern: str, is_built: bool = False) -> list[Stage]:
        """The stages of a tier whose names match, with all that they need unless that is built."""
        if tier not in self.tiers:
            raise TableError(f"there is no tier {tier!r}; choose one of {', '.join(self.tiers)}")
        names = [stage.name for stage in self.stages if tier in stage.tiers]
        try:
            wanted = {name for name in names if re.search(pattern, name)}
        except re.error as error:
            raise TableError(f"ONLY={pattern} is not a regular expression: {error}") from error
        if not wanted:
            raise TableError("\n  ".join([f"ONLY={pattern} matches none of these stages:", *names]))
        for stage in reversed(self.stages):
            if stage.name in wanted and not is_built:
                wanted.update(stage.needs)
        return [stage.in_run(tier, wanted) for stage in self.stages if stage.name in wanted]


def read(path: Path) -> Table:
    """Reads and checks a table."""
    data = tomllib.loads(path.read_text())
    table = Table(
        stages=[Stage(name, **row) for name, row in data["stages"].items()],
        lanes={name: Lane(**row) for name, row in data["lanes"].items()},
        tiers={name: Tier(**row) for name, row in data["tiers"].items()},
        limit=data["limit"],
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
    planned = table.budget("test")
    if planned > table.limit:
        raise TableError(
            f"the budgets of `make test` are {planned:.0f} s, and the limit is {table.limit:.0f} s"
        )
    return table
