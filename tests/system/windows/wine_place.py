"""The programs for Windows, as `tools/test/wine.sh` installs them."""

from ponos_testing.paths import ROOT

WINE_PLACE = ROOT / "target/wine"
WINDOWS_PYTHON = WINE_PLACE / "python/bin/python"
WINDOWS_COMMAND = WINE_PLACE / "command/bin/ponos"
