"""Retry policies, mailboxes, compensation and `on_dead`: on an event loop, in threads, and in child processes."""

import asyncio
import importlib
from datetime import date
from pathlib import Path

import ponos
import pytest
from ponos_testing.waiting import HANG_SECONDS


@pytest.fixture(params=["worker", "replay", "process"])
def tasks(request, monkeypatch, url):
    monkeypatch.syspath_prepend(Path(__file__).parent)
    tasks = importlib.import_module("workflow_app")
    tasks.app.processes = int(request.param == "process")
    memory = url + "&replay=always" * (request.param == "replay")
    tasks.app.url = request.getfixturevalue("server") if tasks.app.processes else memory
    yield tasks
    tasks.app.close_sync()


def with_worker(tasks, story):
    async def run():
        async with tasks.app.work():
            await story((await tasks.app.open()).pool)

    asyncio.run(asyncio.wait_for(run(), HANG_SECONDS))


@pytest.mark.parametrize("kind", ["awaited_payment", "blocking_payment"])
def test_an_error_that_is_not_retried_is_the_cause_in_each_run(tasks, kind):
    async def story(pool):
        task = await pool.enqueue(kind, None)
        assert await task.result() == 402

    with_worker(tasks, story)


def test_a_wrong_policy_is_refused(tasks):
    async def story(pool):
        for policy, text in [
            ({"retry_after": 1}, "give retries too"),
            ({"retries": 1, "retry_after": 2, "retry_after_max": 1}, "must not be shorter"),
            ({"retries": 1, "retry_if": True}, "takes a plain function"),
        ]:
            task = await pool.enqueue("misused", policy)
            with pytest.raises(ponos.ConflictError, match=text):
                await task.result()

    with_worker(tasks, story)


@pytest.mark.parametrize("kind", ["awaited_trip", "blocking_trip"])
def test_a_handler_answers_typed_messages_until_it_compensates(tasks, kind, caplog):
    early = tasks.Booking(date(2030, 1, 1))
    late = tasks.Booking(date(2030, 1, 2))

    async def story(pool):
        task = await pool.enqueue_and_notify(kind, None, "bookings", late, task_id="ann")
        await task.notify("bookings", early)
        assert await task.ask("bookings", early, HANG_SECONDS, type=tasks.Booking) == late
        await task.cancel()
        with pytest.raises(ponos.ConflictError):
            await task.result()
        info = await task.info()
        assert (info.state, info.failures) == ("cancelled", 0)
        values = {each.name: each.value for each in await task.checkpoints()}
        assert values["undo"] == b'"cancelled, enqueue"'
        assert "failed" not in caplog.text

    with_worker(tasks, story)


def test_the_function_of_on_dead_gets_the_arguments_and_the_dead_letter(tasks):
    async def story(pool):
        customer = await pool.enqueue("customer", None, task_id="customer")
        await tasks.confirm.enqueue(tasks.Booking(date(2030, 1, 1)))
        assert await customer.result() == ["confirm", 2030]

    with_worker(tasks, story)


def test_on_dead_refuses_a_function_that_is_no_task():
    with pytest.raises(ponos.InvalidError, match="on_dead takes a kind"):
        ponos.App("memory://", "p").task("send", on_dead=print)(lambda job: None)
