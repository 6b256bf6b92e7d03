# For type checkers: `paths.py` makes this module at run time.
from ._generated.local import Command as Command
from ._generated.objects import *
