"""Compensation, mailboxes and the records of finished tasks."""

import asyncio
import time
from contextlib import suppress

import ponos
import pytest
from ponos_testing.waiting import until_async
from shop import in_shop, until_state

pytestmark = pytest.mark.tier("ci")

COMPENSATES = {"order": {"compensates": True}}


@pytest.mark.parametrize(("cause", "end"), [("cancelled", "cancelled"), ("expired", "dead")])
@pytest.mark.parametrize("local_url", ["memory://?clock=test", "memory://?clock=test&replay=always"])
@in_shop
async def test_a_waiting_saga_undoes_its_steps_and_cancels_its_child(shop, local_url, cause, end):
    async def order(job):
        await shop.step(job, "reserve")
        try:
            await asyncio.gather(job.wait("approval"), job.call("parcel", "parcel", 1, task_id="parcel"))
        except ponos.ConflictError:
            await job.sleep("grace", 0.01)
            await shop.step(job, f"release, {job.cancel_cause}")
            raise
        await shop.step(job, "ship")

    await shop.pool.work({"order": order}, defaults=COMPENSATES)
    task = await shop.pool.enqueue("order", 1, expires=3600)
    await until_state(task, "waiting")
    await (task.cancel() if cause == "cancelled" else shop.client.advance(3601))
    await until_state(task, end)
    assert shop.steps_done() == {"reserve": 1, f"release, {cause}": 1}
    assert (await shop.pool.task("t.parcel").info()).state == "cancelled"


@in_shop
async def test_a_running_step_ends_before_the_compensation_and_a_failed_one_is_retried(shop, engine):
    has_begun = asyncio.Event()
    may_end = asyncio.Event()

    async def charge():
        has_begun.set()
        await may_end.wait()

    async def order(job):
        await job.once("charge", charge)
        try:
            await job.wait("approval")
        except ponos.ConflictError:
            await shop.step(job, "refund")
            raise

    shop.down = {"refund"}
    await shop.pool.work({"order": order}, defaults=COMPENSATES)
    task = await shop.pool.enqueue("order", 1, retries=0)
    await has_begun.wait()
    await task.cancel()
    may_end.set()
    await until_state(task, "dead")
    shop.down = set()
    await task.resume()
    await until_state(task, "cancelled")
    assert shop.steps_done() == {"refund": 1}


async def cancel_itself(shop, job):
    """With `replay=always`, the next call is in a run that knows of the cancel."""
    await job.once("meanwhile", shop.pool.task(job.id).cancel)


@pytest.mark.parametrize("tolerated", [(), (ponos.ConflictError,)])
@pytest.mark.parametrize("local_url", ["memory://?replay=always"])
@in_shop
async def test_a_cancel_skips_no_compensation_of_another_error(shop, local_url, tolerated):
    async def order(job):
        try:
            await shop.step(job, "charge", retries=0)
        except ponos.ConflictError:
            await cancel_itself(shop, job)
            with suppress(*tolerated):
                await shop.step(job, "apologise")
            await job.call("release", "release", 1)
            raise

    async def release(job):
        await shop.step(job, "release")

    shop.down = {"charge"}
    await shop.pool.work({"order": order, "release": release}, defaults=COMPENSATES)
    await until_state(await shop.pool.enqueue("order", 1), "dead")
    assert shop.steps_done() == {"release": 1, "apologise": 1}


@pytest.mark.parametrize("local_url", ["memory://?replay=always"])
@in_shop
async def test_a_harmless_earlier_error_does_not_swallow_a_cancel(shop, local_url):
    async def order(job):
        with suppress(ConnectionError):
            await shop.step(job, "coupon")
        try:
            await cancel_itself(shop, job)
            await shop.step(job, "charge")
        except ponos.ConflictError:
            await shop.step(job, "release")
            raise

    shop.down = {"coupon"}
    await shop.pool.work({"order": order}, defaults=COMPENSATES)
    await until_state(await shop.pool.enqueue("order", 1), "cancelled")
    assert shop.steps_done() == {"release": 1}


async def in_task_group(*branches):
    async with asyncio.TaskGroup() as group:
        for branch in branches:
            group.create_task(branch)


@pytest.mark.parametrize(("join", "end"), [(asyncio.gather, "cancelled"), (in_task_group, "dead")])
@in_shop
async def test_the_slower_of_two_compensations_is_not_lost_in_silence(shop, local_url, join, end):
    is_slow_one_running = asyncio.Event()
    has_returned = asyncio.Event()

    async def slow_refund():
        is_slow_one_running.set()
        await has_returned.wait()

    async def branch(job, name, refund):
        try:
            await job.wait(name)
        except ponos.ConflictError:
            await job.once(f"refund {name}", refund)
            await shop.step(job, f"release {name}")
            raise

    async def order(job):
        try:
            await join(branch(job, "fast", is_slow_one_running.wait), branch(job, "slow", slow_refund))
        except ponos.ConflictError:
            has_returned.set()
            raise

    await shop.pool.work({"order": order}, defaults=COMPENSATES)
    task = await shop.pool.enqueue("order", 1)
    await until_state(task, "waiting")
    await task.cancel()
    with pytest.raises(ponos.ConflictError, match="was cancelled" if end == "cancelled" else "was cut off"):
        await task.result()
    assert shop.steps_done()["release slow"] == (end == "cancelled")


