"""Where the core meets event loops: one completion queue for each, awaiting, handlers, fork and exit."""

from __future__ import annotations

import asyncio
import atexit
import threading
from collections.abc import AsyncIterable, AsyncIterator, Callable, Coroutine, Generator
from typing import Any, TypeVar
from weakref import WeakKeyDictionary

from . import system, write_hook
from ._ponos import Handle, Pending, Queue, is_due, shutdown
from .adding import watch_exit
from .deprecated import awaitable
from .errors import ClosedError, InvalidError, SuspendedError
from .handling import Handlers, cannot_await, unwind
from .records import SCHEMA

__all__ = ["Handled", "Opening", "answer", "do", "is_due", "queue_of"]

if (_library := Handle(waits=True)._ask("schema")) != SCHEMA:
    raise ImportError(f"ponos has another library than its package: {_library}, not {SCHEMA}; reinstall it")

#: What a call gets when the process is ending; then no more exceptions are made.
ENDING = ClosedError("the process is ending: its runtime is shut down")

#: How long the process waits at its end for the core's threads, in seconds.
PATIENCE = 2.0

_lock, _forked = threading.Lock(), False
_queues: WeakKeyDictionary[asyncio.AbstractEventLoop, Queue] = WeakKeyDictionary()


def queue_of(loop: asyncio.AbstractEventLoop) -> Queue:
    """The completion queue of the running loop; the core calls this when it meets a loop for the first time."""
    with _lock:
        for other in [other for other in _queues if other.is_closed()]:
            # What was in flight there will never be awaited; kept, it would keep the loop.
            _queues.pop(other).close()
        if loop not in _queues:
            queue = _queues[loop] = Queue(loop)
            system.on_readable(loop, queue.fileno(), queue.drain)
        return _queues[loop]


async def do(ask: Callable[..., Any], *args: object) -> Any:
    """Asks the core, and waits for the answer; to be cancelled here cancels the call."""
    if not _forked:  # a fork leaves no event loop running, and the core has the better error for that
        asyncio.get_running_loop()  # without one, the call would block its thread
    if write_hook.hooks:
        write_hook.report(*args)
    answer = None
    try:
        answer = ask(*args)
        return await answer.future if isinstance(answer, Pending) else answer
    except BaseException as error:
        if isinstance(answer, Pending):
            answer.cancel()
        if isinstance(error, SuspendedError):
            await unwind()
        raise


def answer(event: Any, *args: object) -> Any:
    """Answers an event: awaited like any other call, unless its sink is of `ponos.sync` or the caller is a `def` handler."""
    if not event._waits and not cannot_await():
        return do(event._ask, *args)
    if write_hook.hooks:
        write_hook.report(*args)
    return event._ask(*args) if event._waits else awaitable(event._ask(*args))


T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)


class Opening(Coroutine[Any, Any, T_co]):
    """What a call gives that opens something. `await` opens it, and `async with` also closes it at the end of the block.

    `async for` goes through what a reader or sink gives, and closes it when the loop ends. A loop that is left early (by
    `break`, an exception or a cancelled task) does not wait for that: the event loop closes it right afterwards. Use
    `async with` if what follows has to find it closed. What a sink gave and nobody answered goes to other consumers.

        client = await ponos.open("memory://")
        orders = await client.stream("orders", codec=ponos.json)
        await orders.publish("created", 7)
        async for event in orders.sink("billing", from_="first"):
            await event.ack()
            break
    """

    __slots__ = ("_coroutine", "_opened")

    _opened: Any

    def __init__(self, coroutine: Coroutine[Any, Any, T_co]) -> None:
        self._coroutine = coroutine

    def __await__(self) -> Generator[Any, Any, T_co]:
        return self._coroutine.__await__()

    def send(self, value: Any) -> Any:
        """Resumes the coroutine. The event loop calls this."""
        return self._coroutine.send(value)

    def throw(self, *why: Any) -> Any:
        """Raises an exception within the coroutine. The event loop calls this."""
        return self._coroutine.throw(*why)

    def close(self) -> None:
        """Ends the coroutine, as `close` of any coroutine does. It does not close what was opened."""
        self._coroutine.close()

    async def __aenter__(self) -> T_co:
        self._opened = opened = await self
        return opened

    async def __aexit__(self, *why: object) -> None:
        await self._opened.__aexit__(*why)

    async def __aiter__(self: Opening[AsyncIterable[T]]) -> AsyncIterator[T]:
        async with self as opened:
            async for each in opened:
                yield each


class Handled(Handlers[T]):
    """Has handlers called where it was made."""

    def __init__(self, *what: Any) -> None:
        super().__init__(*what)
        self._pump = asyncio.create_task(self._run(), name="ponos-serve")

    async def _until(self, op: str) -> None:
        """Asks the core, and waits until no handler is called any more."""
        if any(call.task is asyncio.current_task() for call in self._running.copy().values()):
            raise InvalidError("a handler cannot wait for the end of what calls it: another task can")
        await do(self._ask, op)
        await asyncio.wait([self._pump])


def _after_fork() -> None:
    # The parent's queues are of no use here, and its lock may have been held by a thread that is missing now.
    global _lock, _queues, _forked
    _lock, _queues, _forked = threading.Lock(), WeakKeyDictionary(), True


def _at_exit() -> None:
    """Ends the core while the interpreter is still whole, so that no thread of it meets one that is not."""
    for queue in list(_queues.values()):
        queue.close()
    shutdown(PATIENCE)


system.after_fork(_after_fork)
atexit.register(_at_exit)
watch_exit()  # after that, so that it runs while the core is still there
