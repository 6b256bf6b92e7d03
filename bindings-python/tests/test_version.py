"""The package and its command say their version."""

import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

import ponos
import pytest

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("wheel")]


def test_the_version_is_that_of_the_wheel() -> None:
    assert ponos.__version__ == version("ponos")


@pytest.mark.parametrize(
    "command", [[str(Path(sys.executable).parent / "ponos")], [sys.executable, "-m", "ponos"]]
)
def test_the_command_says_the_version(command: list[str]) -> None:
    assert subprocess.check_output([*command, "--version"], text=True) == f"ponos {version('ponos')}\n"
