"""Writes the examples and the tables of figures into the pages, and draws the chart: generate.py [--check]"""

import sys
from pathlib import Path

import chart
import figures
from pages import ROOT, replace_regions, site_names

import examples


def generated(page: Path) -> str:
    text = replace_regions(page.read_text(), "example", lambda name, _: examples.copy_for(page, name))
    return replace_regions(text, "figures", lambda name, _: figures.table(name))


def main() -> None:
    texts = {page: generated(page) for page in site_names() if page.suffix == ".md"}
    texts[chart.FILE] = chart.svg()
    stale = [page for page, text in texts.items() if not page.exists() or page.read_text() != text]
    if stale and "--check" in sys.argv:
        names = ", ".join(str(page.relative_to(ROOT)) for page in stale)
        sys.exit(
            f"{names}: an example or a table differs from its source. Edit that, and run `make generate`"
        )
    for page in stale:
        page.write_text(texts[page])


if __name__ == "__main__":
    main()
