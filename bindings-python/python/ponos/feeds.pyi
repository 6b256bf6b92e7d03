# For type checkers: `paths.py` makes this module at run time.
from . import MapEvent as MapEvent
from .calls import *
