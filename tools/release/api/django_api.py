"""Django: the commands of `manage.py` and their flags, as Django finds them in the installed wheel.

The backend and the keys of its `OPTIONS` are in the listing of Python.
"""

from __future__ import annotations

from argparse import ArgumentParser
from collections.abc import Iterator
from importlib import import_module

import installed
from listing import Enumerated

#: What a project has in `INSTALLED_APPS`.
APP = "ponos.django"


class Django(Enumerated):
    def names(self) -> Iterator[str]:
        installed.module("ponos")
        import_module("django.conf").settings.configure(INSTALLED_APPS=[APP])
        import_module("django").setup()
        management = import_module("django.core.management")
        for name, app in management.get_commands().items():
            if app == APP:
                # A plain parser, because that of Django adds flags of its own.
                parser = ArgumentParser(add_help=False)
                management.load_command_class(app, name).add_arguments(parser)
                yield from command_names(f"manage.py {name}", parser)


def command_names(command: str, parser: ArgumentParser) -> Iterator[str]:
    yield command
    for action in parser._actions:
        value = "" if action.nargs == 0 else " VALUE"
        for flag in action.option_strings:
            yield f"{command} {flag}{value}"
