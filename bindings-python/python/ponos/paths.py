"""The module paths under which programs know generated code: imports, tracebacks and pickles have them.

Each path is a second name of the module itself, so `inspect` and `typing.get_type_hints` find what its classes refer to.
"""

from __future__ import annotations

import sys
from types import FunctionType, ModuleType
from typing import Any

#: The paths of `objects` besides `calls`, each with its classes.
CLASSES = {
    "client": ("Client", "Scope", "Step"),
    "feeds": ("MergedReader", "Reader", "Sink", "Subscription", "Watcher"),
    "map": ("Map",),
}


def alias(path: str, module: ModuleType) -> None:
    """Lets programs import a module by another path."""
    package, _, name = path.rpartition(".")
    sys.modules[path] = module
    setattr(sys.modules[package], name, module)


def publish(package: str, generated: str, *names: str) -> None:
    """Makes `objects` and these other modules of a generated package appear in a public one, with what they define."""
    objects = sys.modules[f"{generated}.objects"]
    modules = {name: sys.modules[f"{generated}.{name}"] for name in names}
    for name, module in (modules | {"calls": objects}).items():
        alias(f"{package}.{name}", module)
        for member in vars(module).values():
            if isinstance(member, (type, FunctionType)) and member.__module__ == module.__name__:
                _move(member, f"{package}.{name}")
    for name, classes in CLASSES.items():
        alias(f"{package}.{name}", objects)
        for each in classes:
            _move(getattr(objects, each), f"{package}.{name}")


def _move(member: Any, path: str) -> None:
    line = vars(member).get("__firstlineno__")
    member.__module__ = sys.intern(path)  # so that a pickle has the text once
    if line is not None:  # Python 3.13 drops it with the old module, and `inspect` needs it
        member.__firstlineno__ = line
