"""A real server on loopback, started as the tests of formats start theirs."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[1] / "formats"))


@pytest.fixture
def url() -> Iterator[str]:
    from fixture import running

    with running() as server:
        yield server.url
