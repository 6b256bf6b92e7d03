"""A value arrives as it was given, or is refused when it is given."""

import asyncio
import math
import os
from collections import OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from pathlib import Path
from random import Random
from typing import Any, Generic, Literal, NamedTuple, NewType, TypedDict, TypeVar
from uuid import UUID
from zoneinfo import ZoneInfo

import msgspec
import ponos
import ponos.sync
import pydantic
import pytest
from ponos.values.declared import warn_once

T = TypeVar("T")
UserId = NewType("UserId", UUID)
NOW = datetime(2030, 1, 2, tzinfo=UTC)
SEED = int(os.environ.get("PONOS_SEED", "1"))


class Color(Enum):
    RED = "red"
    BLUE = "blue"


class Size(Enum):
    HALF = 0.5
    PAGE = (210, 297)


class Level(IntEnum):
    LOW = 1
    HIGH = 2


@dataclass
class Box(Generic[T]):
    content: T


@dataclass
class Cat:
    name: str


@dataclass
class Dog:
    name: str


@dataclass
class Kitten(Cat):
    born: date


@dataclass
class Tree:
    children: list[Tree | Cat]
    sort: str = field(default="tree", init=False)


class Login(pydantic.BaseModel):
    user_id: int = pydantic.Field(alias="userId")
    dry_run: bool = pydantic.Field(False, alias="dryRun")
    token: pydantic.SecretStr


class Page(pydantic.BaseModel, Generic[T]):
    items: list[T]


class Price(msgspec.Struct, rename="camel"):
    net_amount: Decimal


class Point(NamedTuple):
    x: int
    y: int


class Address(TypedDict):
    street: str


LOGIN = Login(userId=7, dryRun=True, token="abc")

#: A hint, and what draws its values.
Type = tuple[Any, Callable[[], Any]]


def draw_key_type(random: Random) -> Type:
    zones = [None, UTC, timezone(timedelta(minutes=330))]
    types: list[Type] = [
        (int, lambda: random.getrandbits(random.choice([8, 64, 80])) - 2**7),
        (float, lambda: math.ldexp(random.random(), random.randint(-300, 300))),
        (bool, lambda: random.random() < 0.5),
        (str, lambda: random.choice(["", "7", "null", '"\0', "é😀"])),
        (bytes, lambda: random.randbytes(5)),
        (Color, lambda: random.choice(list(Color))),
        (Level, lambda: random.choice(list(Level))),
        (UserId, lambda: UUID(int=random.getrandbits(128))),
        (Decimal, lambda: Decimal(random.getrandbits(70)).scaleb(-2)),
        (date, lambda: date.fromordinal(random.randint(1, 10**6))),
        (time, lambda: time(random.randrange(24), microsecond=random.randrange(10**6))),
        (timedelta, lambda: timedelta(seconds=random.uniform(-1e8, 1e8))),
        (datetime, lambda: datetime.fromtimestamp(random.uniform(0, 2e9), random.choice(zones))),
    ]
    return random.choice(types)


def draw_type(random: Random, depth: int) -> Type:
    key, draw_key = draw_key_type(random)
    if depth == 0:
        models: list[Type] = [(Login, lambda: LOGIN), (Price, lambda: Price(Decimal("9.90")))]
        return random.choice(
            [(key, draw_key)] * 4 + [(frozenset[key], lambda: frozenset([draw_key()])), *models]
        )
    inner, draw = draw_type(random, depth - 1)
    record = make_dataclass("Record", [("one", inner), ("other", key)])

    class Row(NamedTuple):
        one: inner

    class Named(TypedDict):
        one: inner

    types: list[Type] = [
        (list[inner], lambda: [draw() for _ in range(random.randrange(3))]),
        (tuple[inner, ...], lambda: (draw(), draw())),
        (tuple[inner, set[key]], lambda: (draw(), {draw_key()})),
        (dict[key, inner], lambda: {draw_key(): draw() for _ in range(random.randrange(3))}),
        (inner | None, lambda: random.choice([draw(), None])),
        (Box[inner], lambda: Box(draw())),
        (record | Box[inner] | int, lambda: random.choice([record(draw(), draw_key()), Box(draw()), 7])),
        (Row, lambda: Row(draw())),
        (Named, lambda: {"one": draw()}),
    ]
    return random.choice(types)


