"""huey on a SQLite file, with a flush at each commit. See README.md."""

import argparse
import itertools
import multiprocessing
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


def consume(path: Path, seconds: float) -> None:
    consumer = Mails(path, flushes=True).huey.create_consumer(workers=WORKERS, periodic=False)
    consumer.start()
    time.sleep(seconds)
    consumer.stop(graceful=True)


def lone(options: argparse.Namespace) -> None:
    with measure.new_file(options.folder) as path:
        rate = enqueue_rate(path, 1, options.seconds)
    measure.say("lone_enqueue", {"workers": 0}, ops_per_s=rate)
    with measure.new_file(options.folder) as path:
        # A task has the name of its module, which only a forked child keeps.
        worker = multiprocessing.get_context("fork").Process(target=consume, args=(path, options.seconds + 2))
        worker.start()
        time.sleep(1)
        rate = enqueue_rate(path, 1, options.seconds)
        worker.join()
    measure.say("lone_enqueue", {"workers": 1}, ops_per_s=rate)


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


PARTS = {part.__name__: part for part in (enqueue, lone, process)}


def main() -> None:
    options = measure.parser(list(PARTS)).parse_args()
    for part in options.parts:
        PARTS[part](options)


if __name__ == "__main__":
    main()
