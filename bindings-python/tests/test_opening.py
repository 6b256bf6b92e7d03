"""What opens something: awaited, with `async with`, and in a loop."""

import asyncio

import ponos
import pytest


async def filled(url):
    client = await ponos.open(url)
    stream = await client.stream("s", codec=ponos.json)
    await stream.publish_batch([ponos.Message("t", number) for number in range(3)])
    return client, stream


async def members(stream, wanted):
    """Waits until the group has so many consumers."""
    async with asyncio.timeout(20):
        while (await stream.info()).groups[0].consumers != wanted:
            await asyncio.sleep(0.005)


def test_a_map_a_stream_and_a_pool_are_closed_at_the_end_of_a_block(run, url):
    async def story():
        async with ponos.open(url) as client:
            async with client.map("m") as m, client.stream("s") as stream, client.pool("p") as pool:
                await m.set("k", b"v")
                await stream.publish("t", b"v")
                await pool.enqueue("kind", b"v")
            for write in (m.set("k", b"w"), stream.publish("t", b"w"), pool.enqueue("kind", b"w")):
                with pytest.raises(ponos.ClosedError):
                    await write
            assert m["k"] == b"v"

    run(story())


def test_what_opens_is_awaited_in_any_way(run, url):
    async def story():
        async with ponos.open(url) as client:
            first = await client.map("m")
            second, third = await asyncio.gather(client.map("m"), client.map("n"))
            fourth = await asyncio.create_task(client.map("m"))
            fifth = await asyncio.wait_for(client.map("m"), 20)
            assert [each.name for each in (first, second, third, fourth, fifth)] == ["m", "m", "n", "m", "m"]

    run(story())


def test_a_loop_over_a_reader_needs_no_await(run, url):
    async def story():
        client, stream = await filled(url)
        seen = []
        async for event in stream.reader(from_="first"):
            seen.append(event.value)
            if len(seen) == 3:
                await stream.close()  # which ends the reader, and so the loop
        assert seen == [0, 1, 2]
        await client.close()

    run(story())


@pytest.mark.parametrize("how", ["break", "raises", "cancelled"])
def test_a_loop_that_is_left_closes_its_sink(run, url, how):
    async def story():
        client, stream = await filled(url)
        reached = asyncio.Event()

        async def work():
            async for event in stream.sink("g", from_="first", ack_wait=600):
                if event.value == 0:
                    await event.ack()
                    continue
                reached.set()
                if how == "break":
                    break
                if how == "raises":
                    raise KeyError(event.value)
                await asyncio.Event().wait()

        task = asyncio.create_task(work())
        await reached.wait()
        if how == "cancelled":
            task.cancel()
        await asyncio.wait([task])
        assert task.cancelled() is (how == "cancelled")
        await members(stream, 0)
        # What was not answered is there for the next one at once.
        async with stream.sink("g") as sink:
            assert {(await anext(sink)).value for _ in range(2)} == {1, 2}
        await client.close()

    run(story())
