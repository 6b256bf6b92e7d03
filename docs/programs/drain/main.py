import asyncio
import signal
import sys

import ponos


async def export(job: ponos.Job[str]) -> None:
    print("started", flush=True)
    await asyncio.sleep(1)
    print("finished")


async def main() -> None:
    stop = asyncio.Event()
    if sys.platform != "win32":  # there, Ctrl-C ends the block
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    async with ponos.open("memory://") as client:
        pool = await client.pool("exports", codec=ponos.text)
        async with pool.work({"export": export}, grace=25.0):  # the end of this block drains the worker
            await pool.enqueue("export", "sales")
            await stop.wait()
        print("drained")


asyncio.run(main())
