"""Random declared programs. Durations only make the orders of parallel outcomes vary."""

import itertools
from random import Random

from ..generator import CANCEL, HOUR_MS, MAILBOX, MAX_DEPTH, NOTHING, messages_of
from .code import Block, Node

#: The methods of `Generator` that make statements, with their weights.
FLAT_SHAPES = {"single_call": 6, "work": 1.5, "enqueue": 1, "flaky": 1, "failed_child": 0.5, "fixed_value": 1}
SHAPES = FLAT_SHAPES | {
    "library_error": 3,
    "refusal": 2.5,
    "branches": 2,
    "work_beside_wait": 0.5,
    "race": 2.5,
    "collect": 1,
    "contest": 1,
    "first": 0.5,
    "start_then_join": 0.5,
    "detached_child": 0.5,
    "signal_timeout": 1,
    "durable_timeout": 1.5,
    "own_timeout": 1,
    "messages": 1,
}
#: What the last statements are, with their weights.
ENDINGS = {"plain_end": 5, "again": 1, "saga": 1, "compensated_cancel": 3}
#: These need a signal or a message.
SIGNALLED_SHAPES = {"work_beside_wait", "first", "signal_timeout", "messages"}
#: Each worker has an error of each family, shaped like that of a library of its language.
ERROR_FAMILIES = ["card", "http", "rpc", "network"]
ERROR_CODES = ["soft", "hard"]


