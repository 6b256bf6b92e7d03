"""One child process, as its worker sees it."""

from __future__ import annotations

import asyncio
import inspect
import multiprocessing
import os
import pickle
import signal
import socket
from contextlib import suppress
from typing import Any

from .. import sync
from .._generated.errors import ClosedError
from .._generated.objects import Client, Job, Step
from . import child
from .messages import framed, receive

#: How long a child has for its stop hooks and its exit, in seconds.
STOP_TIME = 10.0

#: How often a child that is about to exit is looked at, in seconds.
POLL = 0.005


class ProcessDied(Exception):
    """The process that ran a handler has ended before it."""


class Process:
    """A child that runs one task at a time, and whose calls on the job are done here."""

    def __init__(self, setup: child.Setup, client: Client) -> None:
        self._client = client
        self._connection, theirs = socket.socketpair()
        with theirs:
            # Not forked: the threads of the core and of the program would be missing there.
            self._process = multiprocessing.get_context("spawn").Process(
                target=child.main, args=(theirs, setup)
            )
            self._process.start()
        self._group = self._process.pid
        self._writer: asyncio.StreamWriter | None = None
        self._listening: asyncio.Task[None] | None = None
        #: What the child has said of its start or its task; `None` when it has gone.
        self._reports = asyncio.Queue[Any]()
        self._job: Job[Any] | None = None
        self._calls: dict[int, asyncio.Task[None]] = {}
        #: How many tasks it has begun, and how many bytes it held after the last one.
        self.tasks = self.memory = 0
        #: Set when it is to get no more tasks.
        self.spent = asyncio.Event()

    async def ready(self) -> None:
        """Waits until its start hooks have run; raises what they raise."""
        reader, self._writer = await asyncio.open_unix_connection(sock=self._connection)
        self._listening = asyncio.create_task(self._listen(reader))
        await self._report()

    async def run(self, job: Job[Any]) -> bytes | None:
        """The encoded result of a task; raises what its handler raises. To be cancelled here kills the child."""
        self._job, self.tasks = job, self.tasks + 1
        self._send("task", self.tasks, job.kind, job.id)
        try:
            return await self._report()
        except asyncio.CancelledError:
            await self.kill()
            raise
        finally:
            self._job = None
            for number, call in list(self._calls.items()):  # of threads that the handler has left behind
                if call.cancel():
                    self._send("answer", number, pickle.dumps((None, ClosedError("the task has ended"))))

    async def _report(self) -> bytes | None:
        match await self._reports.get():
            case "ended", result, failure, memory:
                self.memory = memory
                if failure is not None:
                    raise type(failure[0], (Exception,), {"__module__": "builtins"})(failure[1])
                return result  # type: ignore[no-any-return]
            case None:
                await self.kill()
                raise ProcessDied(f"its process {self.end}")
        return None

    @property
    def end(self) -> str:
        """How it has ended."""
        code = self._process.exitcode or 0
        if code >= 0:
            return f"exited with code {code}"
        name = next((each.name for each in signal.Signals if each == -code), f"signal {-code}")
        return f"was killed by {name}{', perhaps for lack of memory' if name == 'SIGKILL' else ''}"

    def _send(self, *message: object) -> None:
        if self._writer is not None and not self._writer.is_closing():
            self._writer.write(framed(*message))

    async def _listen(self, reader: asyncio.StreamReader) -> None:
        try:
            with suppress(EOFError, OSError):
                while True:
                    match await receive(reader):
                        case "call", number, run, call:
                            self._begin(number, self._job if run == self.tasks else None, call)
                        case "cancel", number:
                            if number in self._calls:
                                self._calls[number].cancel()
                        case report:
                            self._reports.put_nowait(report)
        finally:
            self._reports.put_nowait(None)
            self.spent.set()

    def _begin(self, number: int, job: Job[Any] | None, call: bytes) -> None:
        self._calls[number] = asyncio.create_task(self._answer(number, job, call))
        self._calls[number].add_done_callback(lambda _: self._calls.pop(number))

    async def _answer(self, number: int, job: Job[Any] | None, call: bytes) -> None:
        try:
            if job is None:
                raise ClosedError("the task has ended")
            name, arguments = pickle.loads(call)
            value = getattr(job, name)
            if arguments is not None:
                args = [await self._own(each) for each in arguments[0]]
                value = value(*args, **{key: await self._own(each) for key, each in arguments[1].items()})
                value = await value if inspect.iscoroutine(value) else value
            answer = pickle.dumps((value, None))
        except Exception as error:  # noqa: BLE001 (it is raised in the child)
            try:
                answer = pickle.dumps((None, error))
            except Exception:  # noqa: BLE001 (whatever pickling it raises)
                answer = pickle.dumps(
                    (None, RuntimeError(f"{type(error).__name__}, which cannot be pickled"))
                )
        self._send("answer", number, answer)

    async def _own(self, argument: Any) -> Any:
        """A step names maps and streams of the child's client."""
        return await self._client.adopt(argument) if isinstance(argument, (Step, sync.Step)) else argument  # type: ignore[arg-type]

    async def stop(self) -> None:
        """Lets it run its stop hooks if it is idle, and kills what is left of it then."""
        try:
            if self._job is None and self._listening is not None:
                self._send("stop")
                await asyncio.wait([self._listening], timeout=STOP_TIME)
        finally:
            await self.kill()

    async def kill(self) -> None:
        """Kills it and the processes that it has started, and waits for its end."""
        self.spent.set()
        if (group := self._group) is not None:
            self._group = None  # once: the number may be another's later
            with suppress(ProcessLookupError):  # it has no group yet, or no more
                os.killpg(group, signal.SIGKILL)
            self._process.kill()
            (self._writer or self._connection).close()
        while self._process.exitcode is None:
            await asyncio.sleep(POLL)
