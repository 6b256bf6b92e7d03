"""Lets the tests import the modules of tools/release/api and tools/docs/reference."""

import sys

from ponos_testing.paths import ROOT

sys.path += [str(ROOT / "tools/release/api"), str(ROOT / "tools/docs/reference")]
