"""The guide's programs in Python and SQL, and what it says of tasks that the pool cannot take."""

import asyncio
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import guide
import ponos.sync
import psycopg
import pytest
from ponos_testing.pages import block
from ponos_testing.waiting import HANG_SECONDS, until
from shop import Shop

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def load(shop: Shop, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[str], Any]]:
    """Imports a file of the guide."""
    guide.write_files("python", tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("DATABASE_URL", shop.url)
    app = import_module("tasks").app
    yield import_module
    app.close_sync()
    for file in tmp_path.glob("*.py"):
        sys.modules.pop(file.stem, None)


def test_each_recipe_adds_an_order_and_its_task(shop: Shop, load: Any) -> None:
    load("with_psycopg")
    load("with_sqlalchemy").engine.dispose()
    load("with_asyncpg")
    shop.sql(block("docs/transactions.md", "sql", "order.sql"))
    guide.check_invoices(shop, 4)


def test_a_payment_is_published_and_wakes_its_task(shop: Shop, load: Any) -> None:
    shop.work(ship=lambda job: job.wait("paid"))
    shipping = shop.pool.enqueue("ship", None)
    until(lambda: shipping.info().state == "waiting")
    load("paying").record_payment(shop.connect(), 7, shop.stream, shipping)
    assert shipping.result(timeout=HANG_SECONDS) is True
    shop.wait_until_applied()
    assert [event.value for event in shop.events()] == [{"order": 7}]


def test_a_handler_that_runs_twice_changes_its_table_once(shop: Shop, load: Any) -> None:
    charge, app = load("charging").charge, load("tasks").app
    attempts = []

    @app.middleware.around_handler
    def fail_after_first_commit(job: ponos.Job[Any]) -> Iterator[None]:
        yield
        attempts.append((job.attempt, shop.sql("SELECT order_id FROM payments")))
        if job.attempt == 1:
            raise ConnectionError

    async def work() -> None:
        async with app.work():
            task = await charge.options(retry_after=0.01).enqueue(7)
            await task.result(timeout=HANG_SECONDS)

    asyncio.run(work())
    assert attempts == [(1, [7]), (2, [7])]


def test_a_second_run_waits_for_the_first_and_takes_over_after_its_rollback(shop: Shop, load: Any) -> None:
    charge, first = load("charging").charge, shop.connect()
    with ThreadPoolExecutor() as threads:
        for order, end in [(1, "COMMIT"), (2, "ROLLBACK")]:
            job = SimpleNamespace(id=f"t.{order}", token_of=lambda _: "1-0123456789abcdef")
            first.execute("BEGIN")
            assert first.execute(
                "SELECT ponos.once_per_task(%s, %s)", [job.id, job.token_of("charge")]
            ).fetchone() == (True,)
            second = threads.submit(charge, job, order)
            until(
                lambda: shop.sql("SELECT pid FROM pg_locks WHERE locktype = 'transactionid' AND NOT granted")
            )
            first.execute(end)
            second.result()
    assert shop.sql("SELECT order_id FROM payments") == [2]


def test_a_task_is_found_from_its_commit_on(shop: Shop) -> None:
    def add(x: int) -> None: ...

    connection = shop.connect()
    with connection.transaction():
        task = shop.app().task(add).enqueue_in(connection, 1)
        with pytest.raises(ponos.NotFoundError):
            task.result(timeout=HANG_SECONDS)
    assert (task.info().state, task.is_new) == ("queued", False)


def test_no_committed_task_is_dropped(shop: Shop) -> None:
    connection = shop.connect()

    def submit(**options: Any) -> ponos.sync.Task[Any]:
        statement = shop.pool.enqueue_statement("invoice", "second", **options)
        return shop.pool.task(ponos.sync.submit(connection, statement))

    with pytest.raises(psycopg.errors.UndefinedObject, match='there is no pool "shpo"'):
        connection.execute("SELECT ponos.enqueue('shpo', 'invoice', 7)")
    shop.pool.enqueue("invoice", "first", task_id="7", unique="daily")
    assert submit(task_id="7").payload() == "first"
    for options, reason in [({"unique": "daily"}, "unique"), ({"after": ["t.absent"]}, "is unknown")]:
        info = submit(**options).info()
        assert info.state == "dead"
        assert reason in info.error

    debounced = [submit(unique="latest", debounce=HANG_SECONDS) for _ in range(2)]
    assert debounced[0].info().state == "delayed"
    with pytest.raises(ponos.NotFoundError):
        debounced[1].info()

    shop.pool.limit_queue(waiting=1)
    shop.pool.enqueue("invoice", "first")
    with pytest.raises(ponos.LimitedError):
        shop.pool.enqueue("invoice", "second")
    assert submit().info().state == "queued"

    ponos.sync.submit(connection, shop.pool.task("t.absent").signal_statement("paid", True))
    shop.wait_until_applied()
    assert shop.sql("SELECT ponos.discard_refused(id) FROM ponos.requests WHERE refused <> ''") == [True]

    shop.client.close()
    [id] = shop.sql("SELECT ponos.enqueue('shop', 'invoice', 7)")
    assert shop.sql("SELECT state FROM ponos.tasks WHERE id = %s", id) == ["submitted"]
    assert shop.app(codec=ponos.json).open_sync().pool.task(id).payload() == 7
