"""The clients that an app opens when they are first needed."""

from __future__ import annotations

import os
import re
import threading
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar
from urllib.parse import quote, unquote

from .. import hosting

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


#: The scheme, path and query of a URL with a relative path. Paths that `ponos.open` refuses as slips are left to it.
_RELATIVE_FILE = re.compile(r"""(?i)(sqlite3?:)(?://)?(?:/(?=\.\.?/))?(?!~/|[/$])([^?:]+)(\?.*)?""")


class PinnedUrls:
    """Resolves a relative path once, so that all clients of an app use one file wherever its code changes directory."""

    def __init__(self) -> None:
        try:
            self._first_folder = Path.cwd()
        except FileNotFoundError:
            self._first_folder = Path()
        self._pinned: dict[str, str] = {}

    def get(self, url: str) -> str:
        return self._pinned.get(url) or self._pinned.setdefault(url, self._pin(url))

    def _pin(self, url: str) -> str:
        found = isinstance(url, str) and _RELATIVE_FILE.fullmatch(url.strip().strip("\"'"))
        if not found:
            return url
        scheme, path, query = found.groups("")
        # The first call may come after a change of directory, and a server may change it on purpose after the import.
        folders = [Path.cwd(), self._first_folder]
        folder = next((each for each in folders if os.path.exists(each / unquote(path))), folders[0])
        return f"{scheme}///{quote(str(folder))}/{path}{query}"

    def forget(self) -> None:
        self._pinned = {}


def _key_of(url: str) -> tuple[int, str]:
    return (hosting.process_generation(), url)


class Shared(Generic[T]):
    """Opens something once in each process, however many threads and event loops ask for it at the same time."""

    def __init__(self, open: Callable[[str], T]) -> None:
        self._open = open
        #: By process and URL. There is no lock, which a fork could leave locked.
        self._opened: dict[tuple[int, str], Future[T]] = {}
        #: The result of the last future that has succeeded, with its key. To ask a future takes a lock.
        self._last: tuple[tuple[int, str], T] | None = None

    def if_open(self, url: str) -> T | None:
        key = _key_of(url)
        if (last := self._last) is not None and last[0] == key:
            return last[1]
        opened = self._opened
        future = opened.get(key)
        if future is None or not future.done() or future.exception() is not None:
            return None
        self._last = (key, future.result())
        # Another thread may have taken it meanwhile.
        if self._opened is not opened:
            self._last = None
        return future.result()

    def get(self, url: str) -> Future[T]:
        """What is open or being opened. After a failure, the next call tries again."""
        key = _key_of(url)
        if (known := self._opened.get(key)) is not None:
            return known
        future = Future[T]()
        future.set_running_or_notify_cancel()  # a caller that is cancelled must not cancel it for the others
        if (known := self._opened.setdefault(key, future)) is future:
            threading.Thread(target=self._fill, args=(key, future), name="ponos-open", daemon=True).start()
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
        self._last = None
        own = [
            future for (process, _), future in list(opened.items()) if process == hosting.process_generation()
        ]
        return [future.result() for future in own if future.exception() is None]
