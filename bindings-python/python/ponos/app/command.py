"""The command `ponos`."""

from __future__ import annotations

import asyncio
import importlib
import logging
import os
import signal
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from datetime import timedelta
from functools import partial
from typing import Any, NoReturn, cast

from .. import system
from ..calls import Worker
from ..error import PonosError
from ..log import disable_logging
from ..options import WorkOptions
from . import log_lines
from .application import App

__all__ = ["App", "dispatch"]

#: The `grace` of a worker that is given none, and how much longer it may take to close, in seconds.
GRACE, CLOSING_TIME = 30.0, 5.0

#: How long threads and tasks of the program may go on after the worker has closed, in seconds.
EXIT_TIME = 1.0

_log = logging.getLogger("ponos.worker")


def dispatch(native: Callable[[list[str]], int]) -> None:
    """Runs `ponos worker` here. `native` runs any other subcommand, and returns its exit code."""
    match sys.argv[1:]:
        case ["worker", *words]:
            worker_command(words)
        case ["help", "worker"]:
            worker_command(["--help"])
        case words:
            # Python's own handler would run only after the native call has returned.
            signal.signal(signal.SIGINT, signal.SIG_DFL)
            sys.exit(native(words))


def worker_command(words: list[str]) -> None:
    """Runs `ponos worker` with these arguments."""
    import argparse  # which other programs have no use for

    worker = argparse.ArgumentParser(
        prog="ponos worker",
        description="Run the handlers of a program for the tasks of a pool.",
        epilog="SIGTERM and Ctrl-C let running tasks finish; a second one stops at once, and others run them after the lease.",
    )
    worker.add_argument("app", metavar="module:app", help="where the ponos.App is, such as tasks:app")
    worker.add_argument(
        "--concurrency", type=int, help="how many tasks run at the same time (64, or one for each process)"
    )
    worker.add_argument("--processes", type=int, help="run handlers in this many child processes (0)")
    worker.add_argument("--max-tasks", type=int, help="replace a child process after this many tasks")
    worker.add_argument(
        "--max-memory",
        type=megabytes,
        metavar="MB",
        help="replace a child process that holds more after a task",
    )
    worker.add_argument("--group", help="the group of workers that it belongs to (default)")
    worker.add_argument(
        "--queue",
        action="append",
        help="for an app of ponos.celery: run this queue; may be repeated (its default queue)",
    )
    worker.add_argument("--grace", type=float, help="how many seconds running tasks may take to finish (30)")
    worker.add_argument("--url", help="the server, instead of that of the app")
    worker.add_argument(
        "--metrics", metavar="HOST:PORT", help="serve the metrics of this worker for Prometheus"
    )
    given = {name: value for name, value in vars(worker.parse_args(words)).items() if value is not None}
    log_lines.install()
    app = find(given.pop("app"), worker.error, ",".join(given.pop("queue", [])))
    if given.get("processes") == 0:
        app.max_tasks = app.max_memory = None
    for name in ("url", "processes", "max_tasks", "max_memory"):
        setattr(app, name, given.pop(name, getattr(app, name)))
    metrics = given.pop("metrics", None)
    app.options |= cast(WorkOptions, given)
    try:
        run(app, metrics)
    except PonosError as error:
        sys.exit(f"ponos worker: {error}")


def megabytes(text: str) -> int:
    """So many megabytes, in bytes."""
    return int(text) * 2**20


