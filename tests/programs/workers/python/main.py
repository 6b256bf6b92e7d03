"""The worker in Python: `main.py ROLE ARGUMENT...`. `ponos_testing/workers.py` lists the roles."""

import asyncio
import importlib
import sys

# The child processes of an app import this file too.
if __name__ == "__main__":
    role, *arguments = sys.argv[1:]
    # A role reads its settings and loads its libraries on import, so the others are not imported.
    asyncio.run(importlib.import_module(role).main(*arguments))
