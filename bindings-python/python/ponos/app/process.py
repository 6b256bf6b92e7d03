"""One child process, as its worker sees it."""

from __future__ import annotations

import asyncio
import inspect
import multiprocessing
import pickle
import signal
import socket
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from threading import Lock
from typing import Any

from .. import hosting, sync
from ..calls import Client, Job, Step
from ..errors import ClosedError, SuspendedError
from . import child
from .messages import framed, receive
from .reaper import Reaper
from .remote_job import LEND
from .stop_notice import StopNotice

#: How long a child has for its stop hooks and its exit, in seconds.
STOP_TIME = 10.0

#: How long the handler of a suspended task has for its `finally` blocks, in seconds.
UNWIND_TIME = 10.0

#: How often a child that is about to exit is looked at, in seconds.
POLL = 0.005


class ProcessDied(Exception):
    """The process that ran a handler has ended before it."""


class Process:
    """A child that runs one task at a time, and whose calls on the job are done here."""

    def __init__(
        self,
        setup: child.Setup,
        client: Client,
        reaper: Reaper,
        lend: Callable[[Job[Any], str], Awaitable[None]],
    ) -> None:
        self._client = client
        self._lend = lend
        self._reaper = reaper
        # Not forked: the threads of the core and of the program would be missing there.
        context = multiprocessing.get_context("spawn")
        self._notice: StopNotice = context.RawValue(StopNotice)
        self._notifying = Lock()
        self._connection, theirs = socket.socketpair()
        with theirs:
            self._process = context.Process(target=child.main, args=(theirs, setup, self._notice))
            self._process.start()
        self._end_exit_watch = hosting.watch_exit_code(self._process)
        self._group = self._process.pid
        assert self._group is not None
        reaper.watch(self._group)
        self._writer: asyncio.StreamWriter | None = None
        self._listening: asyncio.Task[None] | None = None
        #: What the child has said of its start or its task; `None` when it has gone.
        self._reports = asyncio.Queue[Any]()
        self._job: Job[Any] | None = None
        self._calls: dict[int, asyncio.Task[None]] = {}
        #: How many tasks it has begun, and how many bytes it held after the last one.
        self.tasks = self.memory = 0
        #: By how many bytes its last task has made it grow.
        self.growth = 0
        #: When it was started, when it was ready, and when it got its first task.
        self.started_at = self.ready_at = self.used_at = time.monotonic()
        #: Set when it is to get no more tasks.
        self.spent = asyncio.Event()
        #: Set when its successor is to start.
        self.ends_soon = asyncio.Event()

    async def ready(self) -> None:
        """Waits until its start hooks have run; raises what they raise."""
        reader, self._writer = await asyncio.open_unix_connection(sock=self._connection)
        self._listening = asyncio.create_task(self._listen(reader))
        await self._report()
        self.ready_at = time.monotonic()

    def notify(self) -> None:
        """Brings up to date what its handler knows of the lease and of draining. Any thread may call this."""
        with self._notifying, suppress(ClosedError):
            if (job := self._job) is not None:
                self._notice.write(self.tasks, job)

    async def run(self, job: Job[Any]) -> bytes | None:
        """The encoded result of a task; raises what its handler raises. To be cancelled here kills the child, unless the
        task is suspended."""
        self.tasks += 1
        if self.tasks == 1:
            self.used_at = time.monotonic()
        self._job = job
        self.notify()
        hosting.hand_over(job)
        hosting.set_timed(job, True)
        self._send("task", self.tasks, job.kind, job.id)
        try:
            return await self._report()
        except asyncio.CancelledError:
            await self._end_handler(job)
            raise
        finally:
            with self._notifying:
                self._job = None
                self._notice.run = 0
            for number, call in list(self._calls.items()):  # of threads that the handler has left behind
                if call.cancel():
                    self._send("answer", number, pickle.dumps((None, ClosedError("the task has ended"))))

    async def _end_handler(self, job: Job[Any]) -> None:
        """A suspended handler ends by itself, because its waits have failed. So its process can take the next task."""
        has_ended = False
        try:
            if self._group is not None and hosting.is_suspended(job):
                with suppress(asyncio.TimeoutError, ProcessDied):
                    await asyncio.wait_for(self._report(), UNWIND_TIME)
                    has_ended = True
        finally:
            if not has_ended:
                await self.kill()

    async def _report(self) -> bytes | None:
        match await self._reports.get():
            case "ended", result, failure, memory:
                self.growth = memory - (self.memory or memory)
                self.memory = memory
                if self._job is not None and hosting.is_suspended(self._job):
                    return None
                if self._job is not None and self._notice.lost_run == self.tasks:
                    # The handler may have stopped halfway. So its end does not count, even if the lease was renewed after all.
                    self._job.postpone(0)
                    return None
                if failure is not None:
                    name, message, is_logged = failure
                    copy = type(name, (Exception,), {"__module__": "builtins"})(message)
                    raise hosting.stand_in(copy, None) if is_logged else copy
                return result  # type: ignore[no-any-return]
            case None:
                await self.kill()
                if self._job is not None:
                    hosting.note_lost_process(self._job)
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
                            await asyncio.sleep(0)  # the core has to see the call begin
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
            name, arguments, origin = pickle.loads(call)
            value = partial(self._lend, job) if name == LEND else getattr(job, name)
            if arguments is not None:
                args = [await self._own(each) for each in arguments[0]]
                named = {key: await self._own(each) for key, each in arguments[1].items()}
                with hosting.from_origin(origin):
                    value = value(*args, **named)
                    value = await value if inspect.iscoroutine(value) else value
            answer = pickle.dumps((value, None))
        except (Exception, SuspendedError) as error:  # noqa: BLE001 (it is raised in the child)
            try:
                answer = pickle.dumps((None, error))
            except Exception:  # noqa: BLE001 (whatever pickling it raises)
                answer = pickle.dumps(
                    (None, RuntimeError(f"{type(error).__name__}, which cannot be pickled"))
                )
        self.notify()  # the answer may follow from a reason to stop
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
            self._reaper.kill(group)
            (self._writer or self._connection).close()
        while self._process.exitcode is None:
            await asyncio.sleep(POLL)
        self._end_exit_watch()
