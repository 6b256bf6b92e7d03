"""Real servers on loopback."""

import pytest
from ponos_testing.postgres import Postgres
from ponos_testing.redis import running_redis


@pytest.fixture(scope="module")
def redis():
    with running_redis() as server:
        yield server


@pytest.fixture
def own_redis():
    with running_redis() as server:
        yield server


@pytest.fixture(params=["redis", "postgres"])
def engine_url(request):
    if request.param == "redis":
        yield request.getfixturevalue("own_redis").patient_url
    else:
        with Postgres() as server:
            yield f"{server.url}?timeout=60s&connect_timeout=60"
