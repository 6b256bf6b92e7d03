"""Programs for the processes of the tests. The first argument names the function, and the others are passed to it."""

import asyncio
import itertools
import os
import shutil
import signal
import sqlite3
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

import ponos
import ponos.sync
from disk import sql, url_of


def say(*words: object) -> None:
    os.write(1, f"{' '.join(map(str, words))}\n".encode())


def until_end_of_input() -> Iterator[int]:
    """Counts from 0."""
    ended = threading.Event()

    def read() -> None:
        # `sys.stdin` has a lock, which a fork would leave locked.
        while os.read(0, 1):
            pass
        ended.set()

    threading.Thread(target=read, daemon=True).start()
    return itertools.takewhile(lambda _: not ended.is_set(), itertools.count())


def count(url: str, key: str = "n") -> None:
    """Counts as fast as it can."""
    with ponos.sync.open(url) as client:
        count_with(client, key)


def count_with(client: ponos.sync.Client, key: str) -> None:
    counts = client.map("counts", codec=ponos.json)
    for _ in until_end_of_input():
        say(key, counts.incr(key).value)


def count_in_steps(url: str) -> None:
    """Keeps a counter and the length of a stream equal."""
    with ponos.sync.open(url) as client:
        shop = client.scope("shop")
        counts = shop.map("counts", codec=ponos.json)
        stream = shop.stream("events")
        for number in until_end_of_input():
            step = ponos.sync.Step().map(counts.txn().incr("n"))
            step.publish(stream, ponos.Message("t", bytes(2000))).commit()
            say("n", number + 1)


def write_and_wait(url: str) -> None:
    """Writes enough for a checkpoint, and then a little more."""
    values = ponos.sync.open(url).map("values")
    for number, size in enumerate([200_000] * 25 + [10] * 25):
        values.set(str(number), bytes([number]) * size)
        say("acknowledged", number)
    say("written")
    sys.stdin.read()


def outgrow_the_index(url: str, file: str, full: str) -> None:
    """Writes until that fails, while a reader lets the log grow."""
    values = ponos.sync.open(url).map("values")
    reader = sqlite3.connect(file)
    reader.execute("BEGIN")
    reader.execute("SELECT * FROM sqlite_schema").fetchall()
    Path(full).touch()
    try:
        for number in range(200):
            values.set(str(number), bytes(300_000))
    except ponos.LimitedError as error:
        say("failed", error.maybe_applied)
    sys.stdin.read()


def short_life(url: str) -> None:
    """Stops itself at once. Resumed, it creates the file, counts and closes it."""
    signal.raise_signal(signal.SIGSTOP)
    with ponos.sync.open(url, timeout=60) as client:
        counts = client.map("counts", codec=ponos.json)
        for _ in range(2):
            say("n", counts.incr("n").value)


def call_together(url: str, callers: str, calls: str) -> None:
    async def main() -> None:
        async with ponos.open(url) as client:
            counts = await client.map("counts")
            stream = await client.stream("events")
            pool = await client.pool("jobs")
            sorts = [
                lambda: counts.incr("n"),
                lambda: stream.publish("t", b""),
                lambda: pool.enqueue("k", b""),
            ]

            async def caller(number: int) -> None:
                for _ in range(int(calls)):
                    await sorts[number % len(sorts)]()

            say("ready")
            sys.stdin.readline()
            await asyncio.gather(*map(caller, range(int(callers))))
            say("written")
            sys.stdin.read()

    asyncio.run(main())


def answer(url: str) -> None:
    """Works and consumes. For each line of its input it prints its processor time."""
    with ponos.sync.open(url) as client:
        worker = client.pool("jobs").work({"echo": lambda job: job.payload})
        stream = client.stream("events")
        with worker, stream.serve("group", lambda event: stream.reply(event, b"")):
            say("ready")
            for _ in sys.stdin:
                say("used", time.process_time())


def idle(url: str) -> None:
    with ponos.sync.open(url) as client:
        pool = client.pool("jobs", lease=1.0)
        with pool.work({"kind": print}), client.stream("events").serve("group", print, lease=1.0):
            say("ready")
            sys.stdin.read()


