"""Sidecars that the tests share."""

import sys
from pathlib import Path

import pytest
from sidecars import LIBRARIES, Sidecar, start_ring

sys.path += [str(Path(__file__).parents[1] / "rings"), str(LIBRARIES)]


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
