"""The tiers of this run, from PONOS_TIER. The conftest.py at the root selects tests by them."""

import os

#: From the quickest to the slowest: `make test`, `make ci`, `make ci-long` and `make test-full`.
ALL = ("test", "ci", "long", "full")

_named = [name for name in os.environ.get("PONOS_TIER", "").split(",") if name]
if not set(_named) <= set(ALL):
    raise ValueError(f"PONOS_TIER names some of {', '.join(ALL)}, not {','.join(_named)}")

#: Whether this run is part of `make test-full`, whose machine is quiet enough for bounds in real time.
IS_FULL = "full" in _named
#: `make test-full` repeats the tiers below it, with more rounds and optimised packages.
SELECTED = ALL if IS_FULL else tuple(_named)
