"""The servers of the comparison. Each listens on a free loopback port, has a new folder, and ends with its block."""

import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[2]
HOST = "127.0.0.1"

#: How long a server may take to start, in seconds.
PATIENCE = 60.0

#: The folders are on a disk: /tmp is often in memory, where a flush costs nothing.
DATA = "/var/tmp"


@contextmanager
def redis() -> Iterator[str]:
    """The URL of a server that writes nothing to disk."""
    port = _free_port()
    command = [_program(os.environ.get("PONOS_REDIS_SERVER", "redis-server"))]
    command += ["--bind", HOST, "--port", str(port), "--save", ""]
    with TemporaryDirectory(dir=DATA) as folder, _running(command, folder, partial(_listens, port)):
        yield f"redis://{HOST}:{port}"


@contextmanager
def temporal() -> Iterator[str]:
    """The address of a development server, whose SQLite is in memory."""
    port = _free_port()
    command = [_program("temporal", ROOT / "target/peers/temporal-cli/bin"), "server", "start-dev"]
    command += ["--headless", "--ip", HOST, "--port", str(port), "--log-level", "error"]
    with TemporaryDirectory(dir=DATA) as folder, _running(command, folder, partial(_listens, port)):
        yield f"{HOST}:{port}"


@contextmanager
def postgres() -> Iterator[str]:
    """The URL of a database with the default settings, which flush each commit."""
    port = str(_free_port())
    programs = Path(_program("initdb", *Path("/usr/lib/postgresql").glob("*/bin"))).resolve().parent
    user = "postgres" if os.geteuid() == 0 else None  # it refuses to run as root
    with TemporaryDirectory(dir=DATA) as folder:
        if user is not None:
            shutil.chown(folder, user)
        create = [str(programs / "initdb"), "--auth=trust", "--username=bench", "--no-sync", "data"]
        subprocess.run(create, cwd=folder, user=user, stdout=subprocess.DEVNULL, check=True)
        command = [str(programs / "postgres"), "-D", "data", "-h", HOST, "-p", port, "-k", folder]
        ask = [str(programs / "pg_isready"), "--quiet", "--host", HOST, "--port", port]
        with _running(command, folder, lambda: subprocess.call(ask) == 0, user):
            yield f"postgresql://bench@{HOST}:{port}/postgres"


def _program(name: str, *folders: Path) -> str:
    path = os.pathsep.join([os.environ.get("PATH", ""), *map(str, folders)])
    return shutil.which(name, path=path) or sys.exit(f"there is no {name}: see benches/durable/README.md")


def _free_port() -> int:
    with socket.create_server((HOST, 0)) as listener:
        return int(listener.getsockname()[1])


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


@contextmanager
def _running(
    command: list[str], folder: str, is_ready: Callable[[], bool], user: str | None = None
) -> Iterator[None]:
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, cwd=folder, user=user, stdout=quiet, stderr=quiet) as server:
        try:
            end = time.monotonic() + PATIENCE
            while not is_ready():
                if server.poll() is not None or time.monotonic() > end:
                    sys.exit(f"{command[0]} does not start")
                time.sleep(0.05)
            yield
        finally:
            server.send_signal(signal.SIGINT)  # after SIGTERM, Postgres would wait for its clients
