"""Every story runs on both event loops and has an engine of its own."""

import asyncio
import itertools
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Coroutine, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

import pytest
import uvloop

Story = Coroutine[Any, Any, Any]
# A program that a shell starts in the background ignores Ctrl-C, and so would all that the tests start.
signal.signal(signal.SIGINT, signal.default_int_handler)

_numbers = itertools.count()


@pytest.fixture(params=["asyncio", "uvloop"])
def new_loop(request: pytest.FixtureRequest) -> Callable[[], asyncio.AbstractEventLoop]:
    return asyncio.new_event_loop if request.param == "asyncio" else uvloop.new_event_loop


@pytest.fixture
def run(new_loop: Callable[[], asyncio.AbstractEventLoop]) -> Callable[..., Any]:
    def play(story: Story, within: float = 30) -> Any:
        """The default is that of `ack_wait`, so that a redelivery cannot hide a lost event."""
        with asyncio.Runner(loop_factory=new_loop) as runner:
            return runner.run(asyncio.wait_for(story, within))

    return play


@pytest.fixture
def url() -> str:
    """Its timeout is longer than the limit of a story, so it ends no call."""
    return f"memory://test-{next(_numbers)}?timeout=10m"


@pytest.fixture
def python() -> Callable[..., subprocess.CompletedProcess[str]]:
    """Runs a program in an interpreter of its own."""

    def program(text: str, *arguments: str, timeout: float = 120) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-X", "faulthandler", "-c", text, *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False)

    return program


@contextmanager
def running(port: int) -> Iterator[str]:
    """A redis-server on this port, and its URL; it is killed at the end."""
    program = os.environ.get("PONOS_REDIS_SERVER", "redis-server")
    assert shutil.which(program), f"there is no {program}: run `make setup`"
    command = [program, "--bind", "127.0.0.1", "--port", str(port), "--save", "", "--loglevel", "warning"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        try:
            end = time.monotonic() + 120
            while socket.socket().connect_ex(("127.0.0.1", port)) != 0:
                assert time.monotonic() < end, "the server does not answer"
                time.sleep(0.005)
            yield f"redis://127.0.0.1:{port}"
        finally:
            process.kill()


@pytest.fixture
def start_server() -> Iterator[Callable[[], AbstractContextManager[str]]]:
    """Starts a redis-server of the test's own, each time on the same port."""
    # While this socket is bound, the system gives its port to nobody else. The server can still listen there.
    with socket.socket() as reservation:
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        yield lambda: running(reservation.getsockname()[1])


@pytest.fixture
def server(start_server: Callable[[], AbstractContextManager[str]]) -> Iterator[str]:
    """The URL of a redis-server of the test's own."""
    with start_server() as url:
        yield f"{url}?timeout=60s&connect_timeout=60s"


@pytest.fixture
def is_full() -> bool:
    """Whether this run is part of `make test-full`."""
    return os.environ.get("PONOS_FULL") == "1"


@pytest.fixture
def real_time(is_full: bool) -> None:
    """For a test that a slow machine can fail."""
    if not is_full:
        pytest.skip("a bound in real time, for PONOS_FULL=1")
