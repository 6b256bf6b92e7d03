"""Places in the source tree."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
#: A child program that imports this package needs this folder in PYTHONPATH.
SUPPORT = ROOT / "tests/support/python"
#: The APIs and the stored data of the releases.
RECORDS = ROOT / "tests/records"
VENV = ROOT / ".venv"
#: The packages of each language, as `make package` installs them.
INSTALLED = ROOT / "target/installed"
#: The programs that `tools/setup/programs.sh` provides where the machine lacks them.
PROGRAMS = ROOT / "target/programs"
#: The command of the package under test.
PONOS_COMMAND = str(Path(sys.executable).with_name("ponos"))
