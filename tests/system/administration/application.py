"""The workload of the drill: python application.py URL NAME LEASE OWN_TABLES. It produces until its input ends.

It prints what it was told, and what it has done:

    acknowledged KEY, refused KEY, unknown KEY   the outcome of a call or of a transaction
    error TEXT                                   the error of a call
    ran KEY                                      a task or an event has been handled
    began                                        its task that never ends has begun
    status STATUS, sees VALUE, log TEXT
"""

import asyncio
import itertools
import logging
import os
import sqlite3
import sys
import time
from contextlib import closing, suppress

import ponos
import psycopg

URL, NAME, LEASE, OWN_TABLES = sys.argv[1:]
IS_POSTGRES = URL.startswith("postgres")
PAUSE_SECONDS = 0.15
RETRIES = 1000


def say(*words):
    os.write(1, (" ".join(map(str, words)).replace("\n", " ") + "\n").encode())


class Log(logging.Handler):
    def emit(self, record):
        say("log", record.getMessage())


async def report(key, call):
    try:
        await call
    except ponos.PonosError as error:
        say("unknown" if error.maybe_applied else "refused", key)
        say("error", error)
    else:
        say("acknowledged", key)


def order_in_postgres(key):
    """Stores an order with its task, and rolls some back."""
    outcome = "refused"
    with suppress(psycopg.Error), closing(psycopg.connect(OWN_TABLES)) as connection:
        connection.execute("INSERT INTO orders VALUES (%s)", [key])
        connection.execute("SELECT ponos.enqueue('jobs', 'invoice', %s::text, retries => %s)", [key, RETRIES])
        if not key.endswith("3"):
            outcome = "unknown"
            connection.commit()
            outcome = "acknowledged"
    say(outcome, key)


def order_in_sqlite(key):
    """Writes with Python's own SQLite library, which ends all locks of its process on a file that it closes."""
    with suppress(sqlite3.OperationalError), closing(sqlite3.connect(OWN_TABLES)) as connection:
        with connection:
            connection.execute("INSERT INTO orders VALUES (?)", [key])
            time.sleep(0.03)
        say("ordered", key)


def invoice(job):
    with psycopg.connect(OWN_TABLES) as connection:
        connection.execute(
            "INSERT INTO invoices SELECT %s WHERE ponos.once_per_task(%s, %s)",
            [job.payload, job.id, job.token_of("invoice")],
        )
    say("ran", job.payload)
    return ""


async def note(job):
    say("ran", job.payload)
    return ""


async def note_event(event):
    say("ran", event.value)


async def endless(_job):
    say("began")
    await asyncio.Event().wait()


async def follow(word, read):
    last = None
    while True:
        if (value := read()) != last:
            say(word, value)
            last = value
        await asyncio.sleep(0.05)


async def produce(sort, make, ended):
    for number in itertools.takewhile(lambda _: not ended.done(), itertools.count()):
        await make(f"{sort}-{NAME}-{number}")
        await asyncio.sleep(PAUSE_SECONDS)


async def main():
    logging.getLogger().addHandler(Log())
    client = await ponos.open(URL)
    flags = await client.map("flags", codec=ponos.text)
    stream = await client.stream("events", codec=ponos.text)
    pool = await client.pool("jobs", codec=ponos.text, lease=float(LEASE))
    makers = {
        "task": lambda key: report(key, pool.enqueue("note", key, retries=RETRIES)),
        "event": lambda key: report(key, stream.publish("note", key)),
        "order": lambda key: asyncio.to_thread(order_in_postgres if IS_POSTGRES else order_in_sqlite, key),
    }
    handlers = {"note": note, "backlog": note, "invoice": invoice, f"endless {NAME}": endless}
    followers = asyncio.gather(
        follow("status", lambda: client.status), follow("sees", lambda: flags.get("flag"))
    )
    async with stream.serve("group", note_event, from_="first"), pool.work(handlers, concurrency=4):
        ended = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))
        await asyncio.gather(*(produce(sort, make, ended) for sort, make in makers.items()))
        say("quiet")
        await followers


asyncio.run(main())
