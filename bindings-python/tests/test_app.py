"""`ponos.App`: task functions, defaults, hooks, schedules and middleware."""

import ast
import asyncio
import functools
import pickle
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Any

import ponos
import ponos.sync
import pydantic
import pytest


@dataclass
class Point:
    x: int
    y: int


@pytest.fixture
def app(url):
    app = ponos.App(url, "p", codec=ponos.json)
    yield app
    app.close_sync()


@pytest.fixture
def add(app):
    @app.task
    def add(x: int, y: int = 10) -> int:
        return x + y

    return add


def test_a_task_function_is_enqueued_with_and_without_an_event_loop(run, app, add):
    async def story():
        async with app.work():
            task = await add.enqueue(4, y=4)
            assert (await task.result(), add.payload(4, y=4)) == (8, {"x": 4, "y": 4})
            assert await asyncio.to_thread(lambda: add.enqueue(4).result()) == 14

    run(story())
    assert (add(1, 2), add.kind, add.__name__) == (3, "add", "add")
    with pytest.raises(TypeError, match="missing a required argument: 'x'"):
        add.enqueue(y=1)


def test_an_enqueue_that_nobody_awaits_is_not_lost(run, app):
    async def story():
        done = asyncio.Event()

        @app.task
        async def tick():
            done.set()

        async with app.work():
            with pytest.raises(ponos.InvalidError, match="enqueue is awaited"):
                tick.enqueue().result()
            await done.wait()

    run(story())


def test_other_languages_write_an_object_or_an_array(run, app, add):
    async def story():
        pool = (await app.open()).pool
        async with app.work():
            for payload in ({"y": 2, "x": 1}, [1, 2]):
                assert await (await pool.enqueue("add", payload)).result() == 3
            for payload in ({"y": 2}, {"x": 1, "z": 2}, [1, 2, 3], "text", None):
                task = await pool.enqueue("add", payload, retries=1, retry_after=0.001)
                with pytest.raises(ponos.ConflictError, match="its payload does not fit the function"):
                    await task.result()
                assert (await task.info()).starts == 2

    run(story())


def test_every_sort_of_parameter_travels_and_dataclasses_are_restored(run, app):
    @app.task("all")
    async def every(
        job: ponos.Job[Any], a: Point, /, *b: Point, c: tuple[int, str], **d: Point | None
    ) -> list[Point]:
        assert (job.kind, c) == ("all", (1, "one"))
        return [a, *b, *filter(None, d.values())]

    async def story():
        async with app.work():
            one = Point(1, 2)
            task = await every.options(retries=0).enqueue(one, one, c=(1, "one"), e=one, f=None)
            assert await task.result() == [one] * 3

    run(story())
    point = {"x": 1, "y": 2}
    assert every.payload(Point(1, 2), c=(1, ""), e=None) == {"a": point, "c": [1, ""], "e": None}


class User(pydantic.BaseModel):
    born: date


def test_models_are_restored_also_within_containers(run, app):
    @app.task
    def oldest(users: dict[int, User]) -> User | None:
        return min(users[1], users[2], key=lambda user: user.born)

    async def story():
        async with app.work():
            users = {day: User(born=date(2000, 1, day)) for day in (1, 2)}
            assert await (await oldest.options(retries=0).enqueue(users)).result() == users[1]

    run(story())


def test_handlers_of_a_job_stay_as_they_are(app):
    def unpacks(function):
        @functools.wraps(function)
        def handler(job):
            return function(**job.payload)

        return handler

    def bare(anything): ...
    def typed(task: ponos.Job[int], more: int = 0): ...
    def waits(task: ponos.sync.Job[int]): ...
    def unknown(task: MailJob): ...  # noqa: F821
    def loose(task: Any): ...
    @unpacks
    def wrapped(x: int, y: int): ...

    for number, handler in enumerate(
        [bare, typed, waits, unknown, loose, wrapped, print, functools.partial(max, 1)]
    ):
        assert app.task(str(number))(handler) is handler is app.handlers[str(number)]


