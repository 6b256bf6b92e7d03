"""What a program sees and does in a process that never stops."""

from collections.abc import Callable
from dataclasses import dataclass

from ..generator import MAILBOX
from .code import DEPLOY, TASK_RETRIES, Block, Node
from .generator import ERROR_FAMILIES

#: Picks the value of a key from those that are possible, such as the winner of a race.
Chooser = Callable[[str, list[str]], str]


@dataclass
class Effect:
    #: How often its function runs.
    tries: int
    #: The effects that have to begin before it.
    after: frozenset[str]
    #: That of a call which the handler has left behind need not begin.
    is_required: bool


def tries_of(call: Node) -> int:
    if call.variant not in ERROR_FAMILIES:
        return 1
    if call.retries is None:
        return 1 + TASK_RETRIES
    return 1 if call.retries == 9 else 1 + call.retries


class Prediction:
    """A key is a name with its round, such as "0/step3": `job.again` begins a new round."""

    def __init__(self, code: Block, choose: Chooser) -> None:
        self._choose = choose
        self._round = 0
        #: The keys of all that the current branch has waited for.
        self._past: frozenset[str] = frozenset()
        self._may_pause = True
        self.state = "done"
        self.seen: dict[str, str] = {}
        self.possible: dict[str, list[str]] = {}
        self.effects: dict[str, Effect] = {}
        #: The names of the calls that a task can have made before its wait for the deploy is over.
        self.early: set[str] = set()
        #: The places at which the program can be disturbed.
        self.points: list[str] = []
        self._begins_again = False
        self.block(code)
        if self._begins_again:
            self._round, self._begins_again = 1, False
            self.block(code)

    def result(self) -> dict[str, str]:
        """A task returns all that it has seen in its last round."""
        prefix = self.key("")
        return {key.removeprefix(prefix): value for key, value in self.seen.items() if key.startswith(prefix)}

    def key(self, name: str) -> str:
        return f"{self._round}/{name}"

    def is_deployed(self) -> bool:
        return f"0/{DEPLOY}" in self._past

    def see(self, name: str, possible: list[str]) -> str:
        key = self.key(name)
        if key not in self.seen:
            self.seen[key], self.possible[key] = self._choose(key, possible), possible
        if self._may_pause:
            self.points.append(f"after {key}")
        return self.seen[key]

    def block(self, block: Block) -> None:
        for node in block:
            if not self._begins_again:
                self.statement(node)

    def statement(self, node: Node) -> None:
        match node.shape:
            case "pause" | "compute" | "ask":
                pass
            case "again":
                self._begins_again = self._round == 0
            case "if":
                is_taken = self.seen[self.key(node.name)].split(",")[0] == node.value
                self.block(node.blocks[0 if is_taken else 1])
            case "is new":
                answer = self.see(node.name, ["new"] if self.is_deployed() else ["new", "old"])
                self.block(node.blocks[0 if answer == "new" else 1])
            case "parallel":
                self.parallel(node.blocks)
            case "offer":
                self.calls(node.calls, node.calls[0].possible)
                if self.see(node.name, node.possible) == node.calls[0].name:
                    self.block(node.blocks[0])
            case "race" | "collect":
                self.calls(node.calls, self.see(node.name, node.possible).split(","))
            case "saga" | "compensate":
                self.failure(node)
            case _:
                self.calls([node], [self.see(node.name, node.possible)])

    def parallel(self, blocks: list[Block]) -> None:
        start = end = self._past
        for block in blocks:
            self._past = start
            self.block(block)
            end |= self._past
        self._past = end

    def failure(self, node: Node) -> None:
        self.calls(node.calls, node.possible)
        # A pause at a point is a wait for a signal.
        self._may_pause = node.variant != "without signals"
        self.see(node.name, node.possible)
        self.block(node.blocks[0])
        self.state = "dead" if node.shape == "saga" else "cancelled"

    def calls(self, calls: list[Node], values: list[str]) -> None:
        """They begin together, and the handler gets these values."""
        awaited = [key for call in calls for key in self.call(call, values)]
        self._past |= frozenset(awaited)

    def call(self, call: Node, values: list[str]) -> list[str]:
        """Returns the keys of what is over when the handler goes on."""
        key = self.key(call.effect)
        if not self.is_deployed():
            self.early.add(call.name)
        match call.shape:
            case "signal" | "message" if not call.timeout_ms or call.label.startswith(MAILBOX):
                self.points.append(f"before {self.key(call.label)}")
                return [self.key(DEPLOY)] if call.name == DEPLOY else []
            case "step" | "call" if call.effect:
                is_awaited = call.possible[0] in values
                self.add_effect(key, tries_of(call), is_awaited)
                return [key] if is_awaited else []
            case "start" | "enqueue" if "added" in values:
                # Any other child is cancelled when its parent ends.
                self.add_effect(key, 1, is_required=call.shape == "enqueue" or call.variant == "detached")
            case "join" | "first" if call.effect in values:
                self.effects[key].is_required = True
                return [key]
        return []

    def add_effect(self, key: str, tries: int, is_required: bool) -> None:
        self.effects[key] = Effect(tries, self._past, is_required)
        self.points.append(f"in {key}")
