"""Checks the licences of the installed packages that the Python package depends on, by the list of deny.toml."""

import re
import tomllib
from importlib.metadata import metadata
from pathlib import Path


def main() -> None:
    allowed = tomllib.loads(Path("deny.toml").read_text())["licenses"]["allow"]
    project = tomllib.loads(Path("bindings-python/pyproject.toml").read_text())["project"]
    for requirement in project["dependencies"]:
        name = re.split(r"[^\w.-]", requirement)[0]
        licence = metadata(name)["License-Expression"]
        if licence not in allowed:
            raise SystemExit(f"{name} has the licence {licence}, which deny.toml does not allow")


if __name__ == "__main__":
    main()
