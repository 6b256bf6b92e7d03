"""A test with the fixture `engine` runs on all four, and one with `url` on a file."""

import pytest
from ponos_testing.engines import engine

__all__ = ["engine"]


@pytest.fixture
def url(tmp_path):
    return f"sqlite://{tmp_path}/ponos.db?timeout=60s&sync=normal"
