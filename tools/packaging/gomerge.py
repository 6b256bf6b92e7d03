"""Adds the library of another platform to the zip of the Go module: gomerge.py MODULE.zip OTHER.zip"""

import sys
from pathlib import PurePosixPath
from zipfile import ZIP_DEFLATED, ZipFile

NOTICES = "THIRD-PARTY-NOTICES.txt"


def main() -> None:
    with ZipFile(sys.argv[1], "a", ZIP_DEFLATED) as module, ZipFile(sys.argv[2]) as other:
        known = {entry.filename: entry.CRC for entry in module.infolist()}
        (folder,) = (PurePosixPath(name).parent for name in other.namelist() if name.endswith("/checksum.go"))
        for entry in other.infolist():
            path = PurePosixPath(entry.filename)
            # Each platform links other crates, so its notices go beside its library.
            if path.name == NOTICES or (path.parent == folder and entry.filename not in known):
                module.writestr(str(folder / path.name), other.read(entry))
            elif known.get(entry.filename) != entry.CRC:
                sys.exit(f"{other.filename} is of another commit ({path.name} differs): build it again")


if __name__ == "__main__":
    main()
