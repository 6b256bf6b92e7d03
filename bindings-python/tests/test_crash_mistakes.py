"""Sixteen handlers with a planted mistake, each with a mended twin: which does `crash=always` tell apart?"""

import asyncio
import uuid
from collections import Counter
from collections.abc import Awaitable, Callable, Hashable
from typing import Any

import ponos
import pytest

Job = ponos.Job[Any]
PAGES = 3


class World:
    """Fakes of a service that takes idempotency keys, and of a database."""

    def __init__(self, totals: ponos.Map[Any], loses_answers: bool) -> None:
        self.totals = totals
        self.effects: Counter[str] = Counter()
        self.rows: dict[str, object] = {"upload": True}
        self._keys: set[Hashable] = set()
        self._loses_answers = loses_answers
        self._lost_answers: set[str] = set()

    async def request(self, effect: str, key: Hashable = None) -> str:
        if key is None or key not in self._keys:
            self.effects[effect] += 1
        self._keys.add(key)
        self._lose_first_answer(effect)
        return effect

    async def put(self, row: str, value: object = True) -> bool:
        """Returns whether the row is new."""
        is_new = not self.rows.get(row)
        self.rows[row] = value
        self._lose_first_answer(row)
        return is_new

    def _lose_first_answer(self, call: str) -> None:
        if self._loses_answers and call not in self._lost_answers:
            self._lost_answers.add(call)
            raise ConnectionError("the answer was lost")


Handler = Callable[[Job, World, bool], Awaitable[None]]


async def new_id() -> str:
    return uuid.uuid4().hex


def pages_left(job: Job) -> range:
    first = job.recall("next") if job.remembers("next") else 0
    return range(first, PAGES)


async def debit_without_a_key(job: Job, world: World, is_mended: bool) -> None:
    await world.request("debit", job.id if is_mended else None)


async def once_without_a_token(job: Job, world: World, is_mended: bool) -> None:
    key = job.token_of("pay") if is_mended else None
    await job.once("pay", lambda: world.request("pay", key))


async def key_drawn_inside_once(job: Job, world: World, is_mended: bool) -> None:
    async def pay() -> str:
        key = job.token_of("pay") if is_mended else await new_id()
        return await world.request("pay", key)

    await job.once("pay", pay)


async def effect_outside_once(job: Job, world: World, is_mended: bool) -> None:
    await world.request("mail", job.id if is_mended else None)
    await job.once("pay", lambda: world.request("pay", job.token_of("pay")))


async def random_id_outside_once(job: Job, world: World, is_mended: bool) -> None:
    number = await job.once("id", new_id) if is_mended else await new_id()
    await job.once("order", lambda: world.put("order", number))
    await job.once("invoice", lambda: world.put("invoice", number))
    assert world.rows["order"] == world.rows["invoice"]


async def variable_set_inside_once(job: Job, world: World, is_mended: bool) -> None:
    found: list[str] = []

    async def load() -> list[str]:
        found.append("ann")
        return found

    loaded = await job.once("load", load)
    recipients = loaded if is_mended else found
    await job.once("mail", lambda: world.request(f"mail {recipients}", job.token_of("mail")))


async def child_without_an_id(job: Job, world: World, is_mended: bool) -> None:
    await job.enqueue("child", 0, task_id="child" if is_mended else None)


async def child_only_if_the_row_is_new(job: Job, world: World, is_mended: bool) -> None:
    is_new = await world.put("user")
    if is_new or is_mended:
        await job.enqueue("child", 0, task_id="child")


async def counter_outside_a_step(job: Job, world: World, is_mended: bool) -> None:
    if is_mended:
        await job.done_with(0, ponos.Step().map(world.totals.txn().incr("orders")))
    else:
        await world.totals.incr("orders")


async def page_copied_twice(job: Job, world: World, is_mended: bool) -> None:
    for page in pages_left(job):
        await world.request(f"page {page}", page if is_mended else None)
        await job.remember("next", page + 1)


