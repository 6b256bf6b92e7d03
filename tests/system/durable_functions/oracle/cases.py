"""Cases: each is one task that runs a program under one kind of disturbance."""

from dataclasses import dataclass, field
from random import Random
from typing import NamedTuple

from .generator import Program
from .prediction import Value


class Setting(NamedTuple):
    """What the cases on one worker have in common."""

    disturbance: str
    is_full: bool

    def __str__(self) -> str:
        return f"{self.disturbance} on {'a full' if self.is_full else 'an empty'} worker"


#: At how many points in turn one task is disturbed. More kills would make it a suspect, of which few run at once.
POINTS_PER_TASK = {"killed": 2, "drained": 3, "suspended": 3, "cancelled": 1, "undisturbed": 0}
SETTINGS = [Setting(disturbance, is_full) for disturbance in POINTS_PER_TASK for is_full in (True, False)]
UNDISTURBED = Setting("undisturbed", is_full=False)


class Event(NamedTuple):
    """A line of a worker's journal. `workers/run.py` writes them."""

    run: str
    what: str
    key: str
    value: Value


@dataclass
class Case:
    program: Program
    setting: Setting
    points: list[str]
    events: list[Event] = field(default_factory=list)
    #: The points at which the disturbance has happened. A run may take a way that avoids others.
    points_hit: set[str] = field(default_factory=set)
    state: str = ""
    result: object = None
    log_lines: list[str] = field(default_factory=list)


def cases_of(program: Program, seed: int, disturbances: int | None) -> list[Case]:
    """The undisturbed case and that many others. With None, each point is disturbed in each setting."""
    random = Random(f"cases {seed} {program.number}")
    points = program.predict(lambda _, possible: random.choice(possible)).points
    settings = [setting for setting in SETTINGS if setting != UNDISTURBED]
    random.shuffle(settings)
    cases = [Case(program, UNDISTURBED, [])]
    for setting in settings[:disturbances]:
        groups = groups_of(random.sample(points, len(points)), setting)
        cases += [Case(program, setting, group) for group in (groups if disturbances is None else groups[:1])]
    return cases


def groups_of(points: list[str], setting: Setting) -> list[list[str]]:
    size = POINTS_PER_TASK[setting.disturbance]
    if setting.disturbance == "suspended":
        # No task is suspended within a step.
        points = [point for point in points if not point.startswith("in ")]
    if setting == Setting("killed", is_full=True):
        # Each kill meets only a part of the tasks.
        size = 1
    if size == 0 or not points:
        return [[]]
    return [points[at : at + size] for at in range(0, len(points), size)]
