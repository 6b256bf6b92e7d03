"""Writes `ponos.sync`, the Python package's face for programs without an event loop, from its face for asyncio: the same calls,
types and documentation, without `async` and `await`. With `--check` it only compares.

What is the same in both is imported. What waits for an answer goes through `runtime.do`, which is another function there; it
is written by hand.
"""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from textwrap import indent

ROOT = Path(__file__).parent.parent
PACKAGE = ROOT / "bindings-python/python/ponos"
MADE = ("calls", "client", "feed", "feeds", "functions", "map")

#: Words, and what stands for them without an event loop.
WORDS = {
    r"async\s+(def|with|for)\b": r"\1",
    r"\bawait ": "",
    r"\bStopAsyncIteration\b": "StopIteration",
    r"\b__a(enter|exit|iter|next)__\b": r"__\1__",
    r"\banext\(": "next(",
    r"\bHandle\(\)": "Handle(waits=True)",
    r"\bponos\.(open|join_ring|merge|Step)\b": r"ponos.sync.\1",
    r"\bAwaitable\[(\w+)\]": r"\1",
    r" \| Callable\[\[SyncJob\[V\]\], object\]": "",
    r" +from \.sync\.calls import Job as SyncJob\n": "",
    r"\bAsyncIterator\b": "Iterator",
    r"\basyncio\.(Event|Lock)\b": r"threading.\1",
    r"(?m)^import asyncio$": "import threading",
    r"\bCoroutine\[Any, Any, (\w+)\]": r"\1",
    r"from \._ponos import Delivery, ": "from .delivery import Delivery\nfrom .._ponos import ",
    r"from \._ponos import Delivery\n": "from .delivery import Delivery\n",
    r"from \.(_ponos|codec|deprecated|encode|errors?|handling|options|records?|starts) ": r"from ..\1 ",
}

#: What is said of event loops, and what is said without them. Each has to be found.
SAYINGS = {
    "share it between tasks, threads and event loops": "share it between threads",
    "writes are awaited": "writes wait for their answer",
    "no await, no round trip": "no round trip",
    " Those on\n    `memory://` are done at once; the event loop has a turn every 5 ms all the same.": "",
    "To cancel": "To interrupt",
    "as an async context manager": "as a context manager",
    "or `await` it": "or by itself",
    "`def` handlers run on this event loop, `def` handlers in threads.": "Handlers run in threads.",
    " There, the calls of what a handler is given wait for their answers.": "",
    "the handler is cancelled": "`ponos.cancellation` tells the handler",
    "(a time-out, a cancelled task)": "(by Ctrl-C, say)",
    'as adders:\n                asking = asyncio.create_task(sums.request("add",': (
        'as adders, ThreadPoolExecutor() as threads:\n                asking = threads.submit(sums.request, "add",'
    ),
    "[1, 2], timeout=5.0))": "[1, 2], timeout=5.0)",
    "assert asking == 3": "assert asking.result() == 3",
}

HEAD = '"""@generated from `ponos.{0}` by `make generate`: the same without an event loop."""\n'

#: What the package says of itself.
ABOUT = """Ponos for programs without an event loop: scripts, notebooks, web frameworks and workers that block.

The calls are those of `ponos`, without `await`; a client may be shared between threads. Ctrl-C ends a call that waits.

    import ponos.sync

    with ponos.sync.open("memory://") as client:  # redis://host:6379 runs the same program
        prices = client.map("prices", codec=ponos.json)
        prices.set("btc", 64_000)
        assert prices["btc"] == 64_000

        orders = client.stream("orders", codec=ponos.json)
        with orders.sink("billing") as billing:
            orders.publish("created", {"id": 7})
            for event in billing:
                if event.kind == "event":
                    event.ack()
                    break

What both have in common, such as codecs, errors and `ponos.Message`, is in `ponos` alone.
"""

#: It is the same class: only type checkers are to see another.
DELIVERY = """
from __future__ import annotations

from typing import TYPE_CHECKING, Any, ClassVar, TypeVar, final

_V = TypeVar("_V")

if TYPE_CHECKING:
    from .._ponos import StreamEvent
    from .calls import DeliveryCalls

    MADE
else:
    from .._ponos import Delivery

__all__ = ["Delivery"]
"""


def translated(text: str) -> str:
    for word, meaning in WORDS.items():
        text = re.sub(word, meaning, text)
    for saying, meaning in SAYINGS.items():
        text = pattern(saying).sub(lambda found, meaning=meaning: broken(meaning, found[0]), text)
    return unwrapped(text)


def broken(meaning: str, found: str) -> str:
    """A meaning with a new line where what it stands for has one."""
    line = re.search(r"\n\s*", found)
    return meaning.replace(" ", line[0], 1) if line and "\n" not in meaning else meaning


def pattern(saying: str) -> re.Pattern[str]:
    """Finds a saying also where a line ends within it."""
    return re.compile(re.sub(r"(\\\s)+", lambda _: r"\s+", re.escape(saying)))


def unwrapped(text: str) -> str:
    """What is opened is there at once: `Opening[T]` is `T`, and `Opening(call)` is the call."""
    while found := re.search(r"\bOpening[\[(]", text):
        at, depth = found.end(), 1
        while depth:
            depth += {"[": 1, "(": 1, "]": -1, ")": -1}.get(text[at], 0)
            at += 1
        text = text[: found.start()] + text[found.end() : at - 1].strip() + text[at:]
    return text


