"""Whether a client reaches its server."""

import asyncio

import ponos


def test_a_lost_server_and_its_return_are_told(run, start_server):
    async def story():
        told = []

        async def listen(client):
            async for status in client.statuses():
                told.append(status)

        async def until(*wanted):
            async with asyncio.timeout(20):
                while told != list(wanted):
                    await asyncio.sleep(0.01)
            assert client.status == wanted[-1]

        with start_server() as url:
            client = await ponos.open(url)
            listening = asyncio.create_task(listen(client))
            await until("live")
        await until("live", "lost")
        with start_server():
            await until("live", "lost", "live")
            await client.ping()
            await client.close()
            await until("live", "lost", "live", "closed")
            await asyncio.wait_for(listening, 20)  # the loop has ended by itself

    run(story())
