# For type checkers: `paths.py` makes this module at run time.
from .calls import *