def test_task_functions_need_json():
    def double(x: int): ...

    app = ponos.App("memory://", "p")
    app.task(double)
    assert app.codec is ponos.json
    with pytest.raises(ponos.InvalidError, match=r"give the app codec=ponos\.json"):
        ponos.App("memory://", "p", codec=ponos.text).task(double)


def test_an_unknown_option_is_refused_where_it_is_given(app):
    for wrong in (app.task, functools.partial(ponos.App, "", ""), functools.partial(app.schedule, "", "", 0)):
        with pytest.raises(TypeError, match="unexpected keyword argument 'retry'"):
            wrong(retry=3)


def test_defaults_of_a_kind_hold_unless_a_call_gives_others(run, app):
    @app.task(retries=1, retry_after=0.001)
    def fails(x: int):
        raise ValueError(x)

    @app.task
    def parent(job):
        return job.enqueue("fails", [1])

    async def story():
        pool = (await app.open()).pool
        async with app.work():
            child = pool.task(await (await pool.enqueue("parent", 0)).result())
            tasks = [await fails.options(retries=2).enqueue(1), await fails.enqueue(1), child]
            async with ponos.open(app.url) as other:  # a program that knows nothing of the app
                foreign = await (await other.pool(app.pool, codec=ponos.json)).enqueue("fails", [1])
                tasks.append(pool.task(foreign.id))
            await asyncio.gather(*(task.result(timeout=60) for task in tasks), return_exceptions=True)
            assert [(await task.info()).starts for task in tasks] == [3, 2, 2, 2]

    run(story())


def test_an_older_program_starts_and_leaves_a_newer_schedule_as_it_is(run, url, caplog):
    async def story():
        for version in (2, 1):
            app = ponos.App(url, "p")
            app.task("k")(lambda job: None)
            app.schedule("nightly", f"kind{version}", b"", cron="@daily", schedule_version=version)
            async with app.work():
                assert [each.kind for each in await (await app.open()).pool.schedules()] == ["kind2"]
            apps.append(app)
        for app in apps:
            await app.close()

    apps = []
    run(story())
    assert '"nightly" has a newer version than 1' in caplog.text


def test_a_dead_letter_is_resumed_with_a_value_or_with_its_bytes(run, url):
    app = ponos.App(url, "p")

    @app.task(retries=0)
    async def invert(x: int):
        return 1 / x

    async def story():
        async with app.work():
            for payload in ({"x": 2}, b'{"x":2}'):
                task = (await invert.enqueue(0)).task
                with pytest.raises(ponos.ConflictError):
                    await task.result()
                await task.resume_with(payload)
                assert await task.result() == 0.5
        await app.close()

    run(story())


def test_hooks_schedules_and_options(run, url):
    app = ponos.App(url, "p", scope="shop", lease=3, versions=["tick=1"], keep_done=10)
    said, ticked = [], asyncio.Event()

    @app.task(version=1)
    async def tick(word: str):
        said.append(word)
        ticked.set()

    @app.on_start
    async def start():
        said.append("start")

    app.on_stop(lambda: said.append("stop"))
    app.on_stop(lambda: 1 / 0)
    app.schedule("often", tick.kind, tick.payload("tick"), every=1)

    async def story():
        async with app.work():
            waits = await tick.options(version=2).enqueue("never")
            await ticked.wait()
        pool = await (await app.open()).client.scope("shop").pool("p", codec=ponos.json, lease=3)
        assert [each.name for each in await pool.schedules()] == ["often"]
        assert (await waits.info()).state == "queued"
        await app.close()

    run(story())
    assert (said[0], {*said[1:-1]}, said[-1]) == ("start", {"tick"}, "stop")


def test_calls_at_the_same_time_share_one_client_and_a_failure_is_not_kept(run, app, url):
    async def story():
        app.lease = -1
        with pytest.raises((ponos.InvalidError, OverflowError)):
            await app.open()
        app.lease = None
        assert len({id(each) for each in await asyncio.gather(*(app.open() for _ in range(50)))}) == 1

    run(story())


