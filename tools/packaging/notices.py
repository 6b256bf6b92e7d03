"""Writes the licence notices of the crates that are linked into a library, and their bill of materials.

The texts are those that each crate ships, so they follow Cargo.lock by themselves.
"""

import argparse
import json
import re
import subprocess
import textwrap
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

NOTICE_FILE = re.compile(r"(un)?licen[cs]e|copying|copyright|notice", re.IGNORECASE)
MPL = "Mozilla Public License Version 2.0"
RULE = "=" * 100


@dataclass(frozen=True)
class Crate:
    name: str
    version: str
    licence: str
    repository: str
    authors: list[str]
    texts: list[str]


def output(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def texts_in(folder: Path) -> list[str]:
    """The notices of a crate, also those of code from other projects that it keeps in its own folders."""
    files = [path for path in sorted(folder.rglob("*")) if path.is_file() and path.suffix != ".rs"]
    found = [path for path in files if any(map(NOTICE_FILE.match, path.relative_to(folder).parts))]
    return [path.read_text(errors="replace").strip() for path in found]


def linked(root: str, target: str) -> list[Crate]:
    """The crates of other projects in the library of `root`. Macros and build scripts are not in it."""
    edges = ["--edges", "normal,no-proc-macro", "--target", target]
    tree = output("cargo", "tree", "--quiet", "--package", root, *edges, "--prefix", "none")
    used = set(re.findall(r"^(\S+) v(\S+)", tree, re.MULTILINE))
    metadata = output("cargo", "metadata", "--quiet", "--format-version", "1", "--filter-platform", target)
    return [
        Crate(
            name=package["name"],
            version=package["version"],
            licence=package["license"].replace("/", " OR "),
            repository=package["repository"] or "",
            authors=package["authors"],
            texts=texts_in(Path(package["manifest_path"]).parent),
        )
        for package in json.loads(metadata)["packages"]
        if package["source"] and (package["name"], package["version"]) in used
    ]


def standard_licences(crate: Crate, others: list[Crate]) -> list[str]:
    """For a crate that ships no text: the standard ones of its licences, which come with Rust."""
    folder = Path(output("rustc", "--print", "sysroot").strip(), "share/doc/rust/licenses")
    files = [folder / f"{name}.txt" for name in re.findall(r"[\w.-]+", crate.licence)]
    texts = [file.read_text().strip() for file in files if file.exists()]
    if not texts and crate.licence == "MPL-2.0":
        # Rust lacks this one. It names no holder, so the copy of any crate serves.
        texts = [text for other in others for text in other.texts if text.startswith(MPL)][:1]
    if not texts:
        raise SystemExit(f"{crate.name} ships no licence text, and {folder} has none for {crate.licence}")
    return texts


def notices(crates: list[Crate]) -> str:
    version = output("rustc", "--version").split()[1]
    repository = "https://github.com/rust-lang/rust"
    std = Crate("std", version, "MIT OR Apache-2.0", repository, ["The Rust Project Developers"], [])
    lines = ["The native library of Ponos contains these Rust crates, unchanged. Each line has the licence"]
    lines += ["and the place of the source code. The texts of the licences follow.", ""]
    users: dict[str, list[str]] = defaultdict(list)
    for crate in [std, *crates]:
        lines.append(f"{crate.name} {crate.version}: {crate.licence}, {crate.repository}")
        if not crate.texts and crate.authors:
            lines.append(f"    Copyright {', '.join(crate.authors)}")
        for text in dict.fromkeys(crate.texts or standard_licences(crate, crates)):
            users[text].append(f"{crate.name} {crate.version}")
    for text, names in users.items():
        lines += ["", RULE, textwrap.fill(", ".join(names), len(RULE)), RULE, "", text]
    return "\n".join(lines) + "\n"


def sbom(root: str, crates: list[Crate]) -> str:
    """In the format of CycloneDX. Crates are named by their package URLs, never by their folders."""
    components = [
        {
            "type": "library",
            "name": crate.name,
            "version": crate.version,
            "purl": f"pkg:cargo/{crate.name}@{crate.version.replace('+', '%2B')}",
            "licenses": [{"expression": crate.licence}],
        }
        for crate in crates
    ]
    head = {"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1}
    metadata = {"component": {"type": "library", "name": root}}
    return json.dumps({**head, "metadata": metadata, "components": components}, indent=1) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("crate")
    parser.add_argument("target", help="as rustc names it")
    parser.add_argument("notices", type=Path)
    parser.add_argument("--sbom", type=Path)
    arguments = parser.parse_args()
    crates = linked(arguments.crate, arguments.target)
    arguments.notices.write_text(notices(crates))
    if arguments.sbom:
        arguments.sbom.write_text(sbom(arguments.crate, crates))


if __name__ == "__main__":
    main()
