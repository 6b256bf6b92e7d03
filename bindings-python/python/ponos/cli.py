"""The command `ponos`, and what it runs."""

from __future__ import annotations

import asyncio
import importlib
import logging
import os
import signal
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Generic, NoReturn, TypeVar, overload

from .codec import Codec
from .error import PonosError
from .errors import InvalidError
from .functions import open as opened

V = TypeVar("V")
F = TypeVar("F", bound=Callable[..., object])

_log = logging.getLogger("ponos.worker")


@dataclass(eq=False, repr=False)  # its URL may have a password
class App(Generic[V]):
    """The handlers of a program for the tasks of a pool. The command `ponos worker module:app` runs them, in as many processes as
    you start.

    `url` is that of `ponos.open`, `pool` the name of the pool, and `codec` that of `client.pool`. Nothing is opened before the worker
    starts.

        app = ponos.App("redis://localhost:6379", "mails", codec=ponos.json)

        @app.task
        async def send(job):
            return f"sent to {job.payload}"
    """

    url: str
    """The URL of the server."""
    pool: str
    """The name of the pool."""
    codec: Codec[V] | None = field(default=None, kw_only=True)
    """What encodes payloads and results."""
    handlers: dict[str, Callable[[Any], object]] = field(default_factory=dict, init=False)
    """The handlers by the kind of their tasks."""

    @overload
    def task(self, kind: str) -> Callable[[F], F]: ...

    @overload
    def task(self, kind: F) -> F: ...

    def task(self, kind: Any) -> Any:
        """Makes a function the handler for tasks of a kind: `@app.task` for the kind with the name of the function, or
        `@app.task("mails.send")`. The function takes a `Job`, as the handlers of `Pool.work` do.

        Errors: `InvalidError` if the kind has a handler.
        """
        if callable(kind):
            return self.task(kind.__name__)(kind)

        def register(handler: F) -> F:
            if kind in self.handlers:
                raise InvalidError(f"the kind {kind!r} has two handlers; give one of them another name")
            self.handlers[kind] = handler
            return handler

        return register


def main() -> None:
    """Runs the command."""
    import argparse  # which other programs have no use for

    from . import __version__

    parser = argparse.ArgumentParser(prog="ponos")
    parser.add_argument("--version", action="version", version=f"ponos {__version__}")
    worker = parser.add_subparsers(required=True, metavar="command").add_parser(
        "worker",
        help="run the handlers of a program for the tasks of a pool",
        epilog="SIGTERM and Ctrl-C let running tasks finish; a second one stops at once, and others run them after the lease.",
    )
    worker.add_argument("app", metavar="module:app", help="where the ponos.App is, such as tasks:app")
    worker.add_argument("--concurrency", type=int, help="how many tasks run at the same time (64)")
    worker.add_argument("--group", help="the group of workers that it belongs to (default)")
    worker.add_argument("--grace", type=float, help="how many seconds running tasks may take to finish (30)")
    worker.add_argument("--url", help="the server, instead of that of the app")
    given = vars(parser.parse_args())
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    app, url = find(given.pop("app"), worker.error), given.pop("url")
    try:
        asyncio.run(run(app, url or app.url, given))
    except PonosError as error:
        sys.exit(f"ponos worker: {error}")


def find(name: str, wrong: Callable[[str], NoReturn]) -> App[Any]:
    """The app of this name, or what is wrong with the name."""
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
    if not isinstance(app, App):
        apps = [f"{module_name}:{each}" for each, value in vars(module).items() if isinstance(value, App)]
        known = f"it has {', '.join(apps)}" if apps else "create one with ponos.App(url, pool)"
        wrong(f"{attribute} in the module {module_name} is no ponos.App: {known}")
    if not app.handlers:
        wrong(f"{name} has no handlers: mark functions with @{attribute}.task")
    return app


async def run(app: App[Any], url: str, options: dict[str, Any]) -> None:
    """Runs the handlers until a signal comes, or the pool is shut down."""
    async with opened(url) as client:
        pool = await client.pool(app.pool, codec=app.codec)
        worker = await pool.work(app.handlers, **options)
        closing: list[asyncio.Task[None]] = []

        def stop(number: int) -> None:
            if closing:
                _log.warning("stopped at once; other workers run its tasks after the lease")
                os._exit(128 + number)
            _log.info("closing: %d running tasks may finish", worker.running)
            closing.append(asyncio.create_task(worker.close()))

        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, stop, number)
        _log.info("running tasks of %s: %s", app.pool, ", ".join(app.handlers))
        await worker.ended()
        _log.info("closed")
