"""The clients that an app opens when they are first needed."""

from __future__ import annotations

import os
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from threading import Thread
from typing import Generic, TypeVar

C = TypeVar("C")
P = TypeVar("P")
T = TypeVar("T")


@dataclass(frozen=True)
class Connection(Generic[C, P]):
    """What `App.open` and `App.open_sync` return."""

    client: C
    """The app's client in this process."""
    pool: P
    """The app's pool. Tasks that are added to it get the defaults of their kind, and pass the middleware."""


class Shared(Generic[T]):
    """Opens something once in each process, however many threads and event loops ask for it at the same time."""

    def __init__(self, open: Callable[[str], T]) -> None:
        self._open = open
        #: By process and URL. There is no lock, which a fork could leave locked.
        self._opened: dict[tuple[int, str], Future[T]] = {}

    def get(self, url: str) -> Future[T]:
        """What is open or being opened. After a failure, the next call tries again."""
        key = (os.getpid(), url)
        if (known := self._opened.get(key)) is not None:
            return known
        future = Future[T]()
        future.set_running_or_notify_cancel()  # a caller that is cancelled must not cancel it for the others
        if (known := self._opened.setdefault(key, future)) is future:
            Thread(target=self._fill, args=(key, future), name="ponos-open", daemon=True).start()
        return known

    def _fill(self, key: tuple[int, str], future: Future[T]) -> None:
        try:
            future.set_result(self._open(key[1]))
        except Exception as error:  # noqa: BLE001 (it is raised for those who wait)
            self._opened.pop(key, None)
            future.set_exception(error)

    def take(self) -> list[T]:
        """Forgets what this process has opened, and returns it to be closed."""
        opened, self._opened = self._opened, {}
        own = [future for (process, _), future in list(opened.items()) if process == os.getpid()]
        return [future.result() for future in own if future.exception() is None]
