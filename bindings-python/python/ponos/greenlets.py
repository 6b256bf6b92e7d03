"""Support for gevent, whose monkey patch turns threads into greenlets on one thread of the system.

Nothing here imports gevent: a program may patch before or after it imports this package, or never. The patch replaces classes,
so other modules write `threading.Thread` and do not import that name.
"""

from __future__ import annotations

import asyncio
import os
import sys
from collections.abc import Callable, Coroutine
from contextlib import closing
from typing import Any, TypeVar, cast
from weakref import WeakKeyDictionary, WeakSet

from . import system
from ._ponos import Pending, Queue

T = TypeVar("T")

#: The event of gevent's `loop.io` for a readable descriptor.
READABLE = 1


def _patched_gevent() -> Any:
    """The module, if threads are greenlets. Otherwise a greenlet that yields with a lock could block its thread for ever."""
    is_patched = getattr(sys.modules.get("gevent.monkey"), "is_module_patched", None)
    return sys.modules["gevent"] if is_patched and is_patched("threading") else None


class Waiter:
    """The completion queue of gevent's hub."""

    def __init__(self, gevent: Any) -> None:
        self.queue = Queue(self)
        self.create_future = sys.modules["gevent.event"].AsyncResult
        self.watcher = gevent.get_hub().loop.io(self.queue.fileno(), READABLE)
        self._waiting_calls = 0

    def wait(self, call: Pending) -> Any:
        """Yields until the answer is there. `gevent.Timeout` and `kill` cancel the call."""
        if self._waiting_calls == 0:
            self.watcher.start(self.queue.drain)
        self._waiting_calls += 1
        try:
            return call.future.result()
        except BaseException:
            call.cancel()
            raise
        finally:
            self._waiting_calls -= 1
            if self._waiting_calls == 0:
                self.watcher.stop()  # or `gevent.wait()` would never return


_waiter: Waiter | None = None


def current_waiter() -> Waiter | None:
    """`None` if the caller has to block its thread. The native half asks before each blocking call."""
    global _waiter
    if (gevent := _patched_gevent()) is None:
        return None
    hub = gevent.get_hub()
    # The threads of gevent's pool exist to be blocked, and a callback of the hub has nothing to yield to.
    if not hub.main_hub or gevent.getcurrent() is hub:
        return None
    if _waiter is None:
        _waiter = Waiter(gevent)
    return _waiter


_traced_hubs = WeakSet[Any]()
_confined_loops = WeakSet[asyncio.AbstractEventLoop]()


def confine_running_loop() -> None:
    """Hides the running event loop from other greenlets, as it is hidden from other threads.

    asyncio keeps it by thread of the system. So `def` handlers and web requests would count as async code, also for Django.
    """
    if _patched_gevent() is not None and (loop := asyncio._get_running_loop()) is not None:
        _confine(loop)


def run_in_own_loop(work: Coroutine[Any, Any, T]) -> T:
    """`asyncio.run` for a thread that may be a greenlet. Its loop is confined before it first yields."""
    if _patched_gevent() is None:
        return asyncio.run(work)
    # Not by the program's policy: uvloop never yields to gevent.
    with closing(asyncio.SelectorEventLoop()) as loop:
        _confine(loop)
        try:
            return loop.run_until_complete(work)
        finally:
            if tasks := asyncio.all_tasks(loop):
                for task in tasks:
                    task.cancel()
                loop.run_until_complete(asyncio.wait(tasks))


def _confine(loop: asyncio.AbstractEventLoop) -> None:
    _confined_loops.add(loop)
    hub = sys.modules["gevent"].get_hub()
    if hub not in _traced_hubs:
        _traced_hubs.add(hub)
        _trace_switches(hub)


def _trace_switches(hub: Any) -> None:
    paused = WeakKeyDictionary[Any, tuple[asyncio.AbstractEventLoop, asyncio.Task[Any] | None]]()

    def on_switch(event: str, greenlets: tuple[Any, Any]) -> None:
        origin, target = greenlets
        # Only switches of gevent count. The greenlets of SQLAlchemy's async API have to see their loop.
        if target is hub:
            loop = asyncio._get_running_loop()
            if loop is not None:  # also that of `asyncio.run` in a handler, which ours would replace
                task = asyncio.current_task(loop)
                paused[origin] = loop, task
                if task is not None:  # it is kept by thread too
                    asyncio._leave_task(loop, task)
                asyncio._set_running_loop(None)
        elif target in paused:
            loop, task = paused.pop(target)
            asyncio._set_running_loop(loop)
            if task is not None:
                asyncio._enter_task(loop, task)
        if earlier_trace is not None:
            earlier_trace(event, greenlets)

    earlier_trace = sys.modules["greenlet"].settrace(on_switch)


_descendants = WeakKeyDictionary[Any, WeakSet[Any]]()


def track_descendants() -> WeakSet[Any] | None:
    """The greenlets that the current one starts from now on, and theirs. `threading.enumerate` does not list them."""
    if (gevent := _patched_gevent()) is None:
        return None
    gevent.Greenlet.add_spawn_callback(_note_spawn)  # gevent keeps it only once
    started = _descendants[gevent.getcurrent()] = WeakSet()
    return started


def _note_spawn(greenlet: Any) -> None:
    started = _descendants.get(sys.modules["gevent"].getcurrent())
    if started is not None:
        started.add(greenlet)
        _descendants[greenlet] = started


def watch_exit_code(process: Any) -> Callable[[], object]:
    """Tells a process of `multiprocessing` its exit code if gevent reaps it first. Returns what ends the watch."""
    if (gevent := _patched_gevent()) is None:
        return lambda: None

    def on_exit() -> None:
        process._popen.returncode = os.waitstatus_to_exitcode(watcher.rstatus)

    watcher = gevent.get_hub().loop.child(process.pid, ref=False)
    watcher.start(on_exit)
    return cast(Callable[[], object], watcher.stop)


def _after_fork() -> None:
    """Unlike threads, greenlets survive a fork. Those that wait for the parent's core must never wake here."""
    global _waiter
    if _waiter is not None:
        _waiter.watcher.stop()
        _waiter = None
    for loop in _confined_loops:
        if loop.is_running():
            loop.call_soon(sys.modules["gevent"].get_hub().switch)


system.after_fork(_after_fork)