def touch_own_file(file: str, how: str) -> None:
    """Counts 20 times for each line of its input. After that, it opens and closes its files in another way."""
    path = Path(file)
    counts = ponos.sync.open(url_of(path)).map("counts", codec=ponos.json)
    for number in itertools.count():
        for _ in range(20):
            say("n", counts.incr("n").value)
        if how == "copy":
            shutil.copytree(path.parent, path.parent.with_name(f"copy-{number}"))
        else:
            sql(path, "SELECT count(*) FROM sqlite_schema")
        say("touched")
        sys.stdin.readline()


def prefork(url: str, children: str) -> None:
    """Forks while a thread writes. At SIGUSR1 the parent closes its client."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    client = ponos.sync.open(url)
    counts = client.map("counts", codec=ponos.json)
    has_written = threading.Event()
    is_closing = threading.Event()

    def write() -> None:
        while not is_closing.is_set():
            say("parent", counts.incr("parent").value)
            has_written.set()

    writer = threading.Thread(target=write)
    writer.start()
    for number in range(int(children)):
        has_written.clear()
        has_written.wait()
        if os.fork() == 0:
            forked_child(url, client, counts, f"child{number}")
    signal.sigwait([signal.SIGUSR1])
    is_closing.set()
    writer.join()
    client.close()
    say("closed")


def forked_child(url: str, inherited: ponos.sync.Client, counts: ponos.sync.Map[int], key: str) -> None:
    try:
        counts.incr("inherited")
    except ponos.ClosedError:
        say("refused")
    with ponos.sync.open(url, timeout=60) as client:
        # A careless child does this, and it must not end the locks of its own client.
        with suppress(ponos.ClosedError):
            inherited.close()
        count_with(client, key)
    os._exit(0)


def hold_transaction(file: str) -> None:
    """Another program, which keeps the file locked for writing."""
    with closing(sqlite3.connect(file, isolation_level=None)) as connection:
        connection.execute("BEGIN IMMEDIATE")
        say("holds")
        sys.stdin.read()


def read_overlapping(file: str) -> None:
    """Another program, which begins each read before it ends the one before."""
    older, newer = (sqlite3.connect(file, isolation_level=None) for _ in range(2))
    for _ in until_end_of_input():
        newer.execute("BEGIN")
        newer.execute("SELECT count(*) FROM sqlite_schema").fetchall()
        older.rollback()
        older, newer = newer, older
        say("read")
        time.sleep(0.01)


def private_memory() -> int:
    status = dict(line.split(":", 1) for line in Path("/proc/self/status").read_text().splitlines())
    return int(status["RssAnon"].split()[0]) << 10


def add_backlog(url: str, size: str, batch: str, batches: str) -> None:
    """Adds tasks and events that nobody takes, and prints its memory after each batch of both."""
    payloads = [bytes(int(size))] * int(batch)
    with ponos.sync.open(url, timeout=60) as client:
        pool = client.pool("jobs")
        stream = client.stream("events")
        stream.sink("group").close()
        for _ in range(int(batches)):
            pool.enqueue_many("kind", payloads)
            stream.publish_batch([ponos.Message("t", payload) for payload in payloads])
            say("memory", private_memory())


def begin_backlog(url: str) -> None:
    """Prints its memory before it opens the file, and when it has a task and an event of the backlog."""
    ponos.sync.open("memory://").close()
    say("memory", private_memory())
    client = ponos.sync.open(url, timeout=60)
    has_task = threading.Event()
    with client.pool("jobs").work({"kind": lambda _: has_task.set()}, concurrency=1):
        has_task.wait()
        with client.stream("events").sink("group", prefetch=1) as sink:
            next(sink)
            say("memory", private_memory())


def fork_in_a_backup(url: str, folder: str) -> None:
    """Ends when a fork has returned while a backup was half written."""

    def copied() -> int:
        with suppress(FileNotFoundError):
            return sum(file.stat().st_size for file in Path(folder).iterdir())
        return 0

    with ponos.sync.open(url, timeout=60) as client:
        for _ in range(10):
            client.pool("jobs").enqueue_many("kind", [bytes(1 << 20)] * 4)
        is_early = False
        while not is_early:
            Path(folder, "copy.db").unlink(missing_ok=True)
            backup = threading.Thread(target=client.backup, args=[f"{folder}/copy.db"])
            backup.start()
            while backup.is_alive() and not copied():
                time.sleep(0.001)
            if os.fork() == 0:
                os._exit(0)
            is_early = 0 < copied() < 30 << 20
            backup.join()


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
