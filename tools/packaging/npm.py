"""Packs the npm tarballs of one platform from a folder with all their files: npm.py FOLDER linux-x64 PACKAGES

PACKAGES/npm gets the two for a registry: the code, and the library as an optional dependency of it.
PACKAGES gets one with both, to install from a file: there npm could not resolve those dependencies.
"""

import json
import os
import sys
import tarfile
from pathlib import Path
from typing import Any

PLATFORMS = {
    "linux-x64": {"os": ["linux"], "cpu": ["x64"], "libc": ["glibc"]},
    "linux-arm64": {"os": ["linux"], "cpu": ["arm64"], "libc": ["glibc"]},
    "linux-x64-musl": {"os": ["linux"], "cpu": ["x64"], "libc": ["musl"]},
    "darwin-arm64": {"os": ["darwin"], "cpu": ["arm64"]},
    "win32-x64": {"os": ["win32"], "cpu": ["x64"]},
}
LIBRARY_FILES = ["native", "THIRD-PARTY-NOTICES.txt"]
# `npm pack` knows only the slowest level, which is wasted on the large library of the tests.
COMPRESSION = 1 if os.environ.get("PONOS_PROFILE") == "dev" else 9


def pack(folder: Path, manifest: dict[str, Any], destination: Path) -> None:
    (folder / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
    destination.mkdir(exist_ok=True)
    name = f"{manifest['name'].lstrip('@').replace('/', '-')}-{manifest['version']}.tgz"
    tops = [folder / top for top in ("package.json", "README.md", "LICENSE", *manifest["files"])]
    files = [path for top in tops for path in (top, *sorted(top.rglob("*"))) if path.is_file()]
    with tarfile.open(destination / name, "w:gz", compresslevel=COMPRESSION) as tarball:
        for file in files:
            entry = tarfile.TarInfo(f"package/{file.relative_to(folder)}")
            entry.size, entry.mtime = file.stat().st_size, int(file.stat().st_mtime)
            with file.open("rb") as content:
                tarball.addfile(entry, content)
    print(destination / name)


def main() -> None:
    folder, platform, packages = Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3])
    manifest = json.loads((folder / "package.json").read_text())
    del manifest["scripts"], manifest["devDependencies"]
    name = manifest["name"]
    pack(folder, {**manifest, **PLATFORMS[platform], "files": ["dist", *LIBRARY_FILES]}, packages)

    optional = {f"{name}-{each}": manifest["version"] for each in PLATFORMS}
    pack(folder, {**manifest, "files": ["dist"], "optionalDependencies": optional}, packages / "npm")

    description = f"The native library of {name} for {platform}"
    library = {
        "name": f"{name}-{platform}",
        "description": description,
        **{field: manifest[field] for field in ("version", "license", "homepage", "repository", "engines")},
        **PLATFORMS[platform],
        "main": f"native/ponos.{platform}.node",
        "files": LIBRARY_FILES,
    }
    (folder / "README.md").write_text(f"{description}. Install `{name}`, which depends on it.\n")
    pack(folder, library, packages / "npm")


if __name__ == "__main__":
    main()
