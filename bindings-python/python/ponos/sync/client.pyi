# For type checkers: `paths.py` makes this module at run time.
from .._generated.sync.objects import *
