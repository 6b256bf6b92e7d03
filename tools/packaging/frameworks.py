"""Writes link stubs for the libraries of macOS that zig does not know: frameworks.py FOLDER

A linker needs only the path of a library and the names of its symbols. The names are those that the
library's `-sys` crate declares, so no SDK of Apple is needed.
"""

import json
import re
import sys
from pathlib import Path

from notices import output

FRAMEWORKS = {
    "core-foundation-sys": "CoreFoundation",
    "security-framework-sys": "Security",
    "system-configuration-sys": "SystemConfiguration",
}
# Some constants are declared by a macro, so this matches names and not declarations.
PREFIXES = {"CoreFoundation": "CF", "Security": "Sec|SSL|CMS|Authorization", "SystemConfiguration": "SC"}


def stub(framework: str, crate: Path) -> str:
    source = "\n".join(path.read_text() for path in crate.glob("src/**/*.rs"))
    names = sorted(set(re.findall(rf"\bk?(?:{PREFIXES[framework]})[A-Z]\w*", source)))
    return f"""--- !tapi-tbd
tbd-version: 4
targets: [ arm64-macos ]
install-name: '/System/Library/Frameworks/{framework}.framework/Versions/A/{framework}'
exports:
  - targets: [ arm64-macos ]
    symbols: [ {", ".join(f"_{name}" for name in names)} ]
...
"""


def main() -> None:
    metadata = output(
        "cargo", "metadata", "-q", "--format-version=1", "--filter-platform=aarch64-apple-darwin"
    )
    for package in json.loads(metadata)["packages"]:
        if framework := FRAMEWORKS.get(package["name"]):
            file = Path(sys.argv[1], f"{framework}.framework", f"{framework}.tbd")
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(stub(framework, Path(package["manifest_path"]).parent))


if __name__ == "__main__":
    main()
