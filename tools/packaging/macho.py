"""Fails unless a Mach-O file is for arm64, needs only a given macOS, and is signed: macho.py 11.0 FILE"""

import hashlib
import re
import struct
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from glibc import HOST_SYMBOLS, numbers

ARM64_HEADER = struct.pack("<II", 0xFEEDFACF, 0x0100000C)
LC_SYMTAB, LC_LOAD_DYLIB, LC_CODE_SIGNATURE, LC_BUILD_VERSION = 0x2, 0xC, 0x1D, 0x32
PLATFORM_MACOS = 1
UNDEFINED_EXTERNAL = 0x1
SYSTEM_FILES = re.compile(
    r"/usr/lib/lib(System\.B|iconv\.2|charset\.1|resolv\.9)\.dylib"
    r"|/System/Library/Frameworks/(CoreFoundation|Security|SystemConfiguration)\.framework/Versions/A/\2"
)


def text(data: bytes, start: int) -> str:
    return data[start : data.index(0, start)].decode()


def load_commands(data: bytes) -> dict[int, list[bytes]]:
    commands, start = defaultdict(list), 32
    for _ in range(struct.unpack_from("<I", data, 16)[0]):
        kind, size = struct.unpack_from("<II", data, start)
        commands[kind].append(data[start : start + size])
        start += size
    return commands


def imports(data: bytes, command: bytes) -> Iterator[tuple[str, int]]:
    """Each undefined symbol, and the number of its library, from 1."""
    start, count, names = struct.unpack_from("<III", command, 8)
    for name, kind, library in struct.iter_unpack("<IB2xB8x", data[start : start + 16 * count]):
        if kind == UNDEFINED_EXTERNAL:
            yield text(data, names + name).removeprefix("_"), library


def signature_matches(data: bytes, command: bytes) -> bool:
    """On arm64 the kernel ends a process that maps a page with another hash than the signature has."""
    (signature,) = struct.unpack_from("<I", command, 8)
    directory = signature + struct.unpack_from(">I", data, signature + 16)[0]
    hashes, count, end, page_bits = struct.unpack_from(">I8xII3xB", data, directory + 16)
    page, code = 1 << page_bits, data[:end]
    actual = b"".join(hashlib.sha256(code[at : at + page]).digest() for at in range(0, end, page))
    return bool(end == signature and actual == data[directory + hashes :][: 32 * count])


def problems(data: bytes, macos: str) -> Iterator[str]:
    if not data.startswith(ARM64_HEADER):
        yield "is not Mach-O for arm64"
        return
    commands = load_commands(data)
    platform, minor, major = struct.unpack_from("<IxBH", commands[LC_BUILD_VERSION][0], 8)
    if platform != PLATFORM_MACOS:
        yield "is for another system of Apple"
    elif (major, minor) > numbers(macos):
        yield f"needs macOS {major}.{minor}"
    files = [text(each, struct.unpack_from("<I", each, 8)[0]) for each in commands[LC_LOAD_DYLIB]]
    yield from (f"needs {file}" for file in files if not SYSTEM_FILES.fullmatch(file))
    if len(set(files)) < len(files):
        yield "names a library twice, which newer versions of macOS refuse"
    symbols = list(imports(data, commands[LC_SYMTAB][0]))
    if not symbols:
        yield "lists no symbols"
    for name, library in symbols:
        if not 1 <= library <= len(files) and not HOST_SYMBOLS.match(name):
            yield f"needs {name}, which no linked library has"
    if not any(signature_matches(data, each) for each in commands[LC_CODE_SIGNATURE]):
        yield "has no valid signature"


def main() -> None:
    macos, file = sys.argv[1:]
    if found := list(problems(Path(file).read_bytes(), macos)):
        sys.exit("\n  ".join([f"{file} does not run on macOS {macos}:", *found]))


if __name__ == "__main__":
    main()
