"""What Python adds to a declared workflow: classes of errors, types of stored values, and the check of replays."""

import asyncio
import uuid
from dataclasses import dataclass

import ponos
import pydantic
import pytest
from ponos_testing.waiting import HANG_SECONDS

WORKFLOW = {"order": {"workflow": True, "retries": 1, "retry_after": 0.001}}


class DeclinedError(Exception):
    def __init__(self, code):
        super().__init__(f"declined: {code}")
        self.code = code


@dataclass
class Receipt:
    cents: int


def run(story, query=""):
    async def main():
        async with ponos.open(f"memory://{uuid.uuid4().hex}{query}") as client:
            return await story(client, await client.pool("orders", codec=ponos.json))

    return asyncio.run(asyncio.wait_for(main(), HANG_SECONDS))


async def reaches(task, *states):
    while (info := await task.info()).state not in states:
        await asyncio.sleep(0.01)
    return info


def test_the_first_run_gets_the_copy_of_an_error_with_its_class():
    raised, caught = [], []

    def charge():
        raised.append(DeclinedError("lost_card"))
        raise raised[-1]

    async def order(job):
        try:
            await job.once("charge", charge)
        except DeclinedError as error:
            caught.append(error)
            await job.once("apologise", lambda: None)
            raise

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            return await reaches(await pool.enqueue("order", None), "dead")

    assert run(story, "?replay=always").failures == 1
    assert len(raised) == 2
    assert len(caught) > 1 and {error.code for error in caught} == {"lost_card"}
    assert not any(error is each for error in caught for each in raised)


@pytest.mark.parametrize(
    ("option", "is_conflict", "other_errors", "state"),
    [
        ("workflow", False, [], "cancelled"),
        ("compensates", True, [], "cancelled"),
        ("workflow", False, [OSError("no refund")], "dead"),
        ("compensates", True, [OSError("no refund")], "dead"),
    ],
)
def test_a_cancel_has_its_own_class_and_counts_only_alone(option, is_conflict, other_errors, state):
    caught = []

    async def order(job):
        try:
            await job.wait("payment")
        except ponos.TaskCancelledError as cancel:
            caught.append(cancel)
            if other_errors:
                raise other_errors[0] from cancel
            raise

    async def story(_, pool):
        async with pool.work({"order": order}, defaults={"order": {option: True, "retries": 0}}):
            task = await pool.enqueue("order", None)
            await reaches(task, "waiting")
            await task.cancel()
            return await reaches(task, "cancelled", "dead")

    assert run(story, "?replay=always").state == state
    assert isinstance(caught[0], ponos.ConflictError) == is_conflict
    assert caught[0].kind == ("conflict" if is_conflict else "task_cancelled")


def test_a_value_that_cannot_be_decoded_stops_the_task_and_no_except_sees_it():
    effects = []

    async def order(job):
        try:
            await job.wait("receipt", type=Receipt)
        except Exception:
            await job.once("refund", lambda: effects.append("refund"))
            raise

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            await task.signal("receipt", {"euros": 5})
            return await reaches(task, "diverged", "dead")

    info = run(story)
    assert (info.state, effects) == ("diverged", [])
    assert 'cannot read the stored value of "receipt"' in info.error


def test_an_accepted_divergence_gives_the_handler_the_error_of_a_value():
    async def order(job):
        try:
            await job.wait("receipt", type=Receipt)
        except ponos.InvalidError:
            await job.once("ask again", lambda: None)
        await job.sleep("later", 0.001)

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            await task.signal("receipt", "five")
            await reaches(task, "diverged")
            await task.resume(accept_divergence=True)
            await task.result()

    run(story, "?replay=always")


def test_a_message_of_the_wrong_type_is_an_error_in_every_run():
    async def order(job):
        numbers = []
        while 0 not in numbers:
            try:
                numbers.append(await job.next_message("add", type=int))
            except ponos.InvalidError:
                numbers.append(None)
            await job.once(f"note {len(numbers)}", lambda: None)
        return numbers

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            for message in (1, "two", 3, 0):
                await task.notify("add", message)
            return await task.result()

    assert run(story, "?replay=always") == [1, None, 3, 0]


