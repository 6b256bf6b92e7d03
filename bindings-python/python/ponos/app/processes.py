"""The child processes of a worker: each task gets one for itself, and one that has ended is replaced."""

from __future__ import annotations

import asyncio
import math
import os
import sys
import threading
import time
from collections import Counter
from types import ModuleType
from typing import TYPE_CHECKING, Any

from .. import hosting, log_text
from ..calls import Client, Job
from ..errors import InvalidError
from . import log_lines
from .child import Setup
from .process import Process
from .reaper import Reaper
from .relay import Relay

if TYPE_CHECKING:
    from .interface import Application

#: The pause after a child has failed to start, in seconds.
RESTART_PAUSE = 1.0

#: How often children learn of renewals of the lease and of draining, in seconds. The shortest lease is ten times as long.
NOTICE_PAUSE = 0.1

#: How many handlers at once may lend their room while they wait for a result. Each costs a further process.
MAX_LENDERS = 16

_log = log_text.logger("ponos.worker")


class Processes:
    """Keeps as many children as the app says."""

    def __init__(self, app: Application, client: Client, relay: Relay) -> None:
        for name in ("processes", "max_tasks", "max_memory"):
            if (number := getattr(app, name)) is not None and number < 1:
                raise InvalidError(f"{name} has to be at least 1, not {number}")
        self._app, self._client, self._setup = app, client, _setup(app)
        self._relay = relay
        #: `None` wakes a task that waits for a child, because a further one may start.
        self._idle = asyncio.Queue[Process | None]()
        #: The jobs that wait for results, each with the number of its waits, and how many children run in their place.
        self._lenders = Counter[Job[Any]]()
        self._stand_ins = 0
        self._keepers: list[asyncio.Task[None]] = []
        #: Each child, with the task that ends it when it is spent.
        self._children: dict[Process, asyncio.Task[None]] = {}
        self._reaper = Reaper()
        self._closed = threading.Event()

    async def start(self) -> None:
        """Waits until all are ready."""
        threading.Thread(target=self._notify, name="ponos-notices", daemon=True).start()
        starting = [asyncio.create_task(self._start_one()) for _ in range(self._app.processes)]
        try:
            started = await asyncio.gather(*starting)
        except Exception as error:  # noqa: BLE001 (its class is only a copy of the child's)
            raise InvalidError(f"a child process cannot start: {type(error).__name__}: {error}") from None
        finally:
            for each in starting:
                each.cancel()
            await asyncio.wait(starting)
        self._keepers = [asyncio.create_task(self._keep(child)) for child in started]

    def _notify(self) -> None:
        """On a thread, because the lease outlasts a blocked event loop."""
        while not self._closed.wait(NOTICE_PAUSE):
            for child in self._children.copy():
                child.notify()

    async def _start_one(self) -> Process:
        child = Process(self._setup, self._client, self._reaper, self._lend)
        self._children[child] = asyncio.create_task(self._retire(child))
        try:
            await child.ready()
        except BaseException:
            await child.kill()
            raise
        return child

    async def _retire(self, child: Process) -> None:
        try:
            await child.spent.wait()
        finally:
            child.ends_soon.set()
            await child.stop()
            del self._children[child]

    async def _keep(self, child: Process) -> None:
        """Offers a child, and each of its successors."""
        while True:
            self._idle.put_nowait(child)
            await child.ends_soon.wait()
            successor = await self._successor()
            await child.spent.wait()
            child = successor

    async def _successor(self) -> Process:
        while True:
            try:
                return await self._start_one()
            except Exception:  # noqa: BLE001 (a start hook may raise anything)
                _log.exception("a child process cannot start; trying again")
                await asyncio.sleep(RESTART_PAUSE)

    async def run(self, job: Job[Any]) -> bytes | None:
        """The handler of every kind."""
        hosting.set_timed(job, False)  # until a child has it
        # The worker's concurrency does not count a resident, so tasks need all the usual children.
        return await (self._run_in_further_child(job) if _is_resident(job) else self._run_task(job))

    async def _lend(self, job: Job[Any], task_id: str) -> None:
        """A handler that waits for a result keeps its child, so the task that takes its room needs another."""
        if job not in self._lenders and len(self._lenders) >= MAX_LENDERS:
            _log.warning(
                "more than %d child processes wait for results of tasks, and the worker may stall: job.call waits without a process",
                MAX_LENDERS,
            )
            return
        self._lenders[job] += 1
        self._offer_stand_in()
        try:
            await self._relay.lend(job, task_id)
        finally:
            self._lenders -= Counter([job])

    def _offer_stand_in(self) -> None:
        if self._stand_ins < len(self._lenders) and self._idle.empty():
            self._idle.put_nowait(None)

    async def _run_in_stand_in(self, job: Job[Any]) -> bytes | None:
        self._stand_ins += 1
        self._offer_stand_in()
        try:
            return await self._run_in_further_child(job)
        finally:
            self._stand_ins -= 1
            self._offer_stand_in()

    async def _run_in_further_child(self, job: Job[Any]) -> bytes | None:
        child = await self._start_one()
        retired = self._children[child]
        try:
            return await child.run(job)
        finally:
            child.spent.set()
            hosting.set_timed(job, False)
            await asyncio.shield(retired)

    async def _idle_child(self) -> Process | None:
        """Waits for one; `None` if there is none, and a further one may start."""
        while not self._idle.empty() or self._stand_ins >= len(self._lenders):
            child = await self._idle.get()
            if child is None:
                continue
            if not child.spent.is_set():
                self._offer_stand_in()
                return child
            _log.warning("an idle child process has ended, and is replaced")
        return None

    async def _run_task(self, job: Job[Any]) -> bytes | None:
        child = await self._idle_child()
        if child is None:
            return await self._run_in_stand_in(job)
        if self._is_nearly_used_up(child):
            child.ends_soon.set()
        try:
            return await child.run(job)
        finally:
            if self._is_used_up(child):
                child.spent.set()
            if not child.spent.is_set():
                self._idle.put_nowait(child)

    def _is_nearly_used_up(self, child: Process) -> bool:
        """Whether at its pace it reaches a limit with the next task, or with those that it runs while a successor starts."""
        pace = child.tasks / (time.monotonic() - child.used_at)
        ahead = 2 * pace * (child.ready_at - child.started_at)  # twice, because starts vary
        return self._is_used_up(child, 1 + ahead)

    def _is_used_up(self, child: Process, more_tasks: float = 0) -> bool:
        tasks = child.tasks + more_tasks
        memory = child.memory + more_tasks * child.growth
        return tasks >= (self._app.max_tasks or math.inf) or memory > (self._app.max_memory or math.inf)

    async def close(self) -> None:
        """Ends all children."""
        for keeper in self._keepers:
            keeper.cancel()
        await asyncio.gather(*self._keepers, return_exceptions=True)
        for child in self._children:
            child.spent.set()
        try:
            await asyncio.gather(*self._children.values(), return_exceptions=True)
        finally:
            self._closed.set()
            self._reaper.close()


def _is_resident(job: Job[Any]) -> bool:
    try:
        _ = job.kept  # which a task does not have
    except InvalidError:
        return False
    return True


def _setup(app: Application) -> Setup:
    """A child finds the app by importing the modules that have it."""
    places = [
        (module_name, name)
        for module_name, module in list(sys.modules.items())
        if issubclass(type(module), ModuleType) and module_name != "__mp_main__"
        # In this way, a module that is loaded lazily stays unloaded.
        for name, value in list(object.__getattribute__(module, "__dict__").items())
        if value is app
    ]
    if not places:
        raise InvalidError("child processes import the app: make it a global variable of a module")
    modules = [*app._first_modules, *(module for module, _ in places)]
    modules += [getattr(handler, "__module__", None) or __name__ for handler in app.handlers.values()]
    return Setup(
        os.getpid(),
        places[0],
        [*dict.fromkeys(modules)],
        [*app.handlers],
        app._urls.get(app.url),
        log_lines.is_installed(),
        hosting.has_failure_log(),
    )
