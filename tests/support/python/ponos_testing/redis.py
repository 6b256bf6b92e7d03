"""A real Redis on loopback."""

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .ports import free_port
from .programs import find_program
from .server import Server


class Redis(Server):
    """It saves nothing, so it is empty after each start."""

    def __init__(self, folder: Path) -> None:
        port = free_port()
        command = [find_program("redis-server"), "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
        super().__init__(folder, port, command)
        self.url = f"redis://127.0.0.1:{port}"
        #: With this URL, no call times out on a busy machine.
        self.patient_url = f"{self.url}?timeout=60s&connect_timeout=60s"


@contextmanager
def running_redis() -> Iterator[Redis]:
    """A server in a temporary folder. It is killed at the end."""
    with tempfile.TemporaryDirectory(prefix="ponos-redis-") as folder, Redis(Path(folder)) as server:
        yield server