class Generator:
    """Makes the code of one program, which is the same in each language."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.names = itertools.count(1)
        self.depth = 0
        self.may_wait_for_signals = True

    def code(self) -> Block:
        return self.block(self.random.randint(2, 3)) + self.drawn(ENDINGS)

    def block(self, length: int = 1) -> Block:
        weights = SHAPES if self.depth < MAX_DEPTH else FLAT_SHAPES
        if not self.may_wait_for_signals:
            weights = {shape: weight for shape, weight in weights.items() if shape not in SIGNALLED_SHAPES}
        return [node for _ in range(length) for node in self.drawn(weights)]

    def drawn(self, weights: dict[str, float]) -> Block:
        [shape] = self.random.choices(list(weights), list(weights.values()))
        self.depth += 1
        block = getattr(self, shape)()
        self.depth -= 1
        return block

    # Parts of shapes

    def name(self, word: str) -> str:
        return f"{word}{next(self.names)}"

    def short_ms(self) -> int:
        return self.random.choice([1, 1, 10, 40, 120])

    def call(self, shape: str, **fields: object) -> Node:
        """Steps, children and signals give their own name as their value."""
        name = self.name(shape)
        possible = [NOTHING if shape == "sleep" else name]
        usual = {"name": name, "label": name, "effect": name, "possible": possible, "ms": self.short_ms()}
        return Node(shape, **usual | fields)

    def step(self) -> Node:
        return self.call("step")

    def some_calls(self, count: int) -> list[Node]:
        """At most one is a sleep, so that their values differ."""
        signals = ["signal", "signal"] if self.may_wait_for_signals else []
        shapes = self.random.sample(["step", "step", "step", "step", "sleep", "call", *signals], count)
        return [self.call(shape) for shape in shapes]

    def never(self, shape: str) -> Node:
        name = self.name("never")
        return Node(shape, name, name, ms=HOUR_MS, variant="endless")

    def decision(self, name: str, value: str, then: Block | None = None) -> Node:
        """Takes one of two ways, by the first item that the handler has seen under this name."""
        return Node("if", name, value=value, blocks=[then or [self.step()], [self.step()]])

    def addition(self, shape: str, variant: str = "") -> Node:
        """Adds a task, and does not wait for it."""
        child = self.name("child")
        return Node(shape, self.name(shape), child, child, ["added"], variant)

    def failing_step(self) -> Node:
        family, code = self.random.choice(ERROR_FAMILIES), self.random.choice(ERROR_CODES)
        retries = self.random.choice([None, 0, 1, 9])
        return self.call("step", variant=family, value=code, retries=retries, possible=[f"{family} {code}"])

    # Straight shapes

    def single_call(self) -> Block:
        return self.some_calls(1)

    def work(self) -> Block:
        if self.random.random() < 0.3:
            return [Node("compute", ms=self.random.choice([2, 8]))]
        return [Node("pause", ms=self.short_ms())]

    def fixed_value(self) -> Block:
        return [self.call(self.random.choice(["now", "uuid"]), possible=["fixed"])]

    def enqueue(self) -> Block:
        return [self.addition("enqueue", self.random.choice(["", "", "id"]))]

    def detached_child(self) -> Block:
        return [self.addition("start", "detached")]

    def start_then_join(self) -> Block:
        start = self.addition("start")
        return [
            start,
            *self.block(),
            Node("join", self.name("join"), start.label, start.effect, [start.effect]),
        ]

    # Shapes with errors

    def flaky(self) -> Block:
        return [self.call("step", variant="flaky", retries=self.random.choice([None, None, 5]))]

    def failed_child(self) -> Block:
        return [self.call("call", variant="failing", effect="", possible=["conflict"])]

    def library_error(self) -> Block:
        step = self.failing_step()
        return [step, self.decision(step.name, f"{step.variant} soft", self.block())]

    def refusal(self) -> Block:
        """The test removes the obstacle when the handler has seen the refusal, so a second try would succeed."""
        obstacle, error = self.random.choice([("unique", "conflict"), ("limit", "limited")])
        addition = self.addition(self.random.choice(["enqueue", "start"]), obstacle)
        addition.possible = [error, "added"]
        return [addition, self.decision(addition.name, error, self.block())]

    # Parallel shapes

    def branches(self) -> Block:
        return [Node("parallel", blocks=[self.block(2), self.block()])]

    def work_beside_wait(self) -> Block:
        """The signal comes only if the other branch gets to its end."""
        wait = self.call("wait")
        return [Node("parallel", blocks=[[wait], [*self.work(), self.step(), Node("ask", label=wait.label)]])]

    def race(self) -> Block:
        calls = self.some_calls(self.random.randint(2, 3))
        values = [call.possible[0] for call in calls]
        variant = self.random.choice(["", "cancelling"])
        race = Node("race", self.name("race"), possible=values, variant=variant, calls=calls)
        return [race, self.decision(race.name, values[0])]

    def collect(self) -> Block:
        calls = self.some_calls(self.random.randint(2, 3))
        values = [call.possible[0] for call in calls]
        orders = [",".join(order) for order in itertools.permutations(values)]
        collect = Node("collect", self.name("order"), possible=orders, calls=calls)
        return [collect, self.decision(collect.name, values[0])]

    def contest(self) -> Block:
        """Each branch gets an offer, and may work on it. Only the one that is ready first books its offer."""
        name = self.name("contest")
        works = self.random.random() < 0.5
        steps = [self.step(), self.step()]
        offers = [
            Node(
                "offer",
                name,
                possible=[step.name for step in steps],
                ms=self.short_ms() if works else 0,
                calls=[step],
                blocks=[[self.step()]],
            )
            for step in steps
        ]
        return [Node("parallel", blocks=[[offer] for offer in offers])]

    def first(self) -> Block:
        start, name, signal = self.addition("start"), self.name("first"), self.name("signal")
        first = Node("first", name, name, start.effect, [start.effect, signal], value=signal)
        return [start, first, self.decision(name, signal)]

    # Shapes with time-outs

    def signal_timeout(self) -> Block:
        call = self.call("signal", timeout_ms=self.short_ms())
        call.possible.append(NOTHING)
        return [call, self.decision(call.name, NOTHING)]

    def messages(self) -> Block:
        """Two messages come in order, and a time-out loses neither."""
        mailbox = self.name(MAILBOX)
        first, second = (self.call("message", label=mailbox, possible=[it]) for it in messages_of(mailbox))
        early = self.call(
            "message", label=mailbox, possible=[*first.possible, NOTHING], timeout_ms=self.short_ms()
        )
        return [early, self.decision(early.name, NOTHING, [self.step(), first]), second]

    def durable_timeout(self) -> Block:
        """The time-out may fire, or must not fire."""
        call = self.call(self.random.choice(["step", "call"]), name=self.name("timed"), timeout_ms=HOUR_MS)
        if self.random.random() < 0.75:
            call.timeout_ms, call.retries = self.short_ms(), 0
            call.possible.append("timeout")
        return [call, self.decision(call.name, call.effect)]

    def own_timeout(self) -> Block:
        """The language's time-out is no checkpoint, so it goes around a wait that never ends."""
        call = self.never(self.random.choice(["wait", "call"]))
        return [Node("deadline", call.name, possible=["late"], ms=self.short_ms(), calls=[call]), self.step()]

    # Endings

    def plain_end(self) -> Block:
        return [self.step()]

    def again(self) -> Block:
        """Only the second round gets to the step."""
        return [Node("again"), self.step()]

    def saga(self) -> Block:
        step = self.failing_step()
        return [Node("saga", step.name, possible=step.possible, calls=[step], blocks=[self.block(2)])]

    def compensated_cancel(self) -> Block:
        """The cancel comes after a step, which has stored all earlier outcomes. So it has only one place."""
        variant = self.random.choice(["", "settled"])
        cancel = self.name(CANCEL)
        last_waits = [*self.nevers(), Node("signal", cancel, cancel)]
        waits = [[call] for call in self.nevers()]
        step = self.step()
        # The reference says that a handler which has passed its cancel on waits for no more signals.
        self.may_wait_for_signals = variant == "settled" or not waits
        branches = [self.compensation(calls) for calls in [*waits, last_waits]]
        return [step, Node("parallel", variant=variant, blocks=branches)]

    def nevers(self) -> list[Node]:
        shapes = self.random.sample(["wait", "sleep", "call"], self.random.randint(0, 2))
        return [self.never(shape) for shape in shapes]

    def compensation(self, calls: list[Node]) -> Block:
        body = self.block(self.random.randint(1, 2))
        variant = "" if self.may_wait_for_signals else "without signals"
        return [
            Node("compensate", self.name("undo"), "", "", ["cancelled"], variant, calls=calls, blocks=[body])
        ]
