"""Makes the links of a package's README work outside the repository.

    readme.py FILE

The file, such as a wheel's METADATA, is changed in place. npm and crates.io resolve such links themselves.
"""

import sys
import tomllib
from pathlib import Path


def with_absolute_links(text: bytes) -> bytes:
    """Points the links that leave the package's folder to the tag of this release."""
    package = tomllib.loads(Path("Cargo.toml").read_text())["workspace"]["package"]
    tree = f"{package['repository']}/blob/v{package['version']}"
    return text.replace(b"](../", f"]({tree}/".encode())


if __name__ == "__main__":
    file = Path(sys.argv[1])
    file.write_bytes(with_absolute_links(file.read_bytes()))
