"""Enqueues that nobody awaits: each is stored, or a warning says that it may not be.

At its end, `asyncio.run` cancels all tasks while the loop stands still, and then runs the loop until they have ended. An enqueue
puts such a cancellation off. One that comes from the running loop, as that of a timeout, takes effect at once.
"""

from __future__ import annotations

import asyncio
import atexit
import sys
from collections.abc import Callable, Coroutine
from typing import Any

from . import log_text, system, write_hook
from ._ponos import process_generation

#: How long an event loop or a process that ends waits for its enqueues, in seconds.
PATIENCE = 10.0

_log = log_text.logger("ponos.pool")


def _warn(why: object) -> None:
    _log.warning("an enqueue that nobody has awaited may not be stored: %s", str(why))


class AddingFuture(asyncio.Future[Any]):
    """The answer to a call that gives a pool work."""

    def cancel(self, msg: Any = None) -> bool:
        loop = self.get_loop()
        if self.done() or loop.is_running() or loop.is_closed():
            return super().cancel(msg)
        loop.call_later(PATIENCE, super().cancel, msg)
        self.add_done_callback(_report)
        return False


def _report(ended: asyncio.Future[Any]) -> None:
    if ended.cancelled():
        _warn("it was cancelled before its answer came")
    elif (error := ended.exception()) is not None:
        _warn(error)


class AddingTask(asyncio.Task[Any]):
    """Opens a pool and adds a task to it, in the background."""

    def __init__(
        self, kind: str, open: Callable[[], Coroutine[Any, Any, Any]], add: Callable[[Any], Any]
    ) -> None:
        self._open = open
        self._add = add
        self._is_sent = False
        #: Whether its caller gets its error.
        self.is_awaited = False
        # Only now is its caller on the stack. The task keeps a copy of this context.
        write_hook.report("pool.enqueue", kind)
        with write_hook.muted():
            super().__init__(self._run())
        _on_their_way[self] = None
        _watch_child_exit()
        self.add_done_callback(AddingTask._end)

    async def _run(self) -> Any:
        opened = await self._open()
        self._is_sent = True
        return await self._add(opened)

    def cancel(self, msg: Any = None) -> bool:
        loop = self.get_loop()
        if self.done() or loop.is_running() or loop.is_closed():
            return super().cancel(msg)
        loop.call_later(PATIENCE, super().cancel, msg)
        self.is_awaited = False  # its caller is cancelled too
        return False

    def _end(self) -> None:
        _on_their_way.pop(self, None)
        if not self.is_awaited:
            _report(self)

    def _rescue(self) -> None:
        """Its event loop will not run again. What was sent is not sent twice."""
        if self.done():
            self._end()
        elif self._is_sent:
            _warn("its event loop has ended before the answer came")
        else:
            try:
                asyncio.run(asyncio.wait_for(self._run(), PATIENCE))
            except Exception as error:  # noqa: BLE001 (middleware may raise anything)
                _warn(repr(error))


#: In the order of their calls. An event loop keeps no task alive.
_on_their_way: dict[AddingTask, None] = {}


def _pending(loop: asyncio.AbstractEventLoop) -> list[AddingTask]:
    return [task for task in _on_their_way.copy() if task.get_loop() is loop]


async def wait_for_enqueues() -> None:
    """Waits for those of the running event loop."""
    if tasks := _pending(asyncio.get_running_loop()):
        await asyncio.wait(tasks, timeout=PATIENCE)


def finish_enqueues(loop: asyncio.AbstractEventLoop) -> None:
    """Runs an event loop that stands still until its enqueues have ended."""
    if _pending(loop):
        loop.run_until_complete(wait_for_enqueues())


def _at_exit() -> None:
    for task in _on_their_way.copy():
        _on_their_way.pop(task, None)  # this may be called twice
        if task.get_loop().is_running():  # on a daemon thread
            _warn("the process has ended before the answer came")
        else:
            task._rescue()


#: The processes that have registered their finalizer.
_watched: set[int] = set()


def _watch_child_exit() -> None:
    """A forked child of `multiprocessing` ends without `atexit`, but runs the finalizers that it has registered itself."""
    util = sys.modules.get("multiprocessing.util")
    if util is not None and process_generation() not in _watched:
        _watched.add(process_generation())
        util.Finalize(None, _at_exit, exitpriority=0)


def watch_exit() -> None:
    """Has the end of the process store what event loops have left behind."""
    system.after_fork(_on_their_way.clear)
    atexit.register(_at_exit)
