"""Real servers on loopback, started as the tests of rings start theirs."""

import os
import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[1] / "rings"))


def redis_server(folder):
    from servers import Server, free_port

    port, program = free_port(), os.environ.get("PONOS_REDIS_SERVER", "redis-server")
    server = Server(folder, port, [program, "--bind", "127.0.0.1", "--port", str(port), "--save", ""])
    server.url = f"redis://127.0.0.1:{port}"
    return server


@pytest.fixture
def redis(tmp_path):
    with redis_server(tmp_path) as server:
        yield server
