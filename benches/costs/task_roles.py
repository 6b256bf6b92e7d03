"""A producer or a worker of `def` tasks, with default settings: task_roles.py SYSTEM URL ROLE. See README.md."""

import asyncio
import sys
import time
from collections.abc import Callable

TASK_TEXT = "t" * 100

system, url, role = sys.argv[1:]
runs: list[None] = []


def work(text: str) -> None:
    runs.append(None)


def report_runs() -> None:
    for _ in sys.stdin:
        print(len(runs), flush=True)


def produce(enqueue: Callable[[str], object]) -> None:
    for line in sys.stdin:
        count, pause_seconds = map(float, line.split())
        for _ in range(int(count)):
            enqueue(TASK_TEXT)
            if pause_seconds:
                time.sleep(pause_seconds)
        print(flush=True)


def with_ponos() -> None:
    import ponos

    app = ponos.App(url, "bench")
    task = app.task(work)

    async def serve() -> None:
        async with app.work():
            await asyncio.to_thread(report_runs)

    if role == "producer":
        produce(task.enqueue)
    else:
        asyncio.run(serve())


def with_dramatiq() -> None:
    import dramatiq
    from dramatiq.brokers.redis import RedisBroker

    broker = RedisBroker(url=url)
    actor = dramatiq.actor(work, broker=broker)
    if role == "producer":
        produce(actor.send)
    else:
        broker.emit_after("process_boot")
        dramatiq.Worker(broker).start()
        report_runs()


{"Python": with_ponos, "Dramatiq": with_dramatiq}[system]()
