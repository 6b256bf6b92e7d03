"""A real server on loopback."""

import pytest
from ponos_testing.redis import running_redis


@pytest.fixture
def redis():
    with running_redis() as server:
        yield server
