"""A test with the fixture `engine` runs on all four, one with `url` on Redis, and one with `local_url` on a file."""

from collections.abc import Iterator

import pytest
from ponos_testing.engines import engine
from ponos_testing.redis import running_redis

__all__ = ["engine"]


@pytest.fixture
def url() -> Iterator[str]:
    with running_redis() as server:
        yield server.url


@pytest.fixture
def local_url(tmp_path):
    return f"sqlite://{tmp_path}/ponos.db?timeout=60s&sync=normal"
