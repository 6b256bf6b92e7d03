# For type checkers: `paths.py` makes this module at run time.
from ._generated.objects import *
from .snapshot import Snapshot as Snapshot
