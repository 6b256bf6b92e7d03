"""Real servers on loopback."""

import pytest
from ponos_testing.redis import running_redis


@pytest.fixture(scope="module")
def redis():
    with running_redis() as server:
        yield server


@pytest.fixture
def own_redis():
    with running_redis() as server:
        yield server
