"""Lets the tests import the modules of tools/api and tools/reference."""

import sys
from pathlib import Path

sys.path += [str(Path(__file__).parents[2] / "tools" / folder) for folder in ("api", "reference")]
