"""Lets the tests import the modules of tools/api."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[2] / "tools/api"))