@in_shop
async def test_a_message_that_starts_a_task_goes_to_the_successor_of_a_cancelled_one(shop, engine):
    async def order(job):
        await job.sleep("pause", job.payload)
        return await job.next_message("add")

    await shop.pool.work({"order": order}, defaults=COMPENSATES)
    task = await shop.pool.enqueue("order", 3600, task_id="ann")
    await until_state(task, "waiting")
    await task.cancel()
    successor = await shop.pool.enqueue_and_notify("order", 0, "add", "a pen", task_id="ann")
    assert await successor.result() == "a pen"


@in_shop
async def test_requests_are_answered_in_order_while_their_task_begins_again(shop, engine):
    async def cart(job):
        items = job.payload
        for _ in range(7):
            items = [*items, await job.next_message("add")]
            job.answer_to("add", items)
        job.again(items)

    await shop.pool.work({"cart": cart})
    task = await shop.pool.enqueue("cart", [])
    answers = await asyncio.gather(*(task.ask("add", item, 60) for item in range(30)))
    whole = max(answers, key=len)
    assert sorted(whole) == list(range(30))
    assert answers == [whole[: whole.index(item) + 1] for item in range(30)]


@in_shop
async def test_no_message_is_lost_to_a_task_that_ends_while_senders_start_it(shop, engine):
    seen = []

    async def digest(job):
        async def note():
            seen.append(message)

        for count in range(3):
            message = await job.next_message("news", timeout=0)
            if message is None:
                return
            await job.once(f"note {count}", note)

    async def send(sender):
        for number in range(15):
            await shop.pool.enqueue_and_notify("digest", None, "news", [sender, number], task_id="ann")

    await shop.pool.work({"digest": digest})
    await asyncio.gather(*map(send, range(3)))
    await until_async(lambda: len(seen) >= 45, lambda: f"45 messages, not {len(seen)}")
    for sender in range(3):
        assert [number for other, number in seen if other == sender] == list(range(15))


@in_shop
async def test_records_are_bounded_and_plain_tasks_push_out_no_workflow(shop, engine):
    async def order(job):
        await shop.step(job, "charge")

    async def mail(job):
        return "sent"

    async def finished(kind):
        task = await shop.pool.enqueue(kind, "x" * 4_000)
        await task.result()
        return task

    await shop.pool.work({"order": order, "mail": mail}, keep_record_bytes=32_000)
    first_order = await finished("order")
    mails = [await finished("mail") for _ in range(10)]
    payloads = await asyncio.gather(*(mail.payload() for mail in mails), return_exceptions=True)
    assert [type(payload) for payload in payloads] == 7 * [ponos.NotFoundError] + 3 * [str]
    assert await mails[0].result() == "sent"
    assert [step.name for step in await first_order.checkpoints()] == ["charge"]
    for _ in range(3):
        await finished("order")
    assert await first_order.checkpoints() == []


@in_shop
async def test_a_replay_starts_the_loser_of_a_race_although_the_winner_is_there_at_once(shop, local_url):
    async def order(job):
        loser = asyncio.ensure_future(job.wait("never"))
        await job.wait("packed")
        loser.cancel()
        await shop.step(job, "reserve")

    async def both_wait():
        return len(await task.checkpoints()) == 2

    worker = await shop.pool.work({"order": order}, defaults={"order": {"workflow": True}})
    task = await shop.pool.enqueue("order", 1)
    await until_async(both_wait, "both waits")
    await worker.close()
    await task.signal("packed", True)
    await shop.pool.work({"order": order}, defaults={"order": {"workflow": True}})
    await until_state(task, "done")


@pytest.mark.tier("long")
@in_shop
async def test_a_replay_of_a_race_does_not_diverge_while_the_event_loop_is_blocked(shop, local_url):
    is_replay, replays = False, []

    async def order(job):
        if is_replay:
            replays.append(job.id)
        loser = asyncio.ensure_future(job.wait("never"))
        await job.sleep("pause", 0.05)
        if is_replay:
            time.sleep(5)  # noqa: ASYNC251 - longer than a replay waits for the cancel of a loser
        loser.cancel()
        await shop.step(job, "reserve")
        await job.wait("packed")

    worker = await shop.pool.work({"order": order}, defaults={"order": {"workflow": True}})
    task = await shop.pool.enqueue("order", 1)
    await until_async(shop.steps_done, "the step")
    await until_state(task, "waiting")
    await worker.close()
    # On a slow machine, the first worker may have suspended the task during its sleep, and so have run it twice.
    is_replay = True
    await task.signal("packed", True)
    await shop.pool.work({"order": order}, defaults={"order": {"workflow": True}})
    await task.result()
    assert len(replays) == 1