def parts(source: str) -> Iterator[tuple[str, ast.stmt, str]]:
    """What a module has, each with its name, if it is one that others could import, and its text."""
    lines, at = source.splitlines(keepends=True), 0
    for node in ast.parse(source).body:
        name = getattr(node, "name", "")
        if isinstance(node, ast.Assign | ast.AnnAssign) and "TypeVar(" not in ast.unparse(node):
            target = node.target if isinstance(node, ast.AnnAssign) else node.targets[0]
            name = ast.unparse(target)
        assert node.end_lineno is not None
        yield name, node, "".join(lines[at : node.end_lineno])
        at = node.end_lineno


@cache
def module_parts(name: str) -> tuple[list[tuple[str, ast.stmt, str]], set[str]]:
    """The parts of a module, and the names of those that differ without an event loop."""
    found = list(parts((PACKAGE / f"{name}.py").read_text()))
    differ = {part for part, _, text in found if part and translated(text) != text}
    # What has something that differs differs as well.
    while more := {
        part
        for part, node, _ in found
        if part
        and part not in differ
        and differ & {each.id for each in ast.walk(node) if isinstance(each, ast.Name)}
    }:
        differ |= more
    return found, differ


def imported(text: str) -> str:
    """A text whose imports lead to where each name is: here, if it differs, or else in the package itself."""

    def split(line: re.Match[str]) -> str:
        names = [name.strip() for name in line[2].strip("()\n").split(",") if name.strip()]
        if line[1] not in MADE:
            return line[0]
        own = [name for name in names if name in module_parts(line[1])[1]]
        places = {f".{line[1]}": own, f"..{line[1]}": [name for name in names if name not in own]}
        return "\n".join(f"from {place} import {', '.join(of)}" for place, of in places.items() if of)

    return re.sub(r"(?m)^from \.(\w+) import (\([^)]*\)|.+)$", split, text)


def module(name: str) -> str:
    """A module without its event loop: what differs, and imports of the rest."""
    found, differ = module_parts(name)
    same = sorted({part for part, _, _ in found if part} - differ)
    # What a module does when it is loaded is done once.
    own = [(part, text) for part, node, text in found[1:] if not isinstance(node, ast.Expr)]
    texts = [imported(translated(text)) for part, text in own if not part or part in differ]
    if same:
        texts.insert(1, f"\nfrom ..{name} import {', '.join(same)}")
    return ruff(HEAD.format(name) + "".join(texts), name)


def delivery() -> str:
    """The class of events that a sink gave, as the stub of the native half has it, with answers that wait."""
    stub = (PACKAGE / "_ponos.pyi").read_text()
    seen = re.search(r"(?s)@final\nclass Delivery\(.*?(?=\n@|\n\w)", stub)
    assert seen, "the native half has no Delivery"
    # Its base is generic here, and not only in a stub.
    made = re.sub(r".*__class_getitem__.*\n", "", seen[0])
    return ruff(HEAD.format("_ponos") + DELIVERY.replace("MADE", indent(made, "    ").lstrip()), "delivery")


def package() -> str:
    """What can be imported: what `ponos` exports of these modules, and its events with answers that wait."""
    source = ast.parse((PACKAGE / "__init__.py").read_text())
    lists = [node.value for node in source.body if isinstance(node, ast.Assign | ast.AugAssign)]
    exported = {name for each in lists if isinstance(each, ast.List) for name in ast.literal_eval(each)}
    lines, names = ["from .delivery import Delivery", "from .functions import open as open"], ["Delivery"]
    for name in MADE:
        found, differ = module_parts(name)
        for part in [part for part, _, _ in found if part in exported]:
            lines.append(f"from {'.' if part in differ else '..'}{name} import {part}")
            names.append(part)
    about = f'# @generated from `ponos` by `make generate`.\n"""{ABOUT}"""\n'
    return ruff("\n".join([about, *lines, f"\n__all__ = {sorted(set(names))}\n"]), "__init__")


def ruff(text: str, name: str) -> str:
    """Without the imports that nobody needs, and in our format."""
    place = f"--stdin-filename={PACKAGE / 'sync' / name}.py"
    for command in (["check", "--fix-only", "--select=F401,I,RUF023"], ["format"]):
        program = [str(ROOT / ".venv/bin/ruff"), *command, "--quiet", "--no-cache", place, "-"]
        done = subprocess.run(program, input=text, capture_output=True, text=True, check=False)
        if done.returncode:
            sys.exit(f"{name}: {done.stderr}")
        text = done.stdout
    return text


def main() -> None:
    sources = {name: (PACKAGE / f"{name}.py").read_text() for name in MADE}
    wrong = [
        f"nobody says {saying!r} any more"
        for saying in SAYINGS
        if not any(pattern(saying).search(said(text)) for text in sources.values())
    ]
    texts = {name: module(name) for name in MADE} | {"delivery": delivery(), "__init__": package()}
    for name, text in texts.items():
        place = PACKAGE / "sync" / f"{name}.py"
        for number, line in enumerate(text.splitlines(), 1):
            if (
                re.search(
                    r"\b(async|await|awaited|asyncio|cancelled tasks?|tasks, threads|event loops?)\b", line
                )
                and "@generated" not in line
                and name != "__init__"  # which says that there is none
            ):
                wrong.append(f"{place.relative_to(ROOT)}:{number} speaks of an event loop: {line.strip()}")
        if "--check" not in sys.argv:
            place.write_text(text)
        elif not place.exists() or place.read_text() != text:
            wrong.append(f"{place.relative_to(ROOT)} does not follow from {name}.py: run make generate")
    if wrong:
        sys.exit("\n".join(wrong))


def said(text: str) -> str:
    """A text with its words translated, in which sayings are looked for."""
    for word, meaning in WORDS.items():
        text = re.sub(word, meaning, text)
    return text


if __name__ == "__main__":
    main()
