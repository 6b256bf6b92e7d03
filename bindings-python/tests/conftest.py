"""Every story has an engine of its own. It runs on asyncio's event loop, and in `make ci-long` on uvloop."""

import asyncio
import itertools
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Coroutine, Iterator
from contextlib import AbstractContextManager, contextmanager
from importlib.metadata import distributions
from pathlib import Path
from typing import Any

import pytest
from ponos_testing.interpreter import python_with_ponos
from ponos_testing.redis import Redis, running_redis
from ponos_testing.tiers import IS_FULL

Story = Coroutine[Any, Any, Any]
# A program that a shell starts in the background ignores Ctrl-C, and so would all that the tests start.
signal.signal(signal.SIGINT, signal.default_int_handler)

_numbers = itertools.count()


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> None:
    """Hands the run over to .venv, so that nobody has to activate it."""
    python = python_with_ponos()
    if python is None:
        raise pytest.UsageError("the Python package is not built: run `make develop` at the root of the tree")
    if python == sys.executable:
        return
    # pytest has redirected standard input already, and the new process needs it for --pdb.
    if capture := config.pluginmanager.get_plugin("capturemanager"):
        capture.stop_global_capturing()
    os.execv(python, [python, "-m", "pytest", *config.invocation_params.args])


@pytest.fixture(params=["asyncio", pytest.param("uvloop", marks=pytest.mark.tier("long"))])
def new_loop(request: pytest.FixtureRequest) -> Callable[[], asyncio.AbstractEventLoop]:
    return pytest.importorskip(request.param).new_event_loop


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


@pytest.fixture
def start_server(tmp_path_factory: pytest.TempPathFactory) -> Callable[[], AbstractContextManager[str]]:
    """Starts a redis-server of the test's own, each time on the same port."""
    redis = Redis(tmp_path_factory.mktemp("redis"))

    @contextmanager
    def running() -> Iterator[str]:
        with redis:
            yield redis.url

    return running


@pytest.fixture
def server() -> Iterator[str]:
    """The URL of a redis-server of the test's own."""
    with running_redis() as redis:
        yield redis.patient_url


@pytest.fixture
def wheel() -> None:
    """For a test that reads the metadata of the package, which `make develop` does not write."""
    if not list(distributions(name="ponos")):
        pytest.skip("needs the wheel: run `make package`, and use target/installed/python/bin/python")


@pytest.fixture
def procfs() -> None:
    """For a test that looks at processes, threads or descriptors."""
    if not Path("/proc/self/stat").exists():
        pytest.skip("there is no /proc")


@pytest.fixture
def is_full() -> bool:
    """Whether this run is part of `make test-full`."""
    return IS_FULL
