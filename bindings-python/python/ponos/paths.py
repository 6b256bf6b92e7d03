"""The public names of generated classes: imports, error messages and pickles have them.

The classes are one module, `calls`, because their types refer to each other. Each other path is a second name of that module, so
`inspect` and `typing.get_type_hints` find what its classes refer to.
"""

from __future__ import annotations

import sys
from importlib import import_module
from types import FunctionType, ModuleType
from typing import Any

#: The other paths of `calls`, each with its classes.
CLASSES = {
    "client": ("Client", "Scope", "Step"),
    "feeds": ("MergedReader", "Reader", "Sink", "Subscription", "Watcher"),
    "map": ("Map",),
}

#: The classes that inherit methods from an internal class with the suffix `Calls`.
EXTENDED = ("Client", "Delivery", "Map", "Scope")


def alias(path: str, module: ModuleType) -> None:
    """Lets programs import a module by another path."""
    package, _, name = path.rpartition(".")
    sys.modules[path] = module
    setattr(sys.modules[package], name, module)


def publish(package: str) -> None:
    """Gives the classes of a package's module `calls`, and their methods, their public names."""
    calls = import_module(f"{package}.calls")  # with `-X lazy_imports=all`, nothing has loaded it yet
    for name, classes in CLASSES.items():
        alias(f"{package}.{name}", calls)
        for each in classes:
            _move(getattr(calls, each), f"{package}.{name}")
    for name in EXTENDED:
        for method in vars(getattr(calls, f"{name}Calls")).values():
            if isinstance(method, FunctionType):
                method.__qualname__ = f"{name}.{method.__name__}"  # a `TypeError` shows it


def _move(member: Any, path: str) -> None:
    line = vars(member).get("__firstlineno__")
    member.__module__ = sys.intern(path)  # so that a pickle has the text once
    if line is not None:  # Python drops it with the old module, and `inspect` needs it
        member.__firstlineno__ = line
