"""Random programs. Each shape gives its source together with the prediction of what it does.

Durations only make the orders of parallel outcomes vary: a prediction allows each order.
"""

import itertools
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

from .prediction import Chooser, Prediction
from .source import ERRORS, render

MAX_DEPTH = 2
HOUR_MS = 3_600_000
#: How a run reports a call that returns no value.
NOTHING = "nothing"
#: What a program asks for is a signal, unless its name begins with one of these.
MAILBOX = "mailbox"
CANCEL = "cancel"

#: The methods of `Generator` that make a statement, with their weights.
FLAT_SHAPES = {"single_call": 6, "work": 1, "log": 1, "enqueue": 1, "retried_step": 0.5, "failed_child": 0.5}
SHAPES = FLAT_SHAPES | {
    "caught_error": 3,
    "retry_loop": 1,
    "uncaught_error": 1.5,
    "try_finally": 1,
    "gather": 1,
    "order_then_loop": 2,
    "branches": 1.5,
    "work_beside_wait": 1,
    "race": 2,
    "cancelling_race": 1,
    "first": 0.5,
    "start_then_join": 0.5,
    "signal_timeout": 1,
    "durable_timeout": 2,
    "own_timeout": 1,
    "stored_error": 1.5,
    "messages": 2,
    "detached_child": 1,
}
#: The share of the programs that end with the shape `compensated_cancel`.
COMPENSATING_SHARE = 0.2


@dataclass
class Block:
    source: str
    predict: Callable[[Prediction], object] = lambda _: None


@dataclass
class Call:
    """An expression to await. Steps, children and signals give their own name as their value."""

    kind: str
    name: str
    source: str

    @property
    def value(self) -> str:
        return NOTHING if self.kind == "sleep" else self.name

    def predict(self, prediction: Prediction, is_awaited: bool = True) -> None:
        if self.kind in ("step", "call"):
            prediction.step(self.name, is_awaited)
        elif self.kind == "signal":
            prediction.signal(self.name)


@dataclass
class Program:
    number: int
    source: str
    body: Block
    rounds: int
    compensates: bool

    def predict(self, choose: Chooser) -> Prediction:
        prediction = Prediction(choose)
        for number in range(self.rounds):
            prediction.begin_round(number)
            self.body.predict(prediction)
        return prediction


def sequence(*blocks: Block) -> Block:
    def predict(prediction):
        for block in blocks:
            block.predict(prediction)

    return Block("\n".join(block.source for block in blocks), predict)


def messages_of(mailbox: str) -> list[str]:
    return [f"{mailbox}-1", f"{mailbox}-2"]


def listed(calls: list[Call]) -> str:
    return ", ".join(call.source for call in calls)