async def cursor_stored_before_the_work(job: Job, world: World, is_mended: bool) -> None:
    for page in pages_left(job):
        if not is_mended:
            await job.remember("next", page + 1)
        await world.request(f"page {page}", page)
        if is_mended:
            await job.remember("next", page + 1)


async def insert_fails_the_second_time(job: Job, world: World, is_mended: bool) -> None:
    is_new = await world.put("row")
    if not is_new and not is_mended:
        raise KeyError("duplicate")


async def input_deleted_before_the_end(job: Job, world: World, is_mended: bool) -> None:
    async def convert() -> str:
        assert world.rows["upload"]
        return await world.request("convert", job.id)

    if is_mended:
        await job.once("convert", convert)
    else:
        await convert()
    await world.put("upload", False)


async def marked_before_it_is_sent(job: Job, world: World, is_mended: bool) -> None:
    is_new = await world.put("sent")
    if is_new or is_mended:
        await world.request("mail", job.id)


async def key_has_the_attempt(job: Job, world: World, is_mended: bool) -> None:
    await world.request("pay", job.id if is_mended else (job.id, job.attempt))


async def busy_flag_cleared_in_finally(job: Job, world: World, is_mended: bool) -> None:
    if world.rows.get("busy") and not is_mended:
        return
    try:
        await world.put("busy")
        await world.request("work", job.id)
    finally:
        await world.put("busy", False)


FOUND_BY_CRASHES = [
    debit_without_a_key,
    once_without_a_token,
    key_drawn_inside_once,
    effect_outside_once,
    random_id_outside_once,
    variable_set_inside_once,
    child_without_an_id,
    child_only_if_the_row_is_new,
    counter_outside_a_step,
    page_copied_twice,
    cursor_stored_before_the_work,
    insert_fails_the_second_time,
    input_deleted_before_the_end,
]
FOUND_WITH_FAILING_FAKES = [marked_before_it_is_sent, key_has_the_attempt]
# The last one needs a crash between two effects of the handler's own.
ALL_HANDLERS = [*FOUND_BY_CRASHES, *FOUND_WITH_FAILING_FAKES, busy_flag_cleared_in_finally]


async def outcome(handler: Handler, is_mended: bool, parameters: str, loses_answers: bool) -> object:
    async with ponos.open(f"memory://{uuid.uuid4()}?{parameters}") as client:
        scope = client.scope("shop")
        pool = await scope.pool("orders", codec=ponos.json)
        world = World(await scope.map("totals", codec=ponos.json), loses_answers)

        async def order(job: Job) -> None:
            await handler(job, world, is_mended)

        async with pool.work({"order": order}):
            task = await pool.enqueue("order", 0, retries=5, retry_after=0.001)
            try:
                await task.result(timeout=60)
            except ponos.ConflictError:
                return "dead"
        await world.totals.sync()
        children = await pool.find(kind="child")
        return world.effects, dict(world.totals), len(children.tasks)


def is_accused(
    handler: Handler, *, is_mended: bool, parameters: str = "crash=always", loses_answers: bool = False
) -> bool:
    undisturbed = asyncio.run(outcome(handler, is_mended, "", False))
    assert undisturbed != "dead"
    return asyncio.run(outcome(handler, is_mended, parameters, loses_answers)) != undisturbed


@pytest.mark.parametrize("handler", FOUND_BY_CRASHES)
def test_a_mistake_is_found(handler: Handler) -> None:
    assert is_accused(handler, is_mended=False)


@pytest.mark.parametrize("handler", FOUND_WITH_FAILING_FAKES)
def test_a_fake_that_loses_an_answer_finds_more(handler: Handler) -> None:
    assert is_accused(handler, is_mended=False, loses_answers=True)


@pytest.mark.parametrize("handler", ALL_HANDLERS)
def test_no_mended_twin_is_accused(handler: Handler) -> None:
    assert not is_accused(handler, is_mended=True)
    assert not is_accused(handler, is_mended=True, loses_answers=True)
    assert not is_accused(handler, is_mended=True, parameters="crash=always&replay=always")