@pytest.fixture
def app(url: str) -> Iterator[ponos.App]:
    warn_once.cache_clear()
    app = ponos.App(url, "p", codec=ponos.json)
    yield app
    app.close_sync()


def echo_of(app: ponos.App, hint: Any) -> ponos.TaskFunction:
    """Its result has the value, and how that looked in the handler."""

    def echo(*, value: hint) -> tuple[hint, str]:
        return value, repr(value)

    return app.task(f"echo {len(app.handlers)}", retries=0)(echo)


def sent(app: ponos.App, hint: Any, value: object) -> Any:
    echo = echo_of(app, hint)

    async def story() -> Any:
        async with app.work():
            return await (await echo.enqueue(value=value)).result(timeout=60)

    return asyncio.run(story())


def warnings(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [each.getMessage() for each in caplog.records if each.name == "ponos.values"]


def test_drawn_values_of_drawn_types_arrive_as_they_were_given(app, caplog):
    random = Random(SEED)

    async def story():
        for count in range(120):
            hint, draw = draw_type(random, count % 4)
            app.handlers.clear()
            echo = echo_of(app, hint)
            async with app.work():
                for given in (draw(), draw(), draw()):
                    back, seen = await (await echo.enqueue(value=given)).result(timeout=60)
                    assert (back, repr(back), seen) == (given, repr(given), repr(given)), (SEED, hint)

    asyncio.run(story())
    assert warnings(caplog) == []


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Login, LOGIN),
        (Box[Login], Box(LOGIN)),
        (Page[Login], Page[Login](items=[LOGIN])),
        (pydantic.SecretStr, pydantic.SecretStr("abc")),
        (Cat | Kitten, Kitten("tom", date(2020, 1, 1))),
        (Tree, Tree([Cat("tom"), Tree([])])),
        (date | datetime, NOW),
        (int | float, 1.0),
        (Literal[Color.RED], Color.RED),
        (deque[UUID], deque([UUID(int=7)])),
        (OrderedDict[int, Color], OrderedDict({1: Color.RED})),
        (Sequence[UUID], [UUID(int=7)]),
        (list[Size], [Size.HALF, Size.PAGE]),
        (int, None),
        (int, True),
        (object, [1]),
    ],
    ids=str,
)
def test_it_arrives(app, caplog, hint, value):
    assert sent(app, hint, value) == (value, repr(value))
    assert warnings(caplog) == []


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Any, NOW),
        (Any, b"bytes"),
        (dict[str, Any], {"a": {1}}),
        (Box, Box(Decimal(1))),
        (dict, {1: "one", "1": "other"}),
        (dict[tuple[int, int], int], {(1, 2): 3}),
        (str | UUID, UUID(int=7)),
        (Cat | Dog, Dog("rex")),
        (date, NOW),
        (bytes, "abcd"),
        (list[time], [time(9, tzinfo=ZoneInfo("Europe/Berlin"))]),
        (float, 2**53 + 1),
        (float, math.nan),
        (Page[float | None], Page[float | None](items=[math.inf])),
        (Cat, {}),
        (Cat, "tom"),
        (list[Cat] | None, [{}]),
        (Login, {"user_id": "seven"}),
        (Price, {}),
        (tuple[int, int], (1, 2, 3)),
        (int, NOW),
        (object, print),
    ],
    ids=str,
)
def test_it_is_refused(app, hint, value):
    with pytest.raises((TypeError, ponos.InvalidError)):
        echo_of(app, hint).enqueue(value=value)


