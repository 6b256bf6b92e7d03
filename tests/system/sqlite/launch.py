"""The commands that run the programs of this folder."""

import sys
from pathlib import Path

from ponos_testing.processes import Command

HERE = Path(__file__).parent


def program(name: str, *arguments: object) -> Command:
    """The command that runs a function of `programs.py`."""
    return [sys.executable, HERE / "programs.py", name, *map(str, arguments)]
