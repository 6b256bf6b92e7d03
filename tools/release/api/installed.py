"""The installed wheel, which has the core and the command, and HTTP requests to the servers that it starts."""

from __future__ import annotations

import importlib
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import cache
from http.client import HTTPConnection
from typing import Any, NamedTuple

from listing import ROOT, ToolError

HOME = ROOT / "target/installed/python"
RING = "ring://127.0.0.1:0"
#: Seconds after which something is taken to hang.
PATIENCE = 120


@cache
def module(name: str) -> Any:
    """Imports a module of the wheel into this process, which is much cheaper than a process for each question."""
    folders = [str(package.parent) for package in HOME.glob("lib/*/site-packages/ponos")]
    if not folders:
        raise ToolError("the wheel is not installed: run make package")
    # In front, because `make develop` lets .venv import the sources.
    sys.path[:0] = folders
    return importlib.import_module(name)


@contextmanager
def sidecar() -> Iterator[dict[str, str]]:
    """Runs `ponos serve` on loopback, and gives the address of each port."""
    ports = ["--resp=0", "--http=0", "--probes=0"]
    command = [str(HOME / "bin/python"), "-m", "ponos", "serve", RING, "--json", *ports]
    # The developer's own password or secret must not apply.
    env = {name: value for name, value in os.environ.items() if not name.startswith("PONOS_")}
    with subprocess.Popen(
        command, env=env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as process:
        assert process.stdout and process.stderr
        try:
            addresses = process.stdout.readline()
            if not addresses:
                raise ToolError(f"the sidecar did not start:\n{process.stderr.read()}")
            yield json.loads(addresses)
        finally:
            process.kill()


@contextmanager
def redis() -> Iterator[Any]:
    """Runs an empty Redis, as the tests of stored formats do."""
    sys.path.append(str(ROOT / "tests/system/stored_data"))
    with importlib.import_module("fixture").running() as server:
        yield server


@contextmanager
def postgres() -> Iterator[Any]:
    """Runs a Postgres with the schema that the wheel creates."""
    with importlib.import_module("ponos_testing.postgres").Postgres("fsync=off") as server:
        module("ponos.sync").open(server.url).close()
        yield server


class Response(NamedTuple):
    status: int
    body: str


def request(address: str, method: str, path: str, form: str = "") -> Response:
    if form and method == "GET":
        return request(address, method, f"{path}?{form}")
    with closing(HTTPConnection(address, timeout=PATIENCE)) as connection:
        connection.request(method, path, form, headers={"x-ponos": "1"})
        response = connection.getresponse()
        return Response(response.status, response.read().decode())
