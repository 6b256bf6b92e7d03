"""What a program sees and does in a process that never stops."""

from collections.abc import Callable

Value = str | list[str]
#: Picks the value of a key from those that are possible, such as the winner of a race.
Chooser = Callable[[str, list[Value]], Value]


class Prediction:
    """A key is a name with its round, such as "0/step3": `job.again` begins a new round."""

    def __init__(self, choose: Chooser) -> None:
        self._choose = choose
        self.round = 0
        self.seen: dict[str, Value] = {}
        self.effects: set[str] = set()
        #: The effects of calls that the handler has left behind, which need not have begun.
        self.optional_effects: set[str] = set()
        self.log_lines: set[str] = set()
        #: The places at which the program can be disturbed.
        self.points: list[str] = []

    def begin_round(self, number: int) -> None:
        """A task that begins again has an empty log."""
        self.round = number
        self.log_lines.clear()

    def key(self, name: str) -> str:
        return f"{self.round}/{name}"

    def see(self, name: str, *possible: Value) -> Value:
        key = self.key(name)
        self.seen[key] = self._choose(key, list(possible))
        self.points.append(f"after {key}")
        return self.seen[key]

    def step(self, name: str, is_awaited: bool = True) -> None:
        effects = self.effects if is_awaited else self.optional_effects
        effects.add(self.key(name))
        self.points.append(f"in {self.key(name)}")

    def signal(self, name: str) -> None:
        self.points.append(f"before {self.key(name)}")

    def result(self) -> dict[str, Value]:
        """A task returns all that it has seen in its last round."""
        prefix = self.key("")
        return {key.removeprefix(prefix): value for key, value in self.seen.items() if key.startswith(prefix)}
