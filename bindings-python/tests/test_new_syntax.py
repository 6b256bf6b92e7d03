"""Lazy imports, type parameters, aliases and the newer built-in types work in tasks and steps."""

import datetime
import pathlib
import subprocess
import sys
from dataclasses import dataclass
from typing import TypedDict, Unpack

import ponos
import pytest

DAY = datetime.date(2020, 1, 2)
MISSING = sentinel("MISSING")


@dataclass
class Order:
    number: int


class Dates(TypedDict, extra_items=datetime.date):
    count: int


class Window(TypedDict):
    until: datetime.date


class DeclinedError(Exception):
    pass


type Tree = dict[str, Tree] | list[Tree] | Order | int
type Maybe[T = datetime.date] = T | None
type Unknown = OnlyForTypeCheckers  # noqa: F821
type OrderJob = ponos.Job[Order]


def bounded[T: Order](order: T):
    return repr(order)


def unknown(value: Unknown):
    return repr(value)


def recursive(tree: Tree):
    return repr(tree)


def defaulted(day: Maybe):
    return repr(day)


def extra(dates: Dates):
    return repr(dates)


def frozen(days: frozendict[int, datetime.date]):
    return repr(days)


def keywords(**window: Unpack[Window]):
    return repr(window)


def positions(*parts: *tuple[int, datetime.date]):
    return repr(parts)


@pytest.mark.parametrize(
    ("function", "args", "named"),
    [
        (bounded, [Order(1)], {}),
        (unknown, [1], {}),
        (recursive, [{"a": [1, [2]]}], {}),
        (defaulted, [DAY], {}),
        (extra, [{"count": 1, "due": DAY}], {}),
        (frozen, [frozendict({1: DAY})], {}),
        (keywords, [], {"until": DAY}),
        (positions, [1, DAY], {}),
    ],
)
def test_an_argument_arrives_as_it_was_given(run, url, function, args, named):
    app = ponos.App(url, "p", strict=True)
    task = app.task(retries=0)(function)

    async def story():
        async with app.work():
            assert await (await task.enqueue(*args, **named)).result() == function(*args, **named)

    run(story())


def test_an_alias_of_a_job_is_a_job(run, url):
    app = ponos.App(url, "p")

    @app.task(retries=0)
    async def ship(job: OrderJob, count: int) -> str:
        return f"{job.kind} {count}"

    async def story():
        async with app.work():
            assert await (await ship.enqueue(2)).result() == "ship 2"

    run(story())


@pytest.mark.parametrize(
    "value",
    [frozendict({"code": "funds", 1: 2}), MISSING, pathlib.Path("a/b"), datetime.time(9, 30)],
    ids=repr,
)
def test_the_copy_of_an_error_has_its_values_and_notes(run, url, value):
    copies = []

    async def pay():
        error = DeclinedError(value)
        error.add_note("the second card")
        raise error

    async def order(job):
        try:
            await job.once("pay", pay, retries=0)
        except DeclinedError as copy:
            copies.append(copy)

    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"order": order}, defaults={"order": {"workflow": True}}):
                await (await pool.enqueue("order", 0)).result()

    run(story())
    [copy] = copies
    assert (copy.args, type(copy.args[0]), copy.__notes__) == ((value,), type(value), ["the second card"])


def test_a_task_warns_of_the_keys_of_a_frozendict(python):
    program = """
import ponos.sync
with ponos.sync.open("memory://") as client:
    client.pool("p", codec=ponos.json).enqueue("k", frozendict({1: "a"}))
"""
    assert "the keys of a dict arrive as str" in python(program).stderr


LAZY_WORKER = """
import sys, time, ponos.sync
{imports}

def order(job):
    try:
        job.once("charge", lambda: {prefix}charge(), retries=0)
    except Exception as error:
        print(type(error).__name__)
    job.wait("go")

with ponos.sync.open("sqlite://shop.db") as client:
    pool = client.pool("p", codec=ponos.json)
    with pool.work({{"order": order}}, defaults={{"order": {{"workflow": True}}}}):
        task = pool.enqueue("order", 0, task_id="a") if sys.argv[1] == "first" else pool.task("t.a")
        if sys.argv[1] == "first":
            while task.info().state != "waiting":
                time.sleep(0.01)
        else:
            task.signal("go", 1)
            task.result()
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("imports", "prefix"), [("lazy from bank import charge", ""), ("lazy import bank", "bank.")]
)
def test_a_replay_has_the_class_of_an_error_from_a_lazy_import(tmp_path, imports, prefix):
    (tmp_path / "bank").mkdir()
    (tmp_path / "bank/errors.py").write_text("class Declined(Exception): pass")
    (tmp_path / "bank/__init__.py").write_text(
        "lazy from .errors import Declined\ndef charge(): raise Declined"
    )
    (tmp_path / "worker.py").write_text(LAZY_WORKER.format(imports=imports, prefix=prefix))
    for run in ("first", "replay"):
        command = [sys.executable, "worker.py", run]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=300, check=False)
        assert (done.returncode, set(done.stdout.split())) == (0, {"Declined"}), done.stderr


def test_the_package_works_if_all_imports_are_lazy():
    program = """
import ponos.sync
from ponos.map import Map
with ponos.sync.open("memory://") as client:
    pool = client.pool("p", codec=ponos.json)
    with pool.work({"double": lambda job: 2 * job.payload}):
        print(pool.enqueue("double", 4).result(), Map.__module__)
"""
    command = [sys.executable, "-X", "lazy_imports=all", "-c", program]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    assert (done.stdout, done.stderr) == ("8 ponos.map\n", "")
