"""An operator follows the advice of `doctor` and `why`, and the effects are counted."""

import asyncio

import ponos
import pytest
from ponos_testing.waiting import until_async
from shop import in_shop, until_state

WORKFLOW_COUNT = 200


def three_generations(shop, retries=1):
    async def label(job):
        await shop.step(job, "weigh")
        await shop.step(job, "print", retries=retries)

    async def parcel(job):
        await shop.step(job, "pack")
        await job.call("label", "label", job.payload, retry_after=0.01, retry_after_max=0.2)

    async def order(job):
        await shop.step(job, "charge")
        await job.wait("approval")
        await job.call("parcel", "parcel", job.payload)
        await shop.step(job, "ship")

    return {"order": order, "parcel": parcel, "label": label}


async def place_order(shop, number=1):
    task = await shop.pool.enqueue("order", number)
    await task.signal("approval", True)
    return task


def assert_each_once(shop, orders):
    assert shop.steps_done() == dict.fromkeys(["charge", "pack", "weigh", "print", "ship"], orders)
    assert set(shop.effects.values()) == {1}
    assert {len(tokens) for tokens in shop.tokens.values()} == {1}


@in_shop
async def test_one_retry_ends_an_outage_under_many_workflows(shop, engine):
    shop.down = {"print"}
    await shop.pool.work(three_generations(shop))
    await asyncio.gather(*(place_order(shop, number) for number in range(WORKFLOW_COUNT)))
    await shop.until_count("dead", 3 * WORKFLOW_COUNT)
    (cause,) = {group.error_pattern for group in await shop.pool.error_groups()}
    assert cause == "ConnectionError: the service is down for order …"

    shop.down = set()
    if engine.url.startswith("memory"):
        await shop.pool.resume_where(error_pattern=cause)
    else:
        (problem,) = await shop.problems()
        assert "600 dead tasks" in problem["reason"]
        assert "the service is down" in problem["reason"]
        assert problem["remedy"].startswith("fix the cause and retry them")
        await shop.retry("--error-pattern", cause, "--yes")
    await shop.until_count("done", 3 * WORKFLOW_COUNT)
    assert_each_once(shop, WORKFLOW_COUNT)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("kind", ["order", "parcel", "label"])
@in_shop
async def test_the_retry_of_any_generation_repairs_all(shop, local_url, kind):
    shop.down = {"print"}
    await shop.pool.work(three_generations(shop))
    order = await place_order(shop)
    await until_state(order, "dead")
    (dead,) = (await shop.pool.find(kind=kind)).tasks
    assert (await shop.pool.task(dead.id).why()).remedy.startswith("fix the cause and retry the task")
    shop.down = set()
    await shop.retry(dead.id)
    await order.result()
    assert_each_once(shop, 1)


@in_shop
async def test_a_failing_step_is_shown_until_it_succeeds(shop, local_url):
    shop.down = {"print"}
    await shop.pool.work(three_generations(shop, retries=10_000))
    order = await place_order(shop)
    await until_async(shop.problems)
    (problem,) = await shop.problems()
    assert problem["reason"].startswith("a step fails in 1 task: ConnectionError")
    assert "they go on by themselves" in problem["remedy"]
    assert sum(kind.failed_total for kind in (await shop.pool.info()).kinds) >= 2
    shop.down = set()
    await order.result()
    assert await shop.problems() == []
    assert_each_once(shop, 1)
    label = shop.pool.task(problem["task"])
    assert (await label.checkpoints())[-1].failures >= 2
    assert list((await label.plan_resume(forget=["print"])).repeated) == ["print"]


@in_shop
async def test_a_retry_ends_the_long_pause_of_a_step(shop, local_url):
    async def order(job):
        await shop.step(job, "reserve")
        await shop.step(job, "charge", retries=3)
        await job.sleep("cool-off", 3600)

    shop.down = {"charge"}
    await shop.pool.work({"order": order})
    task = await shop.pool.enqueue("order", 1, retry_after=3600)
    await until_state(task, "waiting")
    assert "retry the task" in (await task.why()).remedy
    assert "the service is down" in (await task.info()).error
    shop.down = set()
    await shop.retry("--state", "waiting", "--error", "is down", "--yes")
    await until_state(task, "waiting")
    assert shop.steps_done() == {"reserve": 1, "charge": 1}
    assert await shop.pool.error_groups() == []


