"""`postpone` is for an API that answers "too many requests"."""

import asyncio
import sys

import ponos

calls, runs = [], []


async def main():
    async def send():
        calls.append("send")
        if len(calls) < 4:
            raise ConnectionRefusedError("too many requests")
        return "sent"

    async def tell():
        calls.append("tell")

    async def mail(job):
        runs.append(job.id)
        if len(runs) > 3:
            return "still refused"
        try:
            return await job.once("send", send)
        except ConnectionRefusedError:
            await job.once("tell of the delay", tell)
            job.postpone(0.01)

    async with ponos.open(sys.argv[1]) as client:
        pool = await client.pool("mails", codec=ponos.json)
        async with pool.work({"mail": mail}):
            assert await (await pool.enqueue("mail", "ann")).result() == "sent"
    assert calls == ["send", "tell", "send", "send"], calls


asyncio.run(main())
