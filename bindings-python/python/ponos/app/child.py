"""What runs in a child process: the hooks of the app, and one handler at a time, on the main thread."""

from __future__ import annotations

import asyncio
import atexit
import importlib
import inspect
import io
import itertools
import os
import pickle
import queue
import resource
import signal
import socket
import sys
import threading
import traceback
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from contextvars import copy_context
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import hosting, log_text, system
from ..errors import InvalidError
from . import log_lines, reaper
from .awaiting import is_async
from .messages import framed, read
from .remote_job import RemoteJob, enter
from .stop_notice import StopNotice

if TYPE_CHECKING:
    from .interface import Application

#: How many characters of an exception's message are sent, and how many of its innermost frames.
MESSAGE, FRAMES = 1_000, 6

_log = log_text.logger("ponos.worker")


@dataclass(frozen=True)
class Setup:
    """What a child is told about its worker."""

    parent: int
    #: The module and the name of the app, and all modules that may add to it.
    place: tuple[str, str]
    modules: list[str]
    kinds: list[str]
    url: str
    #: Whether it logs as `ponos worker` does.
    logs: bool
    #: Whether the worker has a log for failed handlers. A child lacks one that was set up under `if __name__ == "__main__"`.
    has_failure_log: bool


class Link:
    """The connection to the worker, for all threads of a handler."""

    def __init__(self, connection: socket.socket) -> None:
        # Under gevent, the worker's socket does not block, and this process needs one of gevent's class.
        self._connection = socket.socket(fileno=connection.detach())
        self._connection.setblocking(True)
        system.after_fork(partial(_disown, self._connection))
        self._sending = threading.Lock()
        self._numbers, self._calls = itertools.count(), dict[int, Future[Any]]()
        #: What the main thread is to do.
        self.orders: queue.SimpleQueue[Any] = queue.SimpleQueue()
        threading.Thread(target=self._listen, name="ponos-link", daemon=True).start()

    def send(self, *message: object) -> None:
        data = framed(*message)
        with self._sending:
            self._connection.sendall(data)

    def ask(self, run: int, name: str, arguments: object) -> Future[Any]:
        # Only this process knows from which step the call comes.
        call = pickle.dumps((name, arguments, hosting.current_origin()))
        number, answer = next(self._numbers), Future[Any]()
        self._calls[number] = answer
        answer.add_done_callback(partial(self._forget, number))
        self.send("call", number, run, call)
        return answer

    def _forget(self, number: int, answer: Future[Any]) -> None:
        del self._calls[number]
        if answer.cancelled():
            self.send("cancel", number)

    def _listen(self) -> None:
        with suppress(EOFError, OSError), self._connection.makefile("rb") as file:
            while True:
                match read(file):
                    case "answer", number, data:
                        self._settle(self._calls.get(number, Future()), data)
                    case order:
                        self.orders.put(order)
        reaper.kill(os.getpid())  # the worker has gone

    @staticmethod
    def _settle(answer: Future[Any], data: bytes) -> None:
        try:
            value, error = pickle.loads(data)
        except Exception as unread:  # noqa: BLE001 (it is raised for the caller)
            value, error = None, unread
        with suppress(InvalidStateError):  # it was cancelled meanwhile
            answer.set_result(value) if error is None else answer.set_exception(error)


def main(connection: socket.socket, setup: Setup, notice: StopNotice) -> None:
    """Runs tasks until the worker says stop."""
    _belong_to(setup.parent, connection)
    try:
        try:
            app = _load(setup)
        finally:
            # After the import, in which the program may patch threads and sockets.
            link, loop = Link(connection), asyncio.new_event_loop()
        for hook in app._starts:
            _call(loop, hook)
    except BaseException as error:  # noqa: BLE001 (the worker reports it)
        link.send("ended", None, _failure(error), 0)
        return
    link.send("ready")
    while (order := link.orders.get())[0] == "task":
        _, run, kind, id = order
        job = RemoteJob(partial(link.ask, run), kind, id, partial(notice.read, run), app.codec)
        link.send("ended", *copy_context().run(_run, app, loop, job, setup), _memory())
    for hook in reversed(app._stops):
        try:
            _call(loop, hook)
        except Exception:  # noqa: BLE001 (the other hooks still run)
            _log.exception("a stop hook failed")
    app.close_sync()
    loop.close()