async def failed_saga(shop, passes_error_on):
    """Its child has failed, and it has run a step because of that."""

    async def order(job):
        await shop.step(job, "reserve")
        try:
            await job.call("pay", "pay", job.payload, retries=0)
        except ponos.ConflictError:
            await shop.step(job, "react")
            if passes_error_on:
                raise
        await shop.step(job, "ship")

    async def pay(job):
        await shop.step(job, "authorise")
        await shop.step(job, "card")

    shop.down = {"card", "ship"}
    await shop.pool.work({"order": order, "pay": pay})
    task = await shop.pool.enqueue("order", 1, retries=0)
    await until_state(task, "dead")
    shop.down = set()
    return task


@in_shop
async def test_a_child_that_was_replaced_by_another_step_is_not_retried(shop, local_url):
    task = await failed_saga(shop, passes_error_on=False)
    await shop.retry("--all", "--yes")
    await task.result()
    assert "only by its id" in await shop.retry("--all", "--forget-errors", "--yes")
    (problem,) = await shop.problems()
    (child,) = (await shop.pool.find(state="dead")).tasks
    assert f'delete the task "{child.id}"' in problem["remedy"]
    code, _, notes = await shop.command("retry", "orders", child.id, "--dry-run")
    assert (code, (await shop.pool.task(child.id).info()).state) == (0, "dead")
    assert "has gone on or ended without it" in notes
    await shop.pool.task(child.id).delete()
    assert await shop.problems() == []
    assert shop.steps_done() == {"reserve": 1, "authorise": 1, "react": 1, "ship": 1}


@pytest.mark.parametrize("flags", [["--forget", "pay"], ["--forget-errors"]])
@in_shop
async def test_an_error_that_a_step_has_followed_is_retried_only_on_request(shop, local_url, flags):
    task = await failed_saga(shop, passes_error_on=True)
    assert 'otherwise forget "pay" in the retry' in (await task.why()).remedy
    assert not [problem for problem in await shop.problems() if "delete" in problem["remedy"]]
    await task.resume()
    await until_state(task, "dead")
    code, _, notes = await shop.command("retry", "orders", task.id, "--from", "pay", "--dry-run")
    assert (code, (await task.info()).state) == (0, "dead")
    assert 'repeats 1 finished step ("react")' in notes
    await shop.retry("--kind", "order", *flags, "--yes")
    await task.result()
    assert shop.steps_done() == {"reserve": 1, "authorise": 1, "react": 1, "card": 1, "ship": 1}


@in_shop
async def test_a_saga_that_has_undone_its_steps_runs_again_as_a_new_task(shop, local_url):
    task = await failed_saga(shop, passes_error_on=True)
    assert "run the task again as a new one" in (await task.why()).remedy
    code, _, notes = await shop.command("retry", "orders", task.id, "--as-new")
    assert code == 1
    assert '"reserve", "react"' in notes
    await shop.retry(task.id, "--as-new", "--yes")
    await shop.until_count("done", 2)
    assert shop.steps_done() == {"reserve": 2, "authorise": 2, "react": 1, "card": 1, "ship": 1}


@in_shop
async def test_a_deleted_child_is_started_anew_only_by_its_name(shop, local_url):
    shop.down = {"print"}
    await shop.pool.work(three_generations(shop))
    task = await shop.pool.enqueue("parcel", 1)
    await until_state(task, "dead")
    await shop.pool.delete_where(state="dead", kind="label")
    assert 'which repeats its steps, forget "label"' in (await task.why()).remedy
    shop.down = set()
    assert '"label"' in await shop.retry(task.id, "--forget", "label")
    await task.result()
    assert shop.steps_done() == {"pack": 1, "weigh": 2, "print": 1}


@in_shop
async def test_a_parent_that_still_waits_gets_the_result_of_its_retried_child(shop, local_url):
    async def order(job):
        await job.start("label", "label", job.payload)
        await job.wait("approval")
        await job.join("label")

    shop.down = {"print"}
    await shop.pool.work({**three_generations(shop, retries=0), "order": order})
    task = await shop.pool.enqueue("order", 1)
    await task.signal("aproval", True)
    await shop.until_count("dead", 1)
    shop.down = set()
    assert (await shop.pool.resume_where(kind="label")).changed == 1

    async def names_the_misspelt_signal():
        return 'it has got "aproval", for which it does not wait' in (await task.why()).reason

    await until_async(names_the_misspelt_signal)
    await task.signal("approval", True)
    await task.result()
    assert shop.steps_done() == {"weigh": 1, "print": 1}


