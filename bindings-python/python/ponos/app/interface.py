"""The members of `App` that its task functions and child processes use. Only type checkers load this."""

from collections.abc import Callable
from typing import Any, Protocol

from .. import sync
from ..calls import Client, Pool
from ..codec import Codec
from .connection import Connection, PinnedUrls
from .middleware import Middleware


class Application(Protocol):
    """An `App`, whose own module imports those parts."""

    url: str
    codec: Codec[Any] | None
    handlers: dict[str, Callable[[Any], object]]
    middleware: Middleware
    processes: int
    max_tasks: int | None
    max_memory: int | None
    _first_modules: list[str]
    _urls: PinnedUrls
    _starts: list[Callable[[], object]]
    _stops: list[Callable[[], object]]

    async def open(self) -> Connection[Client, Pool[Any]]: ...
    def open_sync(self) -> Connection[sync.Client, sync.Pool[Any]]: ...
    def close_sync(self) -> None: ...
