"""The pages of the manual, and the marked regions in them."""

import re
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]

# Pages outside of docs/, and their names on the site.
OUTSIDE = {
    "README.md": "index.md",
    "ARCHITECTURE.md": "internals/architecture.md",
    "CONTRIBUTING.md": "internals/contributing.md",
    "CHANGELOG.md": "changelog.md",
    "SECURITY.md": "security.md",
    "bindings-python/README.md": "languages/python.md",
    "bindings-node/README.md": "languages/node.md",
    "bindings-go/README.md": "languages/go.md",
    "bindings-kotlin/README.md": "languages/kotlin.md",
    "core/README.md": "languages/rust.md",
}


def site_names() -> dict[Path, str]:
    """Each page and picture of the tree, with its path on the site."""
    docs = ROOT / "docs"
    files = [path for path in sorted(docs.rglob("*")) if path.suffix in {".md", ".png", ".svg"}]
    inside = {path: path.relative_to(docs).as_posix() for path in files}
    return inside | {ROOT / page: name for page, name in OUTSIDE.items()}


def replace_regions(text: str, mark: str, replacement: Callable[[str, str], str]) -> str:
    """Replaces the content between `<!-- mark NAME -->` and `<!-- /mark -->` by `replacement(NAME, content)`."""
    region = re.compile(rf"^(<!-- {mark} ?(\S*) -->\n)(.*?)(<!-- /{mark} -->)$", re.DOTALL | re.MULTILINE)
    return region.sub(lambda found: f"{found[1]}\n{replacement(found[2], found[3])}\n{found[4]}", text)
