"""The tier of this run. The marker `ci` of pytest.ini separates the two lower tiers."""

import os

#: Whether this run is part of `make test-full`, whose machine is quiet enough for bounds in real time.
IS_FULL = os.environ.get("PONOS_FULL") == "1"
