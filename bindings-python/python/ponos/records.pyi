# For type checkers: `paths.py` makes this module at run time.
from ._generated.records import *
from ._generated.records import __all__ as __all__
