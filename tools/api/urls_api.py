"""URLs: the parameters that the installed wheel knows for each scheme, with the aliases from other clients."""

from __future__ import annotations

import socket
from collections.abc import Iterable, Iterator
from itertools import product

import installed
from listing import UNKNOWN, Probed, ToolError

SERVERS = ("redis", "rediss", "valkey", "valkeys")
TOPOLOGIES = ("", "+sentinel", "+cluster")
SCHEMES = ("memory", "unix", "ring", *map("".join, product(SERVERS, TOPOLOGIES)))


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
        place = {"memory": "", "unix": "/dev/null/socket"}.get(scheme, f"127.0.0.1:{port}/0")
        ponos = installed.module("ponos.sync")
        connect = ponos.join_ring if scheme == "ring" else ponos.open
        try:
            connect(f"{scheme}://{place}?{parameter}=true&{UNKNOWN}=1")
        except installed.module("ponos").InvalidError as error:
            return UNKNOWN in str(error) or "unknown parameter behind a password" in str(error)
        raise ToolError(f"a {scheme} URL may have unknown parameters: teach tools/api/urls_api.py")
