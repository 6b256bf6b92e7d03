"""Sidecars as processes on loopback. They run the `ponos` of the Python package, or the one in PONOS_COMMAND."""

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator
from http.client import HTTPConnection, HTTPResponse
from typing import Any, Self

from ponos_testing.paths import PONOS_COMMAND, VENV
from ponos_testing.waiting import until
from wire import Connection

LIBRARIES = VENV / "sidecar"
COMMAND = os.environ.get("PONOS_COMMAND", PONOS_COMMAND)
ALONE = "ring://127.0.0.1:0/shop?partitions=16"


def serve(url: str, *options: str, command: str = COMMAND) -> list[str]:
    """The command line, with a free port for each one that the options do not name."""
    named = {option.split("=")[0] for option in options}
    ports = [f"{port}=0" for port in ("--resp", "--http", "--probes") if port not in named]
    return [command, "serve", url, "--json", *ports, *options]


def request(port: int, method: str, path: str, body: Any = None, **headers: str) -> HTTPResponse:
    connection = HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request(method, path, body, {name.replace("_", "-"): text for name, text in headers.items()})
    return connection.getresponse()


@contextlib.contextmanager
def running(words: list[str], **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(words, **options) as process:
        try:
            yield process
        finally:
            process.kill()


class Sidecar:
    """It has joined when `with` begins, and is killed at its end."""

    def __init__(self, url: str = ALONE, *options: str, command: str = COMMAND, **variables: str) -> None:
        words = serve(url, *options, command=command)
        self.process = subprocess.Popen(words, stdout=subprocess.PIPE, env=os.environ | variables)

    def __enter__(self) -> Self:
        self.addresses = json.loads(self.process.stdout.readline())
        self.ports = {name: int(address.rpartition(":")[2]) for name, address in self.addresses.items()}
        # The URL of a further peer. Its calls outlast a loaded machine.
        self.beside = f"{ALONE}&timeout=30s&peers={self.addresses['peer']}"
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def connect(self) -> Connection:
        return Connection(self.ports["resp"])

    def http(self, method: str, path: str, body: Any = None, **headers: str) -> HTTPResponse:
        return request(self.ports["http"], method, f"/v1/{path}", body, **headers)

    def probe(self, path: str) -> HTTPResponse:
        return request(self.ports["probes"], "GET", path)

    def status(self) -> Any:
        return json.load(self.http("GET", "status"))

    def states(self) -> list[str]:
        return sorted(member["state"] for member in self.status()["members"])

    def settle(self, members: int) -> None:
        until(lambda: self.states() == ["live"] * members and self.status()["ready"], f"{members} members")


@contextlib.contextmanager
def start_ring(first: list[str], *others: list[str], timeout: str = "30s") -> Iterator[list[Sidecar]]:
    """A ring that is ready, of one sidecar for each list of options."""
    with contextlib.ExitStack() as stack:
        seed = stack.enter_context(Sidecar(f"{ALONE}&timeout={timeout}", *first))
        joining = [stack.push(Sidecar(seed.beside, *options)) for options in others]
        sidecars = [seed, *(sidecar.__enter__() for sidecar in joining)]
        for sidecar in sidecars:
            sidecar.settle(len(sidecars))
        yield sidecars