def test_giving_up_inside_a_step_ends_the_run():
    effects = []

    async def order(job):
        await job.once("charge", lambda: job.give_up("the card is declined"))
        await job.once("ship", lambda: effects.append("ship"))

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            return await reaches(await pool.enqueue("order", None), "dead", "done")

    assert "the card is declined" in run(story).error
    assert effects == []


def test_the_errors_of_pydantic_and_of_a_timeout_keep_their_class():
    class Answer(pydantic.BaseModel):
        cents: int

    async def order(job):
        with pytest.raises(ponos.TimeoutError):
            await job.once("ask", asyncio.Event().wait, timeout=0.001)
        with pytest.raises(pydantic.ValidationError) as caught:
            await job.once("parse", lambda: Answer(cents="many"))
        return [[each["type"], *each["loc"]] for each in caught.value.errors()]

    async def story(_, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            return await (await pool.enqueue("order", None)).result()

    assert run(story, "?replay=always") == [["int_parsing", "cents"]]


def test_again_ends_the_run_of_an_apps_workflow():
    app = ponos.App(f"memory://{uuid.uuid4().hex}", "orders", codec=ponos.json)
    effects = []

    @app.workflow
    async def count(job: ponos.Job[int]) -> None:
        if job.payload < 2:
            job.again(job.payload + 1)
        await job.once("report", lambda: effects.append(job.payload))

    async def story():
        async with app.work():
            await (await (await app.open()).pool.enqueue("count", 0)).result(timeout=HANG_SECONDS)
        await app.close()

    asyncio.run(story())
    assert effects == [2]


@pytest.mark.tier("ci")
def test_new_code_is_checked_on_exported_tasks_without_effects(tmp_path):
    effects = []

    def code(first_step):
        async def order(job):
            await job.once(first_step if job.payload == "edited" else "charge", lambda: effects.append(1))
            await job.wait("packed")
            await job.once("ship", lambda: effects.append(2))

        return {"order": order}

    async def export(client, pool):
        async with pool.work(code("charge"), defaults=WORKFLOW):
            tasks = [await pool.enqueue("order", payload) for payload in ("edited", "same", "packed")]
            for task in tasks:
                await reaches(task, "waiting")
        await tasks[2].signal("packed", True)
        await pool.pause(kind="order")
        await pool.limit_queue(waiting=5)
        await pool.limit_kind("order", rate=1, period=3600.0)
        await client.export_scope("orders", tmp_path / "orders.ponos")
        return tasks[0].id

    async def check():
        async with ponos.open(f"memory://{uuid.uuid4().hex}?replay=check") as client:
            await client.import_scope("orders", tmp_path / "orders.ponos")
            pool = await client.pool("orders", codec=ponos.json)
            with pytest.raises(ponos.InvalidError, match="only workflows"):
                await pool.work(code("charge v2"))
            async with pool.work(code("charge v2"), defaults=WORKFLOW):
                return await pool.check_replays()

    edited = run(export)
    [diverged] = asyncio.run(asyncio.wait_for(check(), HANG_SECONDS))
    assert diverged.id == edited
    assert '"charge v2"' in diverged.error
    assert effects == [1, 1, 1]


@pytest.mark.tier("ci")
def test_a_diverged_workflow_rests_although_no_task_of_its_pool_has_ever_waited():
    def code(step):
        async def order(job):
            await job.once(step, lambda: None)
            job.postpone(600.0)

        return {"order": order}

    async def story(client, pool):
        async with pool.work(code("charge"), defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            await reaches(task, "delayed")
        async with pool.work(code("charge v2"), defaults=WORKFLOW) as worker:
            await pool.resume_where(state="delayed")
            await reaches(task, "diverged")
            while worker.running:
                await asyncio.sleep(0.01)
            assert (await task.info()).starts == 2

    run(story)


def test_is_new_is_false_before_the_step_at_which_a_retried_task_has_failed():
    def refuse():
        raise DeclinedError("timeout")

    async def old(job):
        await job.once("reserve", lambda: None)
        await job.once("charge", refuse)

    async def new(job):
        await job.once("reserve", lambda: None)
        before = await job.is_new("cents")
        await job.once("charge", lambda: None)
        return [before, await job.is_new("receipt")]

    async def story(client, pool):
        async with pool.work({"order": old}, defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            await reaches(task, "dead")
        async with pool.work({"order": new}, defaults=WORKFLOW):
            await task.resume()
            return await task.result()

    assert run(story) == [False, True]


def test_a_rename_behind_the_token_of_its_step_is_refused():
    async def order(job):
        job.token_of("charge card")
        with pytest.raises(ponos.InvalidError, match="take its token"):
            job.rename("charge", "charge card")

    async def story(client, pool):
        async with pool.work({"order": order}, defaults=WORKFLOW):
            await (await pool.enqueue("order", None)).result()

    run(story)


def test_a_retried_workflow_does_not_take_a_task_that_has_reused_the_id_of_its_child():
    async def report(job):
        if job.payload == "ann":
            raise DeclinedError("down")
        return job.payload

    async def order(job):
        return await job.call("report", "report", "ann", task_id="report", retries=0)

    async def story(client, pool):
        async with pool.work({"order": order, "report": report}, defaults=WORKFLOW):
            task = await pool.enqueue("order", None)
            await reaches(task, "dead")
            await (await pool.enqueue("report", "bob", task_id="report", reuse_id=True)).result()
            with pytest.raises(ponos.ConflictError):
                await task.resume()
                await task.result()

    run(story)


async def ask_both(job):
    # Without it, the first step may end before the second begins. They would then be steps in a row.
    both_run = asyncio.Barrier(2)
    await asyncio.gather(job.once("ask hotel", both_run.wait), job.once("ask inn", both_run.wait))


async def ask_and_pause(job):
    await job.once("ask inn", lambda: None)
    await asyncio.sleep(0.05)


async def ask_one(job):
    await job.once("ask inn", lambda: None)


@pytest.mark.parametrize("ask", [ask_one, ask_both, ask_and_pause])
def test_a_step_is_required_although_it_was_interrupted(ask):
    """The test chooses the winner, as two timers after the offers would."""
    booked, has_booked = [], asyncio.Event()

    def order_with(winner):
        async def book():
            booked.append(winner)
            if len(booked) == 1:
                has_booked.set()
                await asyncio.Event().wait()

        async def order(job):
            await ask(job)
            await job.once(f"book {winner}", book)

        return {"order": order}

    async def story(_, pool):
        async with pool.work(order_with("hotel"), defaults=WORKFLOW, grace=0.001):
            task = await pool.enqueue("order", None)
            await has_booked.wait()
        async with pool.work(order_with("inn"), defaults=WORKFLOW):
            stopped = await reaches(task, "diverged", "done")
        assert (stopped.state, booked) == ("diverged", ["hotel"])
        assert "book hotel" in stopped.error
        async with pool.work(order_with("hotel"), defaults=WORKFLOW):
            await task.result()

    run(story)
    assert booked == ["hotel", "hotel"]


def test_an_interrupted_step_runs_again_although_its_handler_ends_without_waiting_for_it():
    shipments, has_failed = [], asyncio.Event()

    async def ship():
        shipments.append("begun")
        if len(shipments) == 1:
            await asyncio.Event().wait()
        shipments.append("ended")

    async def mail():
        raise DeclinedError("no address")

    async def order(job):
        try:
            await asyncio.gather(job.once("ship", ship), job.once("mail", mail, retries=0))
        except DeclinedError:
            has_failed.set()
            if not is_second_run:
                await asyncio.Event().wait()

    async def story(_, pool):
        nonlocal is_second_run
        async with pool.work({"order": order}, defaults=WORKFLOW, grace=0.001):
            task = await pool.enqueue("order", None)
            await has_failed.wait()
        is_second_run = True
        async with pool.work({"order": order}, defaults=WORKFLOW):
            await task.result()
        assert shipments == ["begun", "begun", "ended"]

    is_second_run = False
    run(story)
