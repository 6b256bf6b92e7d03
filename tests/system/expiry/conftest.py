"""Each test with the fixture `engine` runs on all four."""

from ponos_testing.engines import engine

__all__ = ["engine"]
