"""URLs: the parameters that the installed wheel knows for each scheme, with the aliases from other clients."""

from __future__ import annotations

import socket
from collections.abc import Iterable, Iterator
from itertools import product

import installed
from listing import UNKNOWN, Probed, ToolError

SERVERS = ("redis", "rediss", "valkey", "valkeys")
TOPOLOGIES = ("", "+sentinel", "+cluster")
DATABASES = ("sqlite", "sqlite3", "postgres", "postgresql")
SCHEMES = ("memory", "unix", "ring", *DATABASES, *map("".join, product(SERVERS, TOPOLOGIES)))
#: What follows the schemes that name no server. No file can be created at these paths.
PLACES = {"memory": "", "unix": "/dev/null/socket", "sqlite": "/dev/null/db", "sqlite3": "/dev/null/db"}


class Urls(Probed):
    def candidates(self) -> Iterator[str]:
        words = self.literals("core/**/src/url.rs") | self.literals("core/**/src/url/*.rs")
        return (f"{scheme}://?{word}" for scheme, word in product(SCHEMES, words))

    def offered(self, names: Iterable[str]) -> set[str]:
        # Each URL is invalid. If one were accepted, it would reach only this socket.
        with socket.create_server(("127.0.0.1", 0)) as own:
            port = own.getsockname()[1]
            return {name for name in names if self.is_known(name, port)}

    def is_known(self, name: str, port: int) -> bool:
        """The error is about the first unknown parameter, and comes before any value is read."""
        scheme, parameter = name.split("://?")
        place = PLACES.get(scheme, f"127.0.0.1:{port}/0")
        ponos = installed.module("ponos.sync")
        connect = ponos.join_ring if scheme == "ring" else ponos.open
        try:
            connect(f"{scheme}://{place}?{parameter}=true&{UNKNOWN}=1")
        except installed.module("ponos").InvalidError as error:
            return UNKNOWN in str(error) or "unknown parameter behind a password" in str(error)
        raise ToolError(f"a {scheme} URL may have unknown parameters: teach tools/release/api/urls_api.py")
