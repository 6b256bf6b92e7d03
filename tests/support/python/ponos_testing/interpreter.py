"""Which Python runs the tests, and what it can import."""

import sys
from importlib.machinery import PathFinder
from importlib.util import find_spec
from pathlib import Path

from .paths import INSTALLED, VENV


def python_with_ponos() -> str | None:
    """This interpreter, or the one to try instead. None if nothing is built."""
    # A Ponos among the machine's own packages is some release, and not this tree.
    is_virtual = sys.prefix != sys.base_prefix
    if is_virtual and _has_native_library():
        return sys.executable
    # An environment of this tree that lacks its package must not pass by testing another one.
    prefix = Path(sys.prefix).resolve()
    if prefix in (VENV.resolve(), (INSTALLED / "python").resolve()):
        return None
    if not (VENV / "bin/pytest").exists():
        return None
    return str(VENV / "bin/python")


def add_libraries(folder: Path) -> None:
    """Makes the libraries of one suite importable. In pytest.ini they would be visible to all suites."""
    sys.path.append(str(folder))


def _has_native_library() -> bool:
    package = find_spec("ponos")
    if package is None:
        return False
    return PathFinder.find_spec("_ponos", package.submodule_search_locations) is not None
