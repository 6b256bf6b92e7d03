"""huey on a SQLite file, with a flush at each commit. See README.md."""

import argparse
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import measure
from huey import SqliteHuey

#: They share one connection behind a lock, so more threads are no faster.
WORKERS = 4


class Mails:
    """A queue with one kind of task, which counts its runs."""

    def __init__(self, path: Path, *, flushes: bool, tasks: int = 0) -> None:
        self.huey = SqliteHuey(filename=str(path), fsync=flushes)
        self.runs = 0
        self.all_done = threading.Event()
        numbers = itertools.count(1)

        def send(mail: dict[str, Any]) -> None:
            self.runs = next(numbers)
            if mail["to"] and self.runs == tasks:
                self.all_done.set()

        self.send = self.huey.task()(send)


def enqueue_rate(path: Path, callers: int, seconds: float) -> float:
    mails = Mails(path, flushes=True)
    numbers = itertools.count()
    start = time.perf_counter()

    def caller() -> None:
        while time.perf_counter() < start + seconds:
            mails.send(measure.mail(next(numbers)))

    with ThreadPoolExecutor(callers) as threads:
        for calling in [threads.submit(caller) for _ in range(callers)]:
            calling.result()
    return next(numbers) / (time.perf_counter() - start)


def enqueue(options: argparse.Namespace) -> None:
    for callers in measure.CALLERS:
        with measure.new_file(options.folder) as path:
            rate = enqueue_rate(path, callers, options.seconds)
        measure.say("enqueue", {"callers": callers}, ops_per_s=rate)


def fill(path: Path, tasks: int) -> None:
    mails = Mails(path, flushes=False)
    for number in range(tasks):
        mails.send(measure.mail(number))
    mails.huey.storage.close()


def process(options: argparse.Namespace) -> None:
    with measure.new_file(options.folder) as path:
        fill(path, options.tasks)
        mails = Mails(path, flushes=True, tasks=options.tasks)
        consumer = mails.huey.create_consumer(workers=WORKERS, periodic=False)
        start = time.perf_counter()
        consumer.start()
        mails.all_done.wait(options.seconds)
        rate = mails.runs / (time.perf_counter() - start)
        consumer.stop(graceful=True)
    measure.say("process", {}, ops_per_s=rate)


PARTS = {part.__name__: part for part in (enqueue, process)}


def main() -> None:
    options = measure.parser(list(PARTS)).parse_args()
    for part in options.parts:
        PARTS[part](options)


if __name__ == "__main__":
    main()
