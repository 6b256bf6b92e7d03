"""The child processes of a worker: each task gets one for itself, and one that has ended is replaced."""

from __future__ import annotations

import asyncio
import logging
import os
import sys
from contextlib import suppress
from dataclasses import dataclass
from types import ModuleType
from typing import TYPE_CHECKING, Any

from .._generated.errors import InvalidError
from .._generated.objects import Client, Job
from ..codec import Codec, raw
from ..handling import cancellation
from . import log_lines
from .child import Setup
from .process import Process, ProcessDied

if TYPE_CHECKING:
    from .interface import Application

#: The pause after a child has failed to start, in seconds.
RESTART_PAUSE = 1.0

#: How long a task that has cost a child waits for the next one, in seconds.
REPLACEMENT_TIME = 30.0

_log = logging.getLogger("ponos.worker")


@dataclass(frozen=True)
class Encoded:
    """A result that a child has encoded."""

    data: bytes


class ResultCodec:
    """The codec of the app, which leaves those as they are."""

    def __init__(self, codec: Codec[Any]) -> None:
        self.name, self.decode, self._encode = codec.name, codec.decode, codec.encode

    def encode(self, value: Any, /) -> bytes:
        return value.data if isinstance(value, Encoded) else self._encode(value)


class Processes:
    """Keeps as many children as the app says."""

    def __init__(self, app: Application, client: Client) -> None:
        for name in ("processes", "max_tasks", "max_memory"):
            if (number := getattr(app, name)) is not None and number < 1:
                raise InvalidError(f"{name} has to be at least 1, not {number}")
        self._app, self._client, self._setup = app, client, _setup(app)
        self.codec = ResultCodec(app.codec or raw)
        #: Those that are ready, each with what is set when its successor is.
        self._idle = asyncio.Queue[tuple[Process, asyncio.Event]]()
        self._keepers: list[asyncio.Task[None]] = []
        self._children: set[Process] = set()

    async def start(self) -> None:
        """Waits until all are ready."""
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

    async def _start_one(self) -> Process:
        child = Process(self._setup, self._client)
        self._children.add(child)
        try:
            await child.ready()
        except BaseException:
            self._children.discard(child)
            await child.kill()
            raise
        return child

    async def _keep(self, child: Process) -> None:
        """Offers a child, and each of its successors."""
        while True:
            self._idle.put_nowait((child, replaced := asyncio.Event()))
            await child.spent.wait()
            await asyncio.shield(child.stop())
            self._children.discard(child)
            child = await self._successor()
            replaced.set()

    async def _successor(self) -> Process:
        while True:
            try:
                return await self._start_one()
            except Exception:  # noqa: BLE001 (a start hook may raise anything)
                _log.exception("a child process cannot start; trying again")
                await asyncio.sleep(RESTART_PAUSE)

    async def run(self, job: Job[Any]) -> Encoded | None:
        """The handler of every kind."""
        result = await (self._run_resident(job) if _is_resident(job) else self._run_task(job))
        return None if result is None else Encoded(result)

    async def _run_resident(self, job: Job[Any]) -> bytes | None:
        """A resident gets a further child: the worker's concurrency does not count it, so tasks need all the others."""
        child = await self._start_one()
        try:
            return await child.run(job)
        finally:
            await asyncio.shield(child.stop())
            self._children.discard(child)

    async def _run_task(self, job: Job[Any]) -> bytes | None:
        child, replaced = await self._idle.get()
        while child.spent.is_set():
            _log.warning("an idle child process has ended, and is replaced")
            child, replaced = await self._idle.get()
        try:
            return await child.run(job)
        except (ProcessDied, asyncio.CancelledError):
            if cancellation() in (None, "deadline"):
                # This task keeps its place meanwhile, or the next one would spend its own time limit waiting.
                with suppress(asyncio.TimeoutError, asyncio.CancelledError):
                    await asyncio.wait_for(replaced.wait(), REPLACEMENT_TIME)
            raise
        finally:
            if self._is_used_up(child):
                child.spent.set()
            if not child.spent.is_set():
                self._idle.put_nowait((child, replaced))

    def _is_used_up(self, child: Process) -> bool:
        tasks, memory = self._app.max_tasks, self._app.max_memory
        return (tasks is not None and child.tasks >= tasks) or (memory is not None and child.memory > memory)

    async def close(self) -> None:
        """Ends all children."""
        for keeper in self._keepers:
            keeper.cancel()
        await asyncio.gather(*self._keepers, return_exceptions=True)
        await asyncio.gather(*(child.stop() for child in self._children))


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
    modules = [module for module, _ in places]
    modules += [getattr(handler, "__module__", None) or __name__ for handler in app.handlers.values()]
    return Setup(
        os.getpid(), places[0], [*dict.fromkeys(modules)], [*app.handlers], app.url, log_lines.is_installed()
    )
