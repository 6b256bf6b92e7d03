"""Loads what the program has imported with `lazy`. A replay skips the step whose code would have loaded it."""

import sys
from contextlib import suppress
from types import LazyImportType


def resolve(module: str) -> bool:
    """Resolves the program's lazy imports from the package of a module that is not loaded. Returns whether that has loaded it."""
    if module in sys.modules:
        return False
    package = module.partition(".")[0]
    resolved: set[int] = set()
    # A module that is loaded this way may have lazy imports of its own.
    while waiting := [each for each in _imports_from(package) if id(each) not in resolved]:
        for each in waiting:
            resolved.add(id(each))
            with suppress(Exception):  # the program gets this error when it uses the name
                each.resolve()
            if module in sys.modules:
                return True
    return False


def _imports_from(package: str) -> list[LazyImportType]:
    names = (getattr(module, "__dict__", {}) for module in list(sys.modules.values()))
    imports = (value for each in names for value in list(each.values()) if type(value) is LazyImportType)
    # Only its text says what it imports.
    return [each for each in imports if f"'{package}." in repr(each) or f"'{package}'" in repr(each)]
