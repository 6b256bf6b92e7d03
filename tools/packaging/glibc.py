"""Fails unless a shared library needs no more than a given glibc and libgcc_s: glibc.py 2.28 LIBRARY"""

import re
import subprocess
import sys

SYSTEM_FILES = re.compile(r"lib(c|m|dl|rt|util|pthread|gcc_s)\.so\.\d|ld-linux-.*")
# The newest version of libgcc_s that manylinux_2_28 allows.
GCC = "7.0.0"
# The interpreter that loads the library has these.
HOST_SYMBOLS = re.compile(r"_?Py|napi_|node_api_|uv_")


def numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


def problems(library: str, glibc: str) -> list[str]:
    command = ["readelf", "--wide", "--dynamic", "--dyn-syms", library]
    listing = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    files = re.findall(r"\(NEEDED\).*\[(.*)\]", listing)
    found = [f"needs {file}" for file in files if not SYSTEM_FILES.fullmatch(file)]
    symbols = re.findall(r"(GLOBAL|WEAK) +DEFAULT +UND ([^@\s]+)(?:@(GLIBC|GCC)_([\d.]+))?", listing)
    if not symbols:
        found.append("readelf lists no symbols")
    for binding, name, source, version in symbols:
        if version and numbers(version) > numbers(glibc if source == "GLIBC" else GCC):
            found.append(f"needs {name} of {source.lower()} {version}")
        # The linker gives no version to a symbol that it has not found, such as one of a newer glibc.
        elif not version and binding == "GLOBAL" and not HOST_SYMBOLS.match(name):
            found.append(f"needs {name}, which glibc {glibc} does not have")
    return found


def main() -> None:
    glibc, library = sys.argv[1:]
    if found := problems(library, glibc):
        sys.exit("\n  ".join([f"{library} does not run on glibc {glibc}:", *found]))


if __name__ == "__main__":
    main()
