"""Stands in for the names of Python 3.15 that the package uses, in the Python 3.14 of tools/test/wine.sh. No test there has such a value."""

import builtins
import types
import typing

import typing_extensions

builtins.frozendict = type("frozendict", (), {})
builtins.sentinel = typing_extensions.sentinel
types.LazyImportType = type("LazyImportType", (), {})
typing.NoExtraItems = typing_extensions.NoExtraItems
