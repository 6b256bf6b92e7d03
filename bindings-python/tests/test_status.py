"""Whether a client reaches its server."""

import asyncio

import ponos
import pytest
from ponos_testing.waiting import until_async

pytestmark = pytest.mark.tier("ci")


def test_a_lost_server_and_its_return_are_told(run, start_server):
    async def story():
        told = []

        async def listen(client):
            async for status in client.statuses():
                told.append(status)

        async def expect(*wanted):
            await until_async(lambda: told == list(wanted), lambda: f"{wanted}: {told}", timeout_seconds=20)
            assert client.status == wanted[-1]

        with start_server() as url:
            client = await ponos.open(url)
            listening = asyncio.create_task(listen(client))
            await expect("live")
        await expect("live", "lost")
        with start_server():
            await expect("live", "lost", "live")
            await client.ping()
            await client.close()
            await expect("live", "lost", "live", "closed")
            await asyncio.wait_for(listening, 20)  # the loop has ended by itself

    run(story())
