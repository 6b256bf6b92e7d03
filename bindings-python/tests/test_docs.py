"""What the documentation shows, runs; and everything has some."""

import ast
import asyncio
import inspect
import itertools
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import metadata
from pathlib import Path
from typing import get_args

import ponos
import ponos.sync
import pytest
from ponos import calls, codec, error, log, runtime

SYNC = {f"sync.{name}": getattr(ponos.sync, name) for name in [*ponos.sync.__all__, "open"]}
PUBLIC = {name: getattr(ponos, name) for name in [*ponos.__all__, "open", "TimeoutError"]} | SYNC
MEMBERS = {
    f"{name}.{each}": member
    for name, owner in PUBLIC.items()
    if isinstance(owner, type) and name != "sync.Delivery"  # whose documentation is that of `Delivery`
    for each, member in inspect.getmembers(owner)
    if not each.startswith("_") and (callable(member) or inspect.isdatadescriptor(member))
}
#: What the examples need of the standard library.
STANDARD = {"asyncio": asyncio, "threading": threading, "ThreadPoolExecutor": ThreadPoolExecutor}


NUMBERS = itertools.count()


def examples():
    for name, thing in {"ponos": ponos, "sync": ponos.sync, **PUBLIC, **MEMBERS}.items():
        text = inspect.getdoc(thing) or ""
        blocks = re.findall(r"(?m)(?<=\n\n)(?: {4}.*\n?|\n)+", text + "\n")
        if blocks:
            yield pytest.param(inspect.cleandoc("\n" + "".join(blocks)), id=name)


@pytest.mark.parametrize("program", [*examples()])
def test_an_example_runs(program):
    # Each on an engine of its own: what is dropped and not closed lives on for a moment.
    program = program.replace("memory://", f"memory://example-{next(NUMBERS)}")
    code = compile(program, "example", "exec", flags=ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
    done = eval(code, {"__name__": __name__, "ponos": ponos, **STANDARD})
    if inspect.iscoroutine(done):
        asyncio.run(asyncio.wait_for(done, 120))


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("wheel")
def test_the_readme_runs(python):
    readme = metadata("ponos")["Description"]
    program = re.search(r"```python\n(.*?)```", str(readme), re.DOTALL)
    assert program is not None
    done = python(program[1])
    assert (done.stdout, done.stderr) == ("64000\nbtc 64000 1\n", "")


def test_the_main_ones_have_an_example():
    wanted = {"ponos", "open", "Txn", "Client.map"}
    wanted |= {f"Map.{name}" for name in ["get", "set", "incr", "list_append", "watch", "snapshot"]}
    wanted |= {"Client.stream", "Client.scope", "Delivery.ack_with", "Step.commit", "merge"}
    wanted |= {f"Stream.{name}" for name in ["publish", "publish_batch", "reader", "request", "sink"]}
    wanted |= {"Stream.serve", "Client.advance"}
    wanted |= {f"sync.{name}" for name in wanted - {"ponos", "Map.get", "Delivery.ack_with"}} | {"sync"}
    assert wanted <= {example.id for example in examples()}


def test_everything_public_is_documented():
    # A union has no docstring at run time; its classes are checked.
    things = {name: thing for name, thing in (PUBLIC | MEMBERS).items() if not get_args(thing)}
    silent = [name for name, thing in things.items() if not inspect.getdoc(thing)]
    assert [name for name in silent if not hasattr(OSError, name.split(".")[-1])] == []
    for module in (ponos, ponos.sync, calls, codec, error, log, runtime):
        assert module.__doc__


def test_the_package_has_its_types():
    assert Path(ponos.__file__).with_name("py.typed").exists()
    assert Path(ponos.__file__).with_name("_ponos.pyi").exists()


def test_a_star_import_hides_no_builtins():
    assert {"open", "json", "TimeoutError"}.isdisjoint(ponos.__all__)
    assert all(hasattr(ponos, name) for name in ponos.__all__)
