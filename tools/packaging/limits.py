"""Fails if a file of a release is too large for the place that it goes to: limits.py target/packages"""

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from zipfile import ZipFile

MB = 1_000_000


class Limit(NamedTuple):
    destination: str
    size: int


GIT_FILE = Limit("a repository on GitHub", 100 * MB)
GO_MODULE = Limit("a Go module", 500 * MB)
PYPI = Limit("PyPI", 100 * MB)
RELEASE_ASSET = Limit("a release on GitHub", 2_000 * MB)
UPLOADS = {
    "**/*.whl": PYPI,
    "ponos-[0-9]*.tar.gz": PYPI,
    # npm states no limit, so this one is our own.
    "npm/*.tgz": Limit("npm", 100 * MB),
    "*.crate": Limit("the registry of crates", 10 * MB),
    "*.jar": RELEASE_ASSET,
    "ponos-crates-*.tar.gz": RELEASE_ASSET,
}


def files(packages: Path) -> Iterator[tuple[str, int, Limit]]:
    """The name, size and limit of everything that is published."""
    for pattern, limit in UPLOADS.items():
        for file in packages.glob(pattern):
            yield file.name, file.stat().st_size, limit
    for module in packages.glob("goproxy/**/*.zip"):
        with ZipFile(module) as archive:
            members = archive.infolist()
        yield f"{module.relative_to(packages)}, unpacked,", sum(each.file_size for each in members), GO_MODULE
        # The repository ponos-go gets these files.
        for member in members:
            yield member.filename, member.file_size, GIT_FILE


def main() -> None:
    problems = [
        f"release: {name} has {size / MB:.1f} MB, and the limit for {limit.destination} is {limit.size // MB} MB"
        for name, size, limit in files(Path(sys.argv[1]))
        if size > limit.size
    ]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
