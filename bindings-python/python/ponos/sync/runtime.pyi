# For type checkers: `paths.py` makes this module at run time.
from ..blocking import *
from ..blocking import __all__ as __all__
