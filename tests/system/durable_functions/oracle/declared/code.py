"""The code of a program, as a tree. Each worker of `workers/` runs it with the constructs of its own language."""

from collections.abc import Iterator
from dataclasses import dataclass, field

#: The `retries` of each task, and so of each step that has none of its own.
TASK_RETRIES = 3
#: The signal that a program waits for while its code is replaced.
DEPLOY = "deploy"


@dataclass
class Node:
    """A statement or a call. A call that stands as a statement lets the handler see its outcome."""

    shape: str
    #: Under this name the handler sees the outcome.
    name: str = ""
    #: The name that the call has for Ponos.
    label: str = ""
    #: What it does in the world outside. A rename changes only the label.
    effect: str = ""
    #: The outcomes that an undisturbed run can see.
    possible: list[str] = field(default_factory=list)
    variant: str = ""
    value: str = ""
    ms: int = 0
    #: Zero is none.
    timeout_ms: int = 0
    #: A step with 9 also has a `retry_if` that rules out the retry of a library's error.
    retries: int | None = None
    #: Whether `job.rename` comes before the call.
    declares_rename: bool = False
    calls: list[Node] = field(default_factory=list)
    blocks: list[list[Node]] = field(default_factory=list)


Block = list[Node]


@dataclass
class Program:
    number: int
    code: Block
    #: The same code with a wait for the deploy, and what the deploy makes of that.
    before_deploy: Block
    after_deploy: Block
    edits: list[str]
    #: The calls that were edited without `is_new` or `rename`.
    unguarded: set[str]

    @property
    def breaks_rules(self) -> bool:
        """Whether it decides by how long its own work takes."""
        return any(node.shape == "offer" and node.ms > 0 for node in nodes_of(self.code))


def nodes_of(block: Block) -> Iterator[Node]:
    for node in block:
        yield node
        for inner in (node.calls, *node.blocks):
            yield from nodes_of(inner)


def lines_of(block: Block, indent: str = "") -> Iterator[str]:
    for node in block:
        hidden = ("shape", "name", "possible", "calls", "blocks")
        fields = [
            f"{key}={value}"
            for key, value in vars(node).items()
            if key not in hidden and value not in (node.name, getattr(Node, key))
        ]
        yield " ".join([indent + node.shape, node.name, *fields])
        yield from lines_of(node.calls, indent + "  | ")
        for inner in node.blocks:
            yield indent + "  block"
            yield from lines_of(inner, indent + "    ")
