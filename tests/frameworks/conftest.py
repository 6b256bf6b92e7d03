"""Real servers on loopback, started as the tests of rings and of monitoring start theirs."""

import os
import sys
from pathlib import Path

import pytest

sys.path += [str(Path(__file__).parents[1] / folder) for folder in ("rings", "monitoring")]


def redis_server(folder):
    from servers import Server, free_port

    port, program = free_port(), os.environ.get("PONOS_REDIS_SERVER", "redis-server")
    server = Server(folder, port, [program, "--bind", "127.0.0.1", "--port", str(port), "--save", ""])
    server.url = f"redis://127.0.0.1:{port}?timeout=60s&connect_timeout=60s"
    return server


@pytest.fixture(scope="module")
def redis(tmp_path_factory):
    with redis_server(tmp_path_factory.mktemp("redis")) as server:
        yield server


@pytest.fixture
def own_redis(tmp_path):
    with redis_server(tmp_path) as server:
        yield server