def find(name: str, wrong: Callable[[str], NoReturn], queues: str = "") -> App[Any]:
    """The app of this name, or what is wrong with the name. `queues` has commas between its names."""
    module_name, _, attribute = name.partition(":")
    if not module_name or not attribute:
        wrong(f'"{name}" has to name a module and its app, such as tasks:app')
    sys.path.insert(0, os.getcwd())
    try:
        module = importlib.import_module(module_name)
    except ModuleNotFoundError as error:
        if error.name is None or not f"{module_name}.".startswith(f"{error.name}."):
            raise  # the module is there, and misses another
        wrong(f"there is no module {error.name} in {os.getcwd()} or where Python looks for modules")
    app = getattr(module, attribute, None)
    if (prepare := getattr(type(app), "__ponos_worker__", None)) is not None:
        app = prepare(app, name, [each.strip() for each in queues.split(",") if each.strip()])
    elif queues and isinstance(app, App):
        wrong(f"{name} has no queues: only an app of ponos.celery takes --queue")
    if not isinstance(app, App):
        apps = [f"{module_name}:{each}" for each, value in vars(module).items() if isinstance(value, App)]
        known = f"it has {', '.join(apps)}" if apps else "create one with ponos.App(url, pool)"
        wrong(f"{attribute} in the module {module_name} is no ponos.App: {known}")
    if not app.handlers:
        wrong(f"{name} has no handlers: mark functions with @{attribute}.task")
    return app


def run(app: App[Any], metrics: str | None) -> None:
    """Runs the worker, and sees to it that the process ends soon after it."""
    loop = asyncio.new_event_loop()
    asyncio.set_event_loop(loop)
    working = loop.create_task(work(app, metrics))
    try:
        while not working.done():
            try:
                loop.run_until_complete(working)
            except SystemExit, KeyboardInterrupt:
                # asyncio raises these out of the loop if any task does, such as one that a handler has started.
                if working.done() or signal.getsignal(signal.SIGINT) is signal.default_int_handler:
                    raise
    finally:
        failed = not working.done() or working.cancelled() or working.exception() is not None
        after(EXIT_TIME, leave_behind, loop, int(failed))
        for task in (tasks := asyncio.all_tasks(loop)):
            task.cancel()
        asyncio.set_event_loop(loop)  # under gevent, `asyncio.run` in a handler has unset it
        loop.run_until_complete(asyncio.gather(*tasks, loop.shutdown_asyncgens(), return_exceptions=True))
        loop.close()


async def work(app: App[Any], metrics: str | None) -> None:
    """Runs the handlers until a signal comes, or the pool is shut down."""
    grace = app.options.get("grace")
    grace = grace.total_seconds() if isinstance(grace, timedelta) else GRACE if grace is None else grace
    closing: list[tuple[asyncio.Task[None], threading.Timer]] = []

    def stop(worker: Worker[Any], number: int) -> None:
        if closing:
            end(128 + number, "stopped at once; other workers run its tasks after the lease")
        _log.info("closing: %d running tasks may finish", worker.running)
        late = "not closed after its grace; other workers run its tasks after the lease"
        closing.append((asyncio.create_task(worker.close()), after(grace + CLOSING_TIME, end, 1, late)))

    if metrics is not None:
        _log.info("metrics are at %s", await (await app.open()).client.serve_metrics(metrics))
    async with app.work() as worker:
        system.on_stop_signals(asyncio.get_running_loop(), partial(stop, worker))
        _log.info("running tasks of %s: %s", app.pool, ", ".join(app.handlers))
        await worker.ended()
        for _, timer in closing:
            timer.cancel()  # the stop hooks have their own time
    await app.close()
    _log.info("closed")


def after(seconds: float, function: Callable[..., object], *args: object) -> threading.Timer:
    """Calls a function later, also if the event loop is blocked then."""
    timer = threading.Timer(seconds, function, args)
    timer.daemon = True
    timer.start()
    return timer


def leave_behind(loop: asyncio.AbstractEventLoop, code: int) -> None:
    """Ends the process if Python would go on waiting for handlers that ignore their cancellation."""
    others = [each for each in threading.enumerate() if not each.daemon and each != threading.main_thread()]
    if others or not loop.is_closed():
        end(code, "exiting without waiting for the threads and tasks that still run")


def end(code: int, why: str) -> NoReturn:
    """Exits at once, with the log written."""
    try:
        disable_logging()
        _log.warning("%s", why)
        with suppress(OSError, ValueError):
            sys.stdout.flush()
    finally:
        os._exit(code)
