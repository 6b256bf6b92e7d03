"""A peer in a process of its own: `pod.py URL [load]`. It answers each line with its status, and leaves on SIGTERM.

With `load` it writes and reads all the time, and tells at its end what was acknowledged and what has failed.
Earlier releases run it too.
"""

import asyncio
import itertools
import json
import os
import signal
import sys

import ponos


def say(**fields):
    print(json.dumps(fields), flush=True)


async def answer(ring):
    status = await ring.status()
    fields = {
        name: getattr(status, name, None) for name in ("ready", "serving", "problems", "protocol", "began")
    }
    say(members=len(status.members), **fields)


async def load(ring, stopped):
    store, written, failed = await ring.store("load", codec=ponos.text), [], []
    for number in itertools.count():
        if stopped.is_set():
            break
        key = f"{os.getpid()} {number}"
        try:
            await store.set(key, key)
            written.append(key)
            if await store.get(written[number // 2]) is None:
                failed.append(f"{written[number // 2]} is lost")
            await store.incr("count", 1)
        except ponos.PonosError as error:
            failed.append(str(error))
        await asyncio.sleep(0.01)
    return {"written": written, "failed": failed}


async def main():
    loop, stopped = asyncio.get_running_loop(), asyncio.Event()
    ring, answers = await ponos.join_ring(sys.argv[1]), []

    def on_line():
        if not os.read(0, 1):
            os._exit(1)  # the test has ended
        answers.append(asyncio.create_task(answer(ring)))

    loop.add_signal_handler(signal.SIGTERM, stopped.set)
    loop.add_reader(0, on_line)
    report = await load(ring, stopped) if sys.argv[2:] else {}
    await stopped.wait()
    await ring.leave()
    say(**report)


asyncio.run(main())
