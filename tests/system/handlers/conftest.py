"""A real server on loopback."""

from collections.abc import Iterator

import pytest
from ponos_testing.redis import running_redis


@pytest.fixture
def url() -> Iterator[str]:
    with running_redis() as server:
        yield server.url
