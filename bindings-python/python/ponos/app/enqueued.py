"""Tasks that a task function has added, with results of its type."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine, Generator
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from .. import hosting
from ..calls import Task
from ..errors import InvalidError
from ..records import TaskInfo

if TYPE_CHECKING:
    from .. import sync

R = TypeVar("R")


class _PartOfTask:
    """Says where the other methods of a task are."""

    if not TYPE_CHECKING:  # or a type checker would accept any name

        def __getattr__(self, name: str) -> object:
            is_of_task = not name.startswith("_") and hasattr(Task, name)
            advice = f": write `.task.{name}`" if is_of_task else ""
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}{advice}")


class TypedTask(_PartOfTask, Generic[R]):
    """A task of a task function, on an event loop: what `await add.enqueue(4, 4)` returns."""

    def __init__(self, task: Task[Any], restore: Callable[[Any], R]) -> None:
        self._task, self._restore = task, restore

    @property
    def task(self) -> Task[Any]:
        """The same task with all its methods."""
        return self._task

    @property
    def id(self) -> str:
        """Its id."""
        return self._task.id

    @property
    def is_new(self) -> bool:
        """Whether this call has added it: see `Task.is_new`."""
        return self._task.is_new

    async def result(self, *, timeout: float | timedelta | None = None) -> R:
        """Waits until it has ended, and returns what its function returned: see `Task.result`.

        Args:
            timeout: How long the call waits at most, in seconds. The task goes on after that. Default: no limit.
        """
        return self._restore(await self._task.result(timeout=timeout))

    async def info(self) -> TaskInfo:
        """Its state: see `Task.info`."""
        return await self._task.info()

    async def cancel(self) -> None:
        """Cancels it: see `Task.cancel`."""
        await self._task.cancel()

    def __repr__(self) -> str:
        return f"<ponos.TypedTask {self.id}>"


class Enqueued(_PartOfTask, Generic[R]):
    """What `add.enqueue(4, 4)` returns. Without an event loop it is the stored task, whose methods wait. On an event loop
    the task is on its way: `await` this to know that it is stored, and to get a `TypedTask`.

    With `enqueue_in`, the connection decides which of both it is. On an async one, nothing happens until this is awaited."""

    def __init__(
        self,
        task: sync.Task[Any] | asyncio.Task[Task[Any]] | Coroutine[Any, Any, Task[Any]],
        restore: Callable[[Any], R],
    ) -> None:
        self._task, self._restore = task, restore

    def __await__(self) -> Generator[Any, None, TypedTask[R]]:
        if not isinstance(self._task, (asyncio.Task, Coroutine)):
            raise InvalidError(
                "this task was added without an event loop, or on a connection that blocks: use its methods without await"
            )
        if isinstance(self._task, hosting.AddingTask):
            self._task.is_awaited = True
        return TypedTask((yield from self._task.__await__()), self._restore)

    @property
    def task(self) -> sync.Task[Any]:
        """The same task with all its methods.

        Errors: `InvalidError` if it was added on an event loop and is not awaited; so do the other methods.
        """
        if isinstance(self._task, (asyncio.Task, Coroutine)):
            raise InvalidError("on an event loop, enqueue is awaited: task = await function.enqueue(…)")
        return self._task

    @property
    def id(self) -> str:
        """Its id."""
        return self.task.id

    @property
    def is_new(self) -> bool:
        """Whether this call has added it: see `Task.is_new`."""
        return self.task.is_new

    def result(self, *, timeout: float | timedelta | None = None) -> R:
        """Waits until it has ended, and returns what its function returned: see `Task.result`.

        Args:
            timeout: How long the call waits at most, in seconds. The task goes on after that. Default: no limit.
        """
        return self._restore(self.task.result(timeout=timeout))

    def info(self) -> TaskInfo:
        """Its state: see `Task.info`."""
        return self.task.info()

    def cancel(self) -> None:
        """Cancels it: see `Task.cancel`."""
        self.task.cancel()
