"""An annotation that cannot be evaluated needs no quotes."""

import subprocess
import sys

import pytest

HEAD = """
import asyncio, dataclasses, datetime, functools, typing
import msgspec, ponos
if typing.TYPE_CHECKING:
    from billing import Receipt
app = ponos.App("memory://", "shop")
"""
TAIL = """
async def main():
    async with app.work():
        print(await (await order.enqueue({"n": 7})).result(timeout=120))
asyncio.run(main())
"""
PROGRAMS = {
    "a class of type checkers": """
@app.task(retries=0)
async def order(receipt: Receipt) -> int:
    return receipt["n"]
""",
    "a missing attribute": """
@app.task(retries=0)
async def order(receipt: datetime.Receipt) -> int:
    return receipt["n"]
""",
    "a text in a union": """
@app.task(retries=0)
async def order(job: ponos.Job, receipt: "Receipt" | None, *, copies: int = 1) -> int:
    return receipt["n"]
""",
    "a class that is defined below": """
@app.task(retries=0)
async def order(cart: Cart | None) -> int:
    return cart.n
@dataclasses.dataclass
class Cart:
    n: int
    receipt: Receipt = None
""",
    "a field of a typed dict": """
class Cart(typing.TypedDict, total=False):
    n: int
    receipt: Receipt
@app.task(retries=0)
async def order(cart: Cart) -> int:
    return cart["n"]
""",
    "a field of a struct": """
class Order(msgspec.Struct, rename={"number": "n"}):
    number: int
    receipt: Receipt = None
class Cart(Order):
    pass
@app.task(retries=0)
async def order(cart: Cart) -> int:
    codec = ponos.json(Cart)
    return codec.decode(codec.encode(cart)).number
""",
    "a callable object": """
@dataclasses.dataclass
class Cart:
    n: int
class Shop:
    async def __call__(self, cart: Cart, receipt: Receipt = None) -> int:
        return cart.n
order = app.task("order", retries=0)(Shop())
""",
    "a function with Job in its name": """
async def runJob(receipt: Receipt) -> int:
    return receipt["n"]
order = app.task(retries=0)(runJob)
""",
    "a decorated method": """
def logged(function):
    @functools.wraps(function)
    async def wrapper(*args, **named):
        return await function(*args, **named)
    return wrapper
class Shop:
    @logged
    async def order(self, receipt: Receipt) -> int:
        return receipt["n"]
order = app.task(retries=0)(Shop().order)
""",
    "the result of a step": """
class Charge(typing.NamedTuple):
    n: int
    receipt: Receipt = None
async def charge() -> Charge:
    return Charge(7)
async def print_receipt() -> Receipt:
    return {"n": 0}
@app.task(retries=0)
async def order(job: ponos.Job, cart: dict) -> int:
    return (await job.once("charge", charge)).n + (await job.once("print", print_receipt))["n"]
""",
    "an alias": """
type Receipts = dict[str, Receipt]
@app.task(retries=0)
async def order(job: ponos.Job, receipts: Receipts) -> int:
    async def copy() -> Receipts:
        return receipts
    return (await job.once("copy", copy))["n"]
""",
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", PROGRAMS)
@pytest.mark.parametrize("quotes", ["", "from __future__ import annotations"], ids=["lazy", "quoted"])
def test_an_annotation_that_cannot_be_evaluated_counts_as_any(name, quotes):
    command = [sys.executable, "-c", quotes + HEAD + PROGRAMS[name] + TAIL]
    run = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    assert run.stdout.strip() == "7", run.stderr