def _belong_to(parent: int, connection: socket.socket) -> None:
    """Only the worker ends this process, and its death does."""
    os.setsid()  # a group of its own, so that what a handler starts is killed with it
    atexit.register(reaper.kill_descendants, os.getpid())
    if os.getppid() != parent:
        os._exit(1)
    # systemd signals all processes of a service. Unlike SIG_IGN, a function is not inherited by other programs.
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: None)
    # The worker learns of this process's end when the connection closes, so no other process may hold it.
    connection.set_inheritable(False)
    os.register_at_fork(after_in_child=partial(_disown, connection))
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)  # a process that is killed flushes nothing


def _disown(connection: socket.socket) -> None:
    """In a process that a handler has forked."""
    if connection.fileno() >= 0:
        os.close(connection.detach())
        atexit.unregister(reaper.kill_descendants)
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


def _load(setup: Setup) -> Application:
    if setup.logs:
        log_lines.install()
    for module in setup.modules:
        importlib.import_module(module)
    app: Application | None = getattr(sys.modules[setup.place[0]], setup.place[1], None)
    if app is None or not app.handlers.keys() >= set(setup.kinds):
        raise InvalidError(f"importing {setup.place[0]} has to define {setup.place[1]} and all its handlers")
    app.url = setup.url
    return app


def _call(loop: asyncio.AbstractEventLoop, function: Callable[..., Any], *job: RemoteJob) -> Any:
    """Hooks and handlers share one event loop, which runs while one of them is awaited."""
    out = function(*job)
    try:
        if not is_async(function) and not inspect.iscoroutine(out):
            return out
        return loop.run_until_complete(hosting.as_handler(out) if job else out)
    finally:
        hosting.finish_enqueues(loop)


def _run(
    app: Application, loop: asyncio.AbstractEventLoop, job: RemoteJob, setup: Setup
) -> tuple[bytes | None, object]:
    """The encoded result of a task, and its failure."""
    enter(job)
    try:
        out = _call(loop, app.middleware._wrap_handler(app.handlers[job.kind]), job)
    except BaseException as error:  # noqa: BLE001 (the worker reports it)
        hosting.blame(job, error)
        hosting.decline_if_unreadable(job, error)
        logs_here = hosting.has_failure_log() or not setup.has_failure_log
        if logs_here and hosting.has_failed(job, error):
            hosting.log_failure(job, error)
        return None, _failure(error, is_logged=logs_here)
    return hosting.encoded_result(hosting.task_codec(app.codec), job, out), None


def _failure(error: BaseException, is_logged: bool = False) -> tuple[str, str, bool]:
    """The name of an exception, and its message with the program's frames: it may not survive pickling itself."""
    frames = [
        (frame, line)
        for frame, line in traceback.walk_tb(error.__traceback__)
        if not frame.f_globals.get("__name__", "").startswith(("ponos.", "asyncio.", "contextlib"))
    ]
    # The members of a group come before the frames, because the worker keeps only the start of this text.
    lines = [f"{_message(error)}\n", hosting.described_members(error)]
    lines += traceback.StackSummary.extract(iter(frames[-FRAMES:])).format()
    if (cause := error.__cause__ if error.__suppress_context__ else error.__context__) is not None:
        lines.append(f"caused by {type(cause).__name__}: {_message(cause)}")
    return type(error).__name__, "".join(lines).rstrip(), is_logged


def _message(error: BaseException) -> str:
    try:
        return str(error)[:MESSAGE].encode(errors="backslashreplace").decode()
    except BaseException:  # noqa: BLE001 (its `__str__` may raise anything)
        return "<str() failed>"


def _memory() -> int:
    """How many bytes this process holds. Without /proc, as on macOS, the most that it has held."""
    try:
        return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    except OSError:
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
