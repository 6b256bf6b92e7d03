"""A signal, a message, an answer or a child's payload arrives as it was sent, or a warning says that it does not."""

import asyncio
import pickle
from dataclasses import dataclass
from decimal import Decimal
from types import SimpleNamespace

import ponos
import pytest
from ponos.checkpoint import encode_any
from ponos.codec import known
from ponos.values import marks

PRICE = Decimal(25)


@dataclass
class Cart:
    price: Decimal


@pytest.fixture
def told(monkeypatch):
    warnings = []
    monkeypatch.setattr(marks, "warn_once", warnings.append)
    monkeypatch.setattr("ponos.checkpoint.warn_once", warnings.append)
    return warnings


def received(url, way, value, codec=ponos.json, **declared):
    seen = []

    async def handler(job):
        if way == "signal":
            seen.append(await job.wait("x", **declared))
        elif way == "message":
            seen.append(await job.next_message("x", **declared))
        elif way == "answer":
            await job.next_message("x")
            job.answer_to("x", value)
        else:
            await job.call("x", "child", value)

    async def child(job):
        seen.append(job.payload)

    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=codec)
            async with pool.work({"a": handler, "child": child}):
                task = await pool.enqueue("a", 0 if codec is ponos.json else Cart(PRICE))
                if way == "answer":
                    seen.append(await task.ask("x", 0, 30, **declared))
                elif way != "child":
                    await (task.signal if way == "signal" else task.notify)("x", value)
                await task.result(timeout=30)

    asyncio.run(story())
    return seen[0]


@pytest.mark.parametrize("way", ["signal", "message", "answer", "child"])
def test_a_receiver_without_a_type_is_warned(url, told, way):
    assert received(url, way, {"price": PRICE}) == {"price": "25"}
    assert len(told) == 1


def test_a_receiver_is_warned_on_a_pool_of_another_type(url, told):
    assert (received(url, "signal", PRICE, ponos.json(Cart)), len(told)) == ("25", 1)


@pytest.mark.parametrize("way", ["signal", "message", "answer"])
def test_a_receiver_with_a_type_is_not_warned(url, told, way):
    assert (received(url, way, PRICE, type=Decimal), told) == (PRICE, [])


def test_plain_json_causes_no_warning(url, told):
    assert (received(url, "signal", {"a": (1, 2)}, ponos.json(Cart)), told) == ({"a": [1, 2]}, [])


def test_a_child_that_declares_its_payload_is_not_warned(url, told):
    app = ponos.App(url, "p", codec=ponos.json)

    @app.task("typed")
    async def typed(job: ponos.Job[Cart]) -> str:
        return repr(job.payload.price)

    @app.task("function")
    async def function(price: Decimal) -> str:
        return repr(price)

    @app.task("parent")
    async def parent(job):
        return [await job.call("a", "typed", Cart(PRICE)), await job.call("b", "function", {"price": PRICE})]

    async def story():
        pool = (await app.open()).pool
        async with app.work():
            result = await (await pool.enqueue("parent", 0)).result(timeout=30)
        await app.close()
        return result

    assert (asyncio.run(story()), told) == ([repr(PRICE)] * 2, [])


def test_the_sender_is_warned_if_a_codec_of_the_program_refuses_the_value(told):
    strict = SimpleNamespace(name="utf8", encode=str.encode, decode=bytes.decode)
    assert (encode_any(known(strict), PRICE), len(told)) == (b"25", 1)
    encode_any(known(SimpleNamespace(name="pickle", encode=pickle.dumps, decode=pickle.loads)), PRICE)
    assert len(told) == 1
