"""Sidecars that the tests share."""

import pytest
from ponos_testing.interpreter import add_libraries
from sidecars import LIBRARIES, Sidecar, start_ring

add_libraries(LIBRARIES)


@pytest.fixture(scope="session")
def ring():
    """The last of these three runs any MULTI."""
    with start_ring([], [], ["--non-atomic-multi"]) as sidecars:
        yield sidecars


@pytest.fixture
def sidecar(ring) -> Sidecar:
    """A member of the ring, whose store is empty."""
    assert ring[0].connect().call("FLUSHDB") == "OK"
    return ring[0]
