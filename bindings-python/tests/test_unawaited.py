"""An enqueue is stored or says that it may not be, also if nobody awaits it and its event loop ends."""

import asyncio

import ponos
import ponos.sync
import pytest

PROGRAM = """
import asyncio, multiprocessing, sys, ponos, uvloop

app = ponos.App(sys.argv[1], "p")

@app.task
def send(text: str) -> None: ...

async def by_function():
    for _ in range(40):
        send.enqueue("x" * 200_000)

async def by_pool():
    pool = (await app.open()).pool
    for _ in range(40):
        asyncio.create_task(pool.enqueue("send", ["x" * 200_000]))

async def then_close():
    await by_function()
    await app.close()

async def then_close_client():
    client = (await app.open()).client
    await by_function()
    await client.close()

def leave_loop():
    asyncio.new_event_loop().run_until_complete(by_function())
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "end",
    [
        "asyncio.run(by_function())",
        "uvloop.run(by_function())",
        "asyncio.run(by_pool())",
        "asyncio.run(then_close())",
    ],
)
def test_it_is_stored(python, server, end):
    ran = python(PROGRAM + end, server)
    assert (ran.returncode, "may not be stored" in ran.stderr, stored(server)) == (0, False, 40), ran.stderr


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "end",
    [
        "loop = asyncio.new_event_loop(); loop.run_until_complete(by_function()); loop.close()",
        "asyncio.run(then_close_client())",
        "multiprocessing.get_context('fork').Process(target=leave_loop).start()",
        "app.url = 'nowhere://'; asyncio.run(by_function())",
    ],
)
def test_each_is_stored_or_warned_of(python, server, end):
    ran = python(PROGRAM + end, server)
    assert 40 - ran.stderr.count("may not be stored") <= stored(server) <= 40, ran.stderr


def stored(url: str) -> int:
    with ponos.sync.open(url) as client:
        return len(client.pool("p", codec=ponos.json).tasks("queued", 100))


def test_a_timeout_still_cancels_it(run, url, caplog):
    app = ponos.App(url, "p")

    @app.task(wait_for_room=600)
    def send(text: str) -> None: ...

    async def story():
        await (await app.open()).pool.limit_queue(waiting=1)
        await send.enqueue("fills it")
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(send.enqueue("waits"), 0.01)
        await app.close()

    run(story())
    assert "may not be stored" not in caplog.text
