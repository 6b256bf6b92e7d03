"""Cases: each is one task that runs a declared program under one kind of disturbance."""

from dataclasses import dataclass
from random import Random

from .. import cases
from ..cases import Setting
from .code import Block, Program
from .prediction import Prediction

EDITED = Setting("edited", is_full=False)
#: The other settings, each with the number of points in turn at which a task is disturbed.
POINTS_PER_TASK = {
    Setting("undisturbed", is_full=True): 0,
    Setting("suspended", is_full=True): 3,
    Setting("drained", is_full=False): 3,
    Setting("killed", is_full=False): 2,
    Setting("cancelled", is_full=False): 1,
    Setting("outage", is_full=False): 2,
    Setting("lost writes", is_full=False): 2,
}
SETTINGS = [EDITED, *POINTS_PER_TASK]


@dataclass
class Case(cases.Case):
    """Between the events of its runs are the marks of the test, such as "deploy"."""

    program: Program
    #: Why the task has diverged, if it ever has.
    stop: str = ""

    def code(self, is_deployed: bool = False) -> Block:
        if self.setting != EDITED:
            return self.program.code
        return self.program.after_deploy if is_deployed else self.program.before_deploy

    def index_of(self, mark: str) -> int:
        """The end, if it lacks that mark."""
        places = (at for at, event in enumerate(self.events) if (event.what, event.key) == ("mark", mark))
        return next(places, len(self.events))


def cases_of(program: Program, seed: int, disturbances: int) -> list[Case]:
    """The edited case and that many others. Programs take the settings in turn."""
    random = Random(f"declared cases {seed} {program.number}")
    points = list(dict.fromkeys(Prediction(program.code, lambda _, values: random.choice(values)).points))
    settings = list(POINTS_PER_TASK)
    found = [Case(program, EDITED, [])]
    for turn in range(min(disturbances, len(settings))):
        setting = settings[(program.number * disturbances + turn) % len(settings)]
        # No task is suspended within a step.
        own = [it for it in points if setting.disturbance != "suspended" or not it.startswith("in ")]
        found.append(Case(program, setting, random.sample(own, min(len(own), POINTS_PER_TASK[setting]))))
    return found