class Generator:
    """Makes one program, which depends only on the arguments."""

    def __init__(self, language: str, seed: int, number: int, without: frozenset[str]) -> None:
        shapes = [*SHAPES, "compensated_cancel"]
        assert without.issubset(shapes), f"the shapes are {shapes}"
        self.language = language
        self.number = number
        self.without = without
        self.random = Random(f"{seed} {number}")
        self.names = itertools.count(1)
        self.depth = 0
        self.abandoning_shapes = 0

    def program(self) -> Program:
        body = self.block(self.random.randint(2, 3))
        rounds = 2 if self.random.random() < 0.1 else 1
        if rounds == 2:
            body = sequence(body, Block(self.render("again")))
        may_compensate = rounds == 1 and "compensated_cancel" not in self.without
        compensates = may_compensate and self.random.random() < COMPENSATING_SHARE
        # Such a kind is given up if it fails with an error after another step. `tests/system/durable_functions` has that case.
        compensates = compensates and "finally" not in body.source
        if compensates:
            body = sequence(body, self.compensated_cancel())
        source = self.render("program", number=self.number, body=body.source)
        return Program(self.number, source, body, rounds, compensates)

    def block(self, length: int = 1) -> Block:
        weights = SHAPES if self.depth < MAX_DEPTH else FLAT_SHAPES
        allowed = [shape for shape in weights if shape not in self.without]
        shapes = self.random.choices(allowed, [weights[shape] for shape in allowed], k=length)
        self.depth += 1
        blocks = [getattr(self, shape)() for shape in shapes]
        self.depth -= 1
        return sequence(*blocks)

    # Parts of shapes

    def render(self, template: str, **fields: object) -> str:
        return render(self.language, template, **fields)

    def name(self, word: str) -> str:
        return f"{word}{next(self.names)}"

    def short_ms(self) -> int:
        return self.random.choice([1, 1, 10, 40, 120])

    def call(self, kind: str | None = None, options: str = "") -> Call:
        kind = kind or self.random.choice(["step", "step", "step", "sleep", "signal", "call"])
        name = self.name(kind)
        return Call(
            kind, name, self.render(kind, name=name, ms=self.short_ms(), kind="child", options=options)
        )

    def parallel_calls(self) -> list[Call]:
        """At most one is a sleep, so that their values differ."""
        kinds = ["step", "step", "step", "sleep", "signal", "signal", "call"]
        return [self.call(kind) for kind in self.random.sample(kinds, self.random.randint(2, 3))]

    def failing_step(self, error: str, options: str = "") -> Call:
        name = self.name("step")
        source = self.render("failing step", name=name, ms=self.short_ms(), error=error, options=options)
        return Call("step", name, source)

    def awaited(self, call: Call) -> Block:
        def predict(prediction):
            call.predict(prediction)
            prediction.see(call.name, call.value)

        return Block(self.render("see", name=call.name, call=call.source), predict)

    def step(self) -> Block:
        return self.awaited(self.call("step"))

    def decision(self, name: str, value: str, then: Block | None = None) -> Block:
        """Takes one of two ways, by what the handler has seen under this name."""
        then = then or self.step()
        otherwise = self.step()

        def predict(prediction):
            taken = then if prediction.seen[prediction.key(name)] == value else otherwise
            taken.predict(prediction)

        source = self.render("if", name=name, value=value, then=then.source, otherwise=otherwise.source)
        return Block(source, predict)

    def in_parallel(self, *blocks: Block) -> Block:
        branches = {self.name("branch"): block for block in blocks}
        lines = [self.render("branch", name=name, body=block.source) for name, block in branches.items()]
        lines.append(self.render("branches", calls=", ".join(f"{name}()" for name in branches)))
        return Block("\n".join(lines), sequence(*blocks).predict)

    def gathered(self, calls: list[Call]) -> Block:
        name = self.name("all")

        def predict(prediction):
            for call in calls:
                call.predict(prediction)
            prediction.see(name, [call.value for call in calls])

        return Block(self.render("gather", name=name, calls=listed(calls)), predict)

    # Straight shapes

    def single_call(self) -> Block:
        return self.awaited(self.call())

    def work(self) -> Block:
        return Block(self.render("work", ms=self.short_ms()))

    def log(self) -> Block:
        name = self.name("line")

        def predict(prediction):
            prediction.log_lines.add(prediction.key(name))
            prediction.see(name, "logged")

        return Block(self.render("log", name=name), predict)

    def enqueue(self) -> Block:
        name = self.name("mail")
        options = self.random.choice(["", "", self.render("id option", name=name)])

        def predict(prediction):
            prediction.effects.add(prediction.key(name))
            prediction.see(name, "added")

        return Block(self.render("enqueue", name=name, options=options), predict)

    def start_then_join(self) -> Block:
        name = self.name("call")
        start = Block(self.render("start", name=name, kind="child"))
        join = Call("call", name, self.render("join", name=name))
        return sequence(start, self.block(), self.awaited(join))

    def detached_child(self) -> Block:
        """It has its effect after its parent has ended."""
        name = self.name("orphan")

        def predict(prediction):
            prediction.effects.add(prediction.key(name))
            prediction.see(name, "detached")

        return Block(self.render("detach", name=name), predict)

    # Shapes with errors

    def caught_error(self, template: str = "catch", options: str = "") -> Block:
        error = self.random.choice(ERRORS[self.language])
        call = self.failing_step(error, options)
        body = self.block()

        def predict(prediction):
            call.predict(prediction)
            prediction.see(call.name, f"{error}: {call.name}")
            body.predict(prediction)

        source = self.render(template, name=call.name, call=call.source, error=error, body=body.source)
        return Block(source, predict)

    def stored_error(self) -> Block:
        """A retry would succeed, but the policy rules it out."""
        return self.caught_error("catch stored", self.render("policy option", ms=1))

    def compensated_cancel(self) -> Block:
        """The cancel comes after a step, which has stored all earlier outcomes. So it has only one place."""
        step = self.step()
        name = self.name(CANCEL)
        others = self.random.sample(["wait", "sleep", "call"], self.random.randint(0, 2))
        calls = [
            self.render(kind, name=self.name("never"), ms=HOUR_MS, kind="endless child") for kind in others
        ]
        calls.append(self.render("signal", name=name))
        abandoning_before = self.abandoning_shapes
        body = self.block(2)
        # After a cancel in several calls, an abandoned call may be another branch's compensation, and makes a dead letter.
        # `tests/system/durable_functions` has that case.
        if self.abandoning_shapes > abandoning_before:
            calls = calls[-1:]

        def predict(prediction):
            prediction.signal(name)
            prediction.see(name, "cancelled")
            body.predict(prediction)

        source = self.render("compensate", name=name, calls=", ".join(calls), body=body.source)
        return sequence(step, Block(source, predict))

    def retry_loop(self) -> Block:
        name = self.name("step")
        error = self.random.choice(ERRORS[self.language])
        failures = self.random.randint(1, 2)
        pause = self.random.choice(["", self.work().source, self.render("pause of a turn", name=name)])

        def predict(prediction):
            for turn in range(failures + 1):
                step = f"{name}-{turn}"
                prediction.step(step)
                prediction.see(step, f"{error}: {step}" if turn < failures else step)

        return Block(
            self.render("retry loop", name=name, error=error, failures=failures, pause=pause), predict
        )

    def uncaught_error(self) -> Block:
        call = self.failing_step("Outage")
        if self.random.random() < 0.3:
            return self.gathered([self.call(), call])
        return self.awaited(call)

    def retried_step(self) -> Block:
        options = self.render(self.random.choice(["retries option", "policy option"]), ms=self.short_ms())
        return self.awaited(self.failing_step("Outage", options))

    def failed_child(self) -> Block:
        name = self.name("call")
        call = self.render("call", name=name, kind="failing child")
        source = self.render("catch kind", name=name, call=call, kind="conflict")
        return Block(source, lambda prediction: prediction.see(name, "conflict"))

    def try_finally(self) -> Block:
        body, last = self.block(2), self.step()
        return Block(self.render("finally", body=body.source, last=last.source), sequence(body, last).predict)

    # Parallel shapes

    def gather(self) -> Block:
        return self.gathered(self.parallel_calls())

    def order_then_loop(self) -> Block:
        name, loop = self.name("order"), self.name("pay")
        calls = self.parallel_calls()
        template = self.random.choice(["collect", "as completed"])

        def predict(prediction):
            for call in calls:
                call.predict(prediction)
            orders = map(list, itertools.permutations(call.value for call in calls))
            for at, item in enumerate(prediction.see(name, *orders)):
                prediction.step(f"{loop}-{item}")
                prediction.see(f"{loop}-{at}", f"{loop}-{item}")

        collecting = Block(self.render(template, name=name, calls=listed(calls)))
        return sequence(collecting, Block(self.render("loop", name=loop, items=name), predict))

    def branches(self) -> Block:
        return self.in_parallel(self.block(2), self.block())

    def work_beside_wait(self) -> Block:
        """The signal comes only if the other branch gets to its end."""
        name = self.name("signal")
        waiting = self.awaited(Call("signal", name, self.render("wait", name=name)))
        asking = sequence(self.work(), self.step(), Block(self.render("ask", name=name)))
        return self.in_parallel(waiting, asking)

    def race(self, ending: str = "") -> Block:
        name = self.name("race")
        calls = self.parallel_calls()

        def predict(prediction):
            winner = prediction.see(name, *(call.value for call in calls))
            for call in calls:
                call.predict(prediction, is_awaited=call.value == winner)

        race = Block(self.render("race", name=name, calls=listed(calls), ending=ending), predict)
        return sequence(race, self.decision(name, calls[0].value))

    def cancelling_race(self) -> Block:
        self.abandoning_shapes += 1
        return self.race(self.render("cancel losers"))

    def first(self) -> Block:
        name, child, signal = self.name("first"), self.name("call"), self.name("signal")
        start = Block(self.render("start", name=child, kind="child"))
        call = self.render("first", name=name, child=child, signal=signal)

        def predict(prediction):
            winner = prediction.see(name, child, signal)
            prediction.step(child, is_awaited=winner == child)

        first = Block(self.render("see", name=name, call=call), predict)
        return sequence(start, first, self.decision(name, child))

    # Shapes with time-outs

    def signal_timeout(self) -> Block:
        call = self.call("signal", self.render("timeout option", ms=self.short_ms()))
        source = self.render("see", name=call.name, call=call.source)
        wait = Block(source, lambda prediction: prediction.see(call.name, call.value, NOTHING))
        return sequence(wait, self.decision(call.name, NOTHING))

    def messages(self) -> Block:
        """Two messages come in order, and a time-out loses neither."""
        name = self.name(MAILBOX)
        timed = self.render("message", name=name, options=self.render("timeout option", ms=self.short_ms()))
        first, second = (
            self.awaited(Call("message", message, self.render("message", name=name)))
            for message in messages_of(name)
        )

        def predict(prediction):
            prediction.signal(name)
            prediction.see(name, messages_of(name)[0], NOTHING)

        early = Block(self.render("see", name=name, call=timed), predict)
        return sequence(early, self.decision(name, NOTHING, sequence(self.step(), first)), second)

    def durable_timeout(self) -> Block:
        """The time-out has to fire, may fire, or must not fire."""
        template = self.random.choice(["step", "call", "join"])
        name = self.name(template)
        possible = self.random.choice([["timeout"], ["timeout", name], ["timeout", name], [name]])
        options = self.render("timeout option", ms=self.short_ms() if "timeout" in possible else HOUR_MS)
        kind = "child" if name in possible else "endless child"
        if template == "step" and name not in possible:
            template = "endless step"
        call = self.render(template, name=name, ms=self.short_ms(), kind=kind, options=options)
        # The step of a child has its name, and is not stored with the time-out of its parent.
        sight = f"{name}_end" if template in ("call", "join") else name

        def predict(prediction):
            outcome = prediction.see(sight, *possible)
            prediction.step(name, is_awaited=outcome == name)

        block = Block(self.render("catch kind", name=sight, call=call, kind="timeout"), predict)
        if template == "join":
            block = sequence(Block(self.render("start", name=name, kind=kind)), block)
        return sequence(block, self.decision(sight, "timeout"))

    def own_timeout(self) -> Block:
        """The language's time-out is no checkpoint, so it goes around a wait that never ends."""
        self.abandoning_shapes += 1
        name = self.name("never")
        call = self.render(self.random.choice(["wait", "call"]), name=name, kind="endless child")
        source = self.render("own timeout", name=name, call=call, ms=self.short_ms())
        return sequence(Block(source, lambda prediction: prediction.see(name, "late")), self.step())