def recording(said):
    middleware = ponos.Middleware()

    @middleware.around_enqueue
    def for_a_tenant(call):
        call.options.setdefault("tenant", "ann")
        said.append((call.method, call.kind, call.payloads))
        yield

    @contextmanager
    def outer(job):
        said.append(job.tenant)
        try:
            yield
        except ZeroDivisionError:
            said.append("caught")

    middleware.around_handler(outer)
    middleware.around_handler(lambda job: said.append("inner"))
    return middleware


RECORDED = [
    ("enqueue", "a", [0]),
    "ann",
    "inner",
    ("enqueue", "b", [1]),
    "caught",
    ("enqueue_many", "b", [2, 3]),
]


def adds_and_fails(job):
    job.enqueue("b", 1)
    return 1 / 0


async def adds_and_fails_on_loop(job):
    await job.enqueue(kind="b", payload=1)
    return 1 / 0


@pytest.mark.parametrize(
    "handler", [adds_and_fails, adds_and_fails_on_loop, lambda job: adds_and_fails_on_loop(job)]
)
def test_middleware_runs_around_the_enqueues_and_handlers_of_a_pool(run, url, handler):
    said = []

    async def story():
        async with ponos.open(url) as client:
            pool = recording(said).wrap(await client.pool("p", codec=ponos.json))
            assert isinstance(pool, ponos.Pool)
            async with pool, pool.work({"a": handler}):
                assert await (await pool.enqueue("a", 0)).result() is None
                await pool.enqueue_many("b", iter([2, 3]))

    run(story())
    assert said == RECORDED


def test_middleware_without_an_event_loop(url):
    said = []
    with ponos.sync.open(url) as client:
        pool = recording(said).wrap(client.pool("p", codec=ponos.json))
        with pool.work({"a": adds_and_fails}):
            assert pool.enqueue("a", 0).result() is None
            pool.enqueue_many("b", [2, 3])
        with pytest.raises(TypeError, match="missing 1 required positional argument: 'payload'"):
            pool.enqueue("a")
    assert said == RECORDED


def test_async_middleware_serves_only_what_is_awaited(run, app, add):
    @app.middleware.around_enqueue
    async def doubles(call):
        call.payloads[0]["x"] *= 2
        yield

    async def story():
        async with app.work():
            assert await (await add.enqueue(4, 1)).result() == 9

    run(story())
    with pytest.raises(TypeError, match="the middleware doubles cannot run around what is not awaited"):
        add.enqueue(4, 1)


def test_a_step_that_was_pickled_is_done_by_a_client_of_the_same_engine(url):
    with ponos.sync.open(url) as one, ponos.sync.open(url) as two, ponos.sync.open("memory://") as other:
        stock, sales = one.scope("shop").map("stock", codec=ponos.json), one.scope("shop").stream("sales")
        step = ponos.sync.Step().map(stock.txn().incr("pens")).publish(sales, ponos.Message("sold", b"pen"))
        copy = pickle.loads(pickle.dumps(step))
        with pytest.raises(ponos.InvalidError, match="'stock' was opened by a client with another URL"):
            other.adopt(copy)
        two.adopt(copy).commit()
        stock.sync()
        assert (stock["pens"], next(sales.reader(from_="first")).value) == (1, b"pen")


def test_the_app_uses_only_what_every_program_can_use():
    public = {*ponos.__all__, "__version__", "json", "open", "sync"}
    # The two exceptions: what `hosting` gathers for it, and the escaping that both logs share.
    public |= {"hosting", "log_text", "system"}
    nodes = [
        node
        for file in Path(ponos.app.__file__).parent.glob("*.py")
        for node in ast.walk(ast.parse(file.read_text()))
    ]
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and (node.level > 1 or (node.module or "").startswith("ponos")):
            assert {each.name for each in node.names} <= public, ast.unparse(node)
        if isinstance(node, ast.Import):
            assert not any(each.name.startswith("ponos") for each in node.names)
    attributes = [node for node in nodes if isinstance(node, ast.Attribute)]
    own = {node.attr for node in attributes if isinstance(node.ctx, ast.Store)}
    own |= {node.name for node in nodes if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)}
    private = {node.attr for node in attributes if node.attr[0] == "_" and node.attr[1] != "_"}
    assert private - own == {"_exit"}  # of `os`
