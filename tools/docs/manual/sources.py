"""Writes the pages as the site's generator reads them, with tabs and with links within the site: sources.py FOLDER"""

import posixpath
import re
import shutil
import sys
from pathlib import Path

from pages import ROOT, replace_regions, site_names

import examples

REPOSITORY = "https://github.com/ponos-dev/ponos/tree/main/"
NAMES = site_names()
# The references exist only on the site. In the repository, their index links to the source that they are made from.
REFERENCE_INDEX = ROOT / "docs/reference/index.md"
REFERENCES = {
    ROOT / "bindings-python/python/ponos": "python",
    ROOT / "bindings-node/ts/generated": "node",
    ROOT / "bindings-go/calls_gen.go": "go",
    ROOT / "bindings-kotlin/src/generated": "kotlin",
    ROOT / "core/src/lib.rs": "rust",
}
# Code is matched too, so that what looks like a link in it stays as it is.
CODE_OR_LINK = re.compile(r"```.*?```|`[^`\n]*`|\]\((?P<target>[^)\s#]+)(?P<anchor>#[^)\s]*)?\)", re.DOTALL)


def destination(page: Path, target: str) -> str:
    """A file that is not on the site is linked in the repository."""
    folder = posixpath.dirname(NAMES[page])
    if "://" in target:
        return target
    file = (page.parent / target).resolve()
    if page == REFERENCE_INDEX and file in REFERENCES:
        return f"{REFERENCES[file]}/index.html"
    if file in NAMES:
        return posixpath.relpath(NAMES[file], folder or ".")
    if not file.exists():
        sys.exit(f"{page.relative_to(ROOT)}: the link to {target} leads nowhere")
    return REPOSITORY + file.relative_to(ROOT).as_posix()


def for_site(page: Path) -> str:
    def relink(found: re.Match[str]) -> str:
        if not found["target"]:
            return found[0]
        return f"]({destination(page, found['target'])}{found['anchor'] or ''})"

    text = CODE_OR_LINK.sub(relink, page.read_text())
    text = replace_regions(text, "example", lambda name, _: examples.tabs_of_example(name))
    return replace_regions(text, "tabs", lambda _, content: examples.tabs_of_region(content))


def main() -> None:
    folder = Path(sys.argv[1])
    for file, name in NAMES.items():
        copy = folder / name
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == ".md":
            copy.write_text(for_site(file))
        else:
            shutil.copy(file, copy)
    shutil.copy(Path(__file__).with_name("site.css"), folder)


if __name__ == "__main__":
    main()
