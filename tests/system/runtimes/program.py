"""A program of the Python package that uses a bit of everything: it has to run the same in every version of Python."""

import asyncio

import ponos
import ponos.sync


async def main() -> None:
    async with await ponos.open("memory://") as client:
        prices = await client.map("prices", codec=ponos.json)
        await prices.set("btc", 64_000)
        assert prices["btc"] == 64_000

        orders = await client.stream("orders", codec=ponos.json)
        done = asyncio.get_running_loop().create_future()

        async def bill(event: ponos.Delivery[object]) -> None:
            done.set_result(event.value)

        async with orders.serve("billing", bill):
            await orders.publish("created", {"id": 7})
            assert await asyncio.wait_for(done, 10) == {"id": 7}
    try:
        await client.ping()
        raise AssertionError("it is closed")
    except ponos.ClosedError as error:
        assert error.kind == "closed"


asyncio.run(main())
with ponos.sync.open("memory://") as client, client.map("prices", codec=ponos.text) as prices:
    prices.set("eth", "3000")
    assert dict(prices) == {"eth": "3000"}
print("ok")
