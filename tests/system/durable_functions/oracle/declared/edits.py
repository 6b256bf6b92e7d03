"""Random edits of a program's code, for a deploy during one of its waits."""

import itertools
from collections.abc import Iterator
from copy import deepcopy
from random import Random

from .code import DEPLOY, Block, Node, Program, nodes_of
from .generator import Generator

#: Few programs have two steps to swap.
EDITS = ["rename", "insert", "remove", "swap", "swap", "swap"]


def drawn_program(seed: int, number: int) -> Program:
    random = Random(f"declared {seed} {number}")
    generator = Generator(random)
    code = generator.code()
    before_deploy = with_wait_for_deploy(code, random)
    editor = Editor(deepcopy(before_deploy), generator)
    count = random.choice([1, 1, 2])
    while len(editor.edits) < count:
        getattr(editor, random.choice(EDITS))(is_guarded=random.random() < 0.5)
    return Program(number, code, before_deploy, editor.code, editor.edits, editor.unguarded)


def with_wait_for_deploy(code: Block, random: Random) -> Block:
    code = deepcopy(code)
    nested = [block for block in blocks_of(code) if block[0].shape != "offer"]
    block = random.choice([code, code, random.choice(nested)])
    first_round = itertools.takewhile(lambda at: at == 0 or block[at - 1].shape != "again", places_in(block))
    # A late place has more calls before it that an edit can hit.
    block.insert(
        max(random.choices(list(first_round), k=2)), Node("signal", DEPLOY, DEPLOY, possible=[DEPLOY])
    )
    return code


def blocks_of(block: Block, may_wait: bool = True) -> Iterator[Block]:
    """Those that may get another statement."""
    if not any(node.shape == "compensate" for node in block):
        yield block
    for node in block:
        if node.shape != "is new" and not (may_wait and node.variant == "without signals"):
            for inner in node.blocks:
                yield from blocks_of(inner, may_wait)


def places_in(block: Block) -> range:
    """Nothing comes after an ending, or between a cancel and the step before it."""
    if block and block[-1].shape == "saga":
        return range(len(block))
    if block and block[-1].shape == "parallel" and block[-1].blocks[0][:1]:
        is_cancelled = block[-1].blocks[0][0].shape == "compensate"
        return range(len(block) + (-1 if is_cancelled else 1))
    return range(len(block) + 1)


class Editor:
    """An edit that finds no fitting steps does nothing. No step is edited twice."""

    def __init__(self, code: Block, generator: Generator) -> None:
        self.code = code
        self.generator = generator
        self.random = generator.random
        self.edits: list[str] = []
        self.edited: set[str] = set()
        self.unguarded: set[str] = set()

    def blocks(self) -> list[Block]:
        return list(blocks_of(self.code, may_wait=False))

    def places_of(self, block: Block, *shapes: str) -> list[int]:
        return [
            at
            for at in places_in(block)[:-1]
            if block[at].shape in shapes and block[at].name not in self.edited
        ]

    def note(self, edit: str, is_guarded: bool, *nodes: Node) -> None:
        names = [node.name for node in nodes]
        self.edits.append(f"{'guarded' if is_guarded else 'unguarded'} {edit}: {', '.join(names)}")
        self.edited.update(names)
        if not is_guarded:
            self.unguarded.update(names)

    def replace(self, block: Block, part: slice, new: Block, is_guarded: bool) -> None:
        if is_guarded:
            name = self.generator.name("change")
            new = [Node("is new", name, name, blocks=[new, block[part]])]
        block[part] = new

    def rename(self, is_guarded: bool) -> None:
        calls = [
            block[at] for block in self.blocks() for at in self.places_of(block, "step", "sleep", "call")
        ]
        if calls := [call for call in calls if call.effect]:
            call = self.random.choice(calls)
            call.label, call.declares_rename = f"{call.label} v2", is_guarded
            self.note("rename", is_guarded, call)

    def insert(self, is_guarded: bool) -> None:
        block = self.random.choice([self.code, self.random.choice(self.blocks())])
        at, step = self.random.choice(places_in(block)), self.generator.step()
        self.replace(block, slice(at, at), [step], is_guarded)
        self.note("insert", is_guarded, step)

    def remove(self, is_guarded: bool) -> None:
        if places := [(block, at) for block in self.blocks() for at in self.plain_steps(block)]:
            block, at = self.random.choice(places)
            self.note("remove", is_guarded, block[at])
            self.replace(block, slice(at, at + 1), [], is_guarded)

    def swap(self, is_guarded: bool) -> None:
        if blocks := [block for block in self.blocks() if len(self.plain_steps(block)) > 1]:
            block = self.random.choice(blocks)
            first, last = sorted(self.random.sample(self.plain_steps(block), 2))
            self.note("swap", is_guarded, block[first], block[last])
            swapped = [block[last], *block[first + 1 : last], block[first]]
            self.replace(block, slice(first, last + 1), deepcopy(swapped), is_guarded)

    def plain_steps(self, block: Block) -> list[int]:
        """No decision depends on these."""
        decisive = {node.name for node in nodes_of(self.code) if node.shape == "if"}
        return [at for at in self.places_of(block, "step") if block[at].name not in decisive]