@pytest.mark.parametrize(
    ("hint", "value", "arrived"),
    [
        (Any, (1, 2), [1, 2]),
        (dict, {1: 2}, {"1": 2}),
        (Any, Cat("tom"), {"name": "tom"}),
        (Cat, {"name": "tom"}, Cat("tom")),
        (Cat, Kitten("tom", date(2020, 1, 1)), Cat("tom")),
        (list[Cat], [Cat(7)], [Cat(7)]),
        (int, "7", "7"),
        (list[defaultdict[str, int]], [defaultdict(int)], [{}]),
        (Cat, Dog("rex"), Cat("rex")),
        (dict[datetime, int], {NOW.isoformat(): 1}, {NOW: 1}),
    ],
    ids=str,
)
def test_what_a_release_let_pass_is_warned_of_and_refused_if_strict(app, caplog, hint, value, arrived):
    assert sent(app, hint, value)[1] == repr(arrived)
    assert "the argument value" in warnings(caplog)[0]
    with pytest.raises(TypeError, match="the argument value"):
        echo_of(ponos.App(app.url, "p", strict=True), hint).payload(value=value)


#: Pairs of a hint and a value that does not fit it, which 0.2.0 delivers as it was given.
LOOSE_VALUES = [
    (dict[str, str], {"name": "Ann", "items": ["pen"]}),
    (Literal["red"], "green"),
    (Color, "green"),
    (Path, "/srv/report"),
    (UUID, "order-7"),
    (datetime, 1_700_000_000),
    (bytes, "plain text"),
    (str, ["ann"]),
    (list[str], "ann"),
    (list[str] | None, {"to": "ann"}),
    (int | str, [7]),
    (Cat | Dog, {"wings": 2}),
    (set[str], [["ann"]]),
    (Point, [1, 2, 3]),
    (Address, {"street": ["High Street"]}),
    (pydantic.HttpUrl, "/home"),
    (Cat, Cat(["tom"])),
    (list[Cat] | None, [Cat(["tom"])]),
]


@pytest.mark.parametrize(("hint", "value"), LOOSE_VALUES, ids=str)
def test_a_value_that_does_not_fit_passes_unless_strict(app, caplog, hint, value):
    assert sent(app, hint, value) == (value, repr(value))
    assert "the argument value of 'echo 0'" in warnings(caplog)[0]
    assert "the result of 'echo 0'" in warnings(caplog)[-1]
    with pytest.raises(TypeError, match="the argument value"):
        echo_of(ponos.App(app.url, "p", strict=True), hint).payload(value=value)


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (list[Color], [Color.RED, "green"]),
        (Kitten, Kitten(["tom"], date.max)),
        (int | Cat, Cat(["tom"])),
        (list[int] | list[Cat], [Cat(7)]),
    ],
    ids=str,
)
def test_what_fits_is_converted_beside_what_does_not(app, caplog, hint, value):
    assert echo_of(app, hint).payload(value=value)
    assert len(warnings(caplog)) == 1
    assert sent(app, hint, value) == (value, repr(value))


@pytest.mark.parametrize("hint", ["Unknown", "os.Unknown", "a list", [int], list[[int]]], ids=str)
def test_an_annotation_that_is_no_type_lets_all_pass(app, caplog, hint):
    @app.task
    def spread(first: hint, *others: hint, **named: hint) -> None: ...

    assert spread.payload([1], [2], last=[3]) == {"first": [1], "others": [[2]], "last": [3]}
    assert warnings(caplog) == []


def test_a_mismatch_is_logged_once_and_without_its_value(run, app, caplog):
    @app.task
    def paint(color: Color) -> msgspec.defstruct("Paint", [("color", Color)]):
        return {"color": color}

    async def story():
        async with app.work():
            for secret in ("hunter2", "swordfish"):
                assert await (await paint.enqueue(secret)).result() == {"color": secret}

    run(story())
    cure = "correct the annotation or the value"
    assert warnings(caplog) == [
        f"the argument color of 'paint': the str in place of Color passes as it is; {cure}",
        f"the result of 'paint' does not fit its type, and stays plain JSON; {cure}",
    ]


