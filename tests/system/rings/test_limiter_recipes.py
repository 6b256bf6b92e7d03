"""The servers of docs/limiter-recipes.md, as they stand there, on one ring."""

import contextlib
import os
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

import ponos.sync
from ponos_testing.paths import INSTALLED, ROOT
from ponos_testing.ports import free_port
from ponos_testing.waiting import until


def build(folder):
    """Saves the recipes where they find their packages, and compiles that of Go."""
    page = (ROOT / "docs/limiter-recipes.md").read_text()
    for language, name in [("python", "main.py"), ("js", "main.mjs"), ("go", "main.go")]:
        (folder / name).write_text(page.split(f"```{language}\n")[1].split("```")[0])
    modules = folder / "node_modules"
    modules.mkdir()
    (modules / "@ponos").symlink_to(INSTALLED / "node/node_modules/@ponos")
    (modules / "express").symlink_to(ROOT / "bindings-node/node_modules/express")
    command = ["go", "build", "-o", folder / "main", folder / "main.go"]
    subprocess.run(
        command, cwd=INSTALLED / "go", env=os.environ | {"GOENV": str(INSTALLED / "go/goenv")}, check=True
    )


@contextlib.contextmanager
def serving(command, folder, ring):
    """Runs a server, and yields its port when it listens."""
    port = free_port()
    env = os.environ | {"RING": f"ring://{ring.address}/shop", "PORT": str(port), "UVICORN_PORT": str(port)}
    with subprocess.Popen(command, cwd=folder, env=env) as server:
        try:
            until(lambda: listens(port) or server.poll() is not None, f"the start of {command}")
            assert server.poll() is None, f"{command} has ended"
            yield port
        finally:
            server.kill()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def get(port, client):
    """The status and the header Retry-After of a request from this address."""
    with contextlib.closing(HTTPConnection("127.0.0.1", port, 60, (client, 0))) as connection:
        connection.request("GET", "/")
        response = connection.getresponse()
        return response.status, response.getheader("Retry-After")


def test_three_frameworks_share_a_limit_and_an_outage_is_no_refusal(tmp_path):
    build(tmp_path)
    commands = [[sys.executable, "-m", "uvicorn", "main:app"], ["node", "main.mjs"], ["./main"]]
    with ponos.sync.join_ring("ring://127.0.0.1:0/shop") as ring, contextlib.ExitStack() as servers:
        ports = [servers.enter_context(serving(command, tmp_path, ring)) for command in commands]
        began = time.monotonic()
        assert [get(port, "127.0.0.1") for port in (ports * 2)[:5]] == [(200, None)] * 5
        for port in ports:
            status, retry_after = get(port, "127.0.0.1")
            assert status == 429
            assert 720 - (time.monotonic() - began) <= int(retry_after) <= 720
            assert get(port, "127.0.0.2") == (200, None)
        ring.close()
        with ThreadPoolExecutor() as threads:
            assert list(threads.map(get, ports, ["127.0.0.2"] * 3)) == [(503, None)] * 3
