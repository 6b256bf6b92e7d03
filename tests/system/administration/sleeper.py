"""An idle worker whose clock is set: python sleeper.py URL OFFSET_FILE. It prints the name of all that has run."""

import asyncio
import struct
import sys
import time
from pathlib import Path

import ponos

NIGHT_SECONDS = 8 * 3600


def set_clock(offset_seconds):
    with Path(sys.argv[2]).open("r+b") as file:
        file.write(struct.pack("q", offset_seconds))


async def main():
    ran = asyncio.Queue()

    async def note(job):
        ran.put_nowait(job.payload)

    async def nap(job):
        await job.sleep("night", NIGHT_SECONDS)
        await note(job)

    async def note_event(event):
        ran.put_nowait(event.value)

    async def wait_for(count):
        for _ in range(count):
            print("ran", await ran.get(), flush=True)

    client = await ponos.open(sys.argv[1], timeout=60)
    pool = await client.pool("chores", codec=ponos.json, lease=60)
    stream = await client.stream("events", codec=ponos.json)
    async with pool.work({"note": note, "nap": nap}), stream.serve("group", note_event):
        await pool.enqueue("note", "delay", delay=NIGHT_SECONDS)
        await stream.publish("topic", "event", delay=NIGHT_SECONDS)
        napping = await pool.enqueue("nap", "sleep")
        while (await napping.info()).state != "waiting":
            await asyncio.sleep(0.1)
        set_clock(NIGHT_SECONDS)
        await wait_for(3)

        await pool.schedule("tick", "note", "tick", every=1.0)
        await wait_for(1)
        set_clock(NIGHT_SECONDS - 3 * 3600)
        began = time.monotonic()
        await (await pool.enqueue("note", "tick", delay=2.0)).result(timeout=100)
        print("waited", time.monotonic() - began, flush=True)
        await wait_for(5)

        # A time that is named is one of the wall clock. Redis shows within ten seconds that its clock was set too.
        while True:
            named = await pool.enqueue("later", None, not_before=time.time() + 600)
            if (await named.info()).state == "delayed":
                break
            await asyncio.sleep(0.2)
        await pool.schedule("tick", "note", "cron", cron=f"* * {time.gmtime(time.time() + 30).tm_hour} * * *")
        while await ran.get() != "cron":
            pass
        print("ran cron", flush=True)


asyncio.run(main())