def test_a_mismatch_passes_however_its_task_was_added(run, app):
    calls = asyncio.Queue()

    @app.task
    async def paint(day: date, *colors: Color, **labels: str) -> None:
        calls.put_nowait((day, colors, labels))

    @app.task
    async def parent(job: ponos.Job[Any], name: str) -> None:
        await paint.call(job, name, date.max, Color.RED, "green", rooms=["hall"])

    stored = {"day": "9999-12-31", "colors": ["red", "green"], "rooms": ["hall"]}
    expected = (date.max, (Color.RED, "green"), {"rooms": ["hall"]})
    paint.enqueue(date.max, Color.RED, "green", rooms=["hall"])

    async def story():
        pool = (await app.open()).pool
        async with app.work():
            assert await calls.get() == expected
            await pool.enqueue("paint", stored)
            assert await calls.get() == expected
            await pool.enqueue_many("paint", [stored])
            assert await calls.get() == expected
            await (await parent.enqueue("child")).result()
            assert await calls.get() == expected
            await pool.schedule("often", "paint", stored, every=0.01)
            assert await calls.get() == expected

    run(story())


def test_a_strict_worker_declines_a_mismatch(run, url):
    app = ponos.App(url, "p", strict=True)
    echo = echo_of(app, Color)

    async def story():
        async with app.work():
            task = await (await app.open()).pool.enqueue(echo.kind, {"value": "green"})
            with pytest.raises(ponos.ConflictError, match="its payload does not fit the function"):
                await task.result()
        await app.close()

    run(story())


def test_a_typed_job_passes_a_mismatch_and_has_checkpoints_of_other_types(run, app, caplog):
    @app.task(retries=0)
    def paint(job: ponos.sync.Job[list[Color]]) -> bool:
        return job.once("count", lambda: 7) == 7 and job.payload == [Color.RED, "green"]

    async def story():
        pool = (await app.open()).pool
        async with app.work():
            assert await (await pool.enqueue("paint", ["red", "green"])).result()

    run(story())
    assert len(warnings(caplog)) == 1


def test_a_codec_passes_a_mismatch_unless_strict(app):
    client = app.open_sync().client
    cat = Cat(["tom"])
    pool = client.pool("cats", codec=ponos.json(Cat))
    with pool.work({"echo": lambda job: job.payload}):
        assert pool.enqueue("echo", cat).result(timeout=60) == cat
    strict = ponos.json(Cat, strict=True)
    with pytest.raises(TypeError, match="does not fit"):
        client.pool("strict cats", codec=strict).enqueue("echo", cat)
    with pytest.raises(ponos.InvalidError, match="does not fit"):
        strict.decode(b'{"name":["tom"]}')


def test_what_is_stored_is_plain_json(app):
    echo = echo_of(app, tuple[datetime, Decimal, bytes, set[Level], Login, Tree])
    assert echo.payload(value=(NOW, Decimal("9.90"), b"ab", {Level.LOW}, LOGIN, Tree([])))["value"] == [
        "2030-01-02T00:00:00Z",
        "9.90",
        "YWI=",
        [1],
        {"user_id": 7, "dry_run": True, "token": "abc"},
        {"children": [], "sort": "tree"},
    ]


def test_a_map_reads_what_a_release_has_stored_and_reveals_no_secret(app, caplog):
    assert ponos.json(Kitten).decode(b'{"name":["tom"],"born":"soon"}') == Kitten(["tom"], "soon")
    stored = ponos.json(Login).encode(LOGIN)
    assert (b"abc" in stored, ponos.json(Login).decode(stored).dry_run) == (False, True)
    assert "asterisks" in warnings(caplog)[-1]


def test_a_pool_without_types_warns_of_keys_that_become_text(app, caplog):
    pool = app.open_sync().pool
    pool.enqueue("a", {"1": 2})
    assert warnings(caplog) == []
    pool.enqueue("a", [{1: 2}])
    assert "arrive as str" in warnings(caplog)[0]


