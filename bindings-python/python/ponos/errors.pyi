# For type checkers: `paths.py` makes this module at run time.
from ._generated.errors import *
from ._generated.errors import TimeoutError as TimeoutError
from ._generated.errors import __all__ as __all__