@in_shop
async def test_a_cancel_is_undone_down_through_the_children(shop, engine):
    shop.down = {"print"}
    await shop.pool.work(three_generations(shop, retries=10_000))
    order = await place_order(shop)
    await until_async(shop.pool.error_groups)
    await order.cancel()
    await shop.until_count("cancelled", 3)
    shop.down = set()
    await order.resume()
    await order.result()
    assert_each_once(shop, 1)


@in_shop
async def test_without_a_record_a_dry_run_warns_of_undoing_a_cancel(shop, local_url):
    await shop.pool.work(three_generations(shop), keep_record_bytes=0)
    order = await shop.pool.enqueue("order", 1)
    await until_state(order, "waiting")
    await order.cancel()
    code, _, notes = await shop.command("retry", "orders", order.id, "--dry-run")
    assert code == 0
    assert "begins anew" in notes
    assert shop.steps_done() == {"charge": 1}


@in_shop
async def test_the_children_of_a_dead_parent_are_named_and_end_when_it_is_deleted(shop, local_url):
    async def order(job):
        await job.start("own", "other", 1)
        await job.start("detached", "other", 2, detached=True)
        job.give_up("no stock")

    await shop.pool.work({"order": order})
    task = await shop.pool.enqueue("order", 1)
    await until_state(task, "dead")
    assert (await task.why()).reason.endswith('until you delete it, its children go on: "own"')
    await task.delete()
    await shop.until_count("cancelled", 1)
    await shop.until_count("queued", 1)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("compensates", [True, False])
@in_shop
async def test_an_operator_is_told_not_to_retry_a_saga_with_plain_steps(shop, local_url, compensates):
    async def order(job):
        await shop.step(job, "reserve")
        try:
            await shop.step(job, "charge")
        except ConnectionError:
            await shop.step(job, "release")
            shop.down = set()
            raise
        await shop.step(job, "ship")

    shop.down = {"charge"}
    await shop.pool.work({"order": order}, defaults={"order": {"compensates": compensates}})
    task = await shop.pool.enqueue("order", 1, retries=5 if compensates else 0)
    await until_state(task, "dead")
    assert "again as a new one" in (await task.why()).remedy
    if compensates:
        await shop.command("retry", "orders", task.id)
    else:
        # A script that names the task would retry it, as in 0.3.0.
        assert "do not retry the task" in await shop.retry(task.id, "--dry-run")
    await until_state(task, "dead")
    assert shop.steps_done() == {"reserve": 1, "release": 1}


@in_shop
async def test_a_retry_adds_no_second_task_that_undoes_a_step(shop, local_url):
    async def order(job):
        try:
            await shop.step(job, "charge", retries=0)
        except ponos.ConflictError:
            await job.enqueue("release", 1)
            raise

    shop.down = {"charge"}
    await shop.pool.work({"order": order})
    task = await shop.pool.enqueue("order", 1)
    await until_state(task, "dead")
    await task.resume()
    await until_state(task, "dead")
    assert len((await shop.pool.find(kind="release")).tasks) == 1


@in_shop
async def test_a_child_that_has_compensated_is_replaced(shop, local_url):
    async def order(job):
        async with asyncio.TaskGroup() as group:
            group.create_task(job.call("hotel", "hotel", 1))

    async def hotel(job):
        await shop.step(job, "book")
        await job.sleep("night", 3600 if shop.down else 0)

    shop.down = {"night"}
    await shop.pool.work({"order": order, "hotel": hotel}, defaults={"hotel": {"compensates": True}})
    task = await shop.pool.enqueue("order", 1)
    await shop.until_count("waiting", 2)
    await shop.pool.cancel_where(kind="hotel")
    await until_state(task, "dead")
    assert (await shop.pool.error_groups())[0].error_pattern.endswith("was cancelled")
    assert 'forget "hotel" in the retry' in (await task.why()).remedy
    shop.down = set()
    await task.resume(forget=["hotel"])
    await task.result()
    assert shop.steps_done() == {"book": 2}


@in_shop
async def test_a_signal_of_the_wrong_shape_is_replaced(shop, local_url):
    async def order(job):
        await shop.step(job, "charge")
        return await job.wait("amount", type=int)

    await shop.pool.work({"order": order})
    task = await shop.pool.enqueue("order", 1, retries=0)
    await task.signal("amount", {"cents": 7})
    await until_state(task, "dead")
    assert '("amount"): to replace a wrong one, retry with `--forget NAME`' in (await task.why()).remedy
    await shop.retry(task.id, "--forget", "amount")
    await task.signal("amount", 7)
    assert await task.result() == 7
    assert shop.steps_done() == {"charge": 1}