def test_a_job_has_results_and_kept_state_of_its_declared_type(run, app):
    @app.task
    def pay() -> Box[datetime]:
        return Box(NOW)

    @app.task(retries=0)
    def follow(job: ponos.sync.Job[Box[datetime]], name: str) -> bool:
        return job.results() == [Box(NOW)] == [job.once(name, lambda: Box(NOW))]

    @app.task
    async def colors(job: ponos.Job[set[Color]]) -> None:
        kept = job.kept or job.payload
        async for message in job:
            kept |= message
            job.keep(kept)
            job.answer(kept)

    async def story():
        pool = (await app.open()).pool
        await pool.dispatch("colors", "k", [])
        async with app.work():
            paid = await pay.enqueue()
            assert await (await follow.options(after=[paid.id]).enqueue("step")).result()
            await pool.ask("k", ["red"], 20)
        async with app.work():
            assert sorted(await pool.ask("k", ["blue"], 20)) == ["blue", "red"]

    run(story())


def test_a_finished_task_does_not_die_of_the_type_of_its_result(app, caplog):
    handlers = {
        "send": lambda _: "sent",
        "echo": lambda job: job.payload,
        "follow": lambda job: job.results(),
    }
    pool = app.open_sync().client.pool("logins", codec=ponos.json(Login))
    with pool.work(handlers):
        task = pool.enqueue("send", LOGIN)
        assert task.result(timeout=60) == "sent"
        assert pool.enqueue("follow", LOGIN, after=[task.id]).result(timeout=60) == ["sent"]
        assert pool.enqueue("echo", LOGIN).result(timeout=60) == LOGIN
    assert warnings(caplog) == []


@pytest.mark.parametrize("endless", [math.inf, timedelta.max])
def test_a_wait_may_be_endless(server, endless):
    def answer(job):
        for message in job:
            job.answer(message)

    with ponos.sync.open(server) as client:
        pool = client.pool("p")
        with pool.work({"echo": lambda job: job.payload, "answer": answer}, grace=endless):
            task = pool.enqueue("echo", b"a", time_limit=endless, wait_for_room=endless)
            assert task.result(timeout=endless) == b"a"
            pool.dispatch("answer", "k", b"", wait_for_start=endless)
            assert pool.ask("k", b"b", endless) == b"b"


IN_CHILDREN = """
import asyncio, dataclasses, datetime, ponos, ponos.sync

@dataclasses.dataclass
class Day:
    it: datetime.date

functions = ponos.App("memory://", "functions", processes=1)
handlers = ponos.App("memory://", "handlers", processes=1, codec=ponos.json(Day))

@functions.task(retries=0)
def later(job: ponos.sync.Job[Day], day: Day) -> Day:
    return max([day, *job.results()], key=lambda each: each.it)

@handlers.task(retries=0)
def year(job):
    return job.payload.it.year

async def main():
    last = Day(datetime.date.max)
    async with functions.work(), handlers.work():
        first = await later.enqueue(last)
        assert await (await later.options(after=[first.id]).enqueue(Day(datetime.date.min))).result() == last
        assert await (await later.enqueue(Day("soon"))).result() == Day("soon")
        opened = await handlers.open()
        assert await (await opened.pool.enqueue("year", last)).result() == 9999
        untyped = await opened.client.pool("handlers", codec=ponos.json)
        for pool, kind in (untyped, "year"), ((await functions.open()).pool, "later"):
            await asyncio.gather((await pool.enqueue(kind, 7)).result(), return_exceptions=True)
"""


@pytest.mark.tier("ci")
def test_child_processes_do_the_same(python, tmp_path):
    (tmp_path / "days.py").write_text(IN_CHILDREN)
    ran = python(
        "import asyncio, sys; sys.path.append(sys.argv[1]); import days; asyncio.run(days.main())", tmp_path
    )
    assert (ran.returncode, ran.stderr.count("declines a task")) == (0, 2), ran.stderr
