"""The chart of the benchmarks: a bar for each headline row, on a logarithmic scale."""

import math
from html import escape
from typing import Any

import figures
from pages import ROOT

FILE = ROOT / "docs/benchmarks.svg"
WIDTH_PIXELS = 900
ROW_PIXELS = 40
HEAD_PIXELS = 52
AXIS_PIXELS = 555
DOUBLING_PIXELS = 44
#: A bar that would leave the scale ends at its edge. Its label has the true factor.
DOUBLINGS = range(-3, 5)
COLOURS = {"better": "#1f6fb2", "worse": "#d9730d", "level": "#8c959f"}
MUTED_TEXT = 'fill="#57606a" font-size="12"'


def position(advantage: float) -> int:
    doublings = min(max(math.log2(advantage), DOUBLINGS[0]), DOUBLINGS[-1])
    return round(AXIS_PIXELS + doublings * DOUBLING_PIXELS)


def text(x: int, y: int, words: str, attributes: str = "") -> str:
    return f'<text x="{x}" y="{y}" {attributes}>{escape(words.replace("`", ""))}</text>'


def scale(height: int) -> list[str]:
    shapes = [
        text(AXIS_PIXELS - 12, 20, "Ponos is worse", 'text-anchor="end"'),
        text(AXIS_PIXELS + 12, 20, "Ponos is better"),
    ]
    for doublings in DOUBLINGS:
        x = position(2**doublings)
        colour = "#d8dee4" if doublings else "#1f2328"
        shapes.append(f'<path d="M{x} {HEAD_PIXELS}V{height}" stroke="{colour}"/>')
        shapes.append(
            text(x, HEAD_PIXELS - 8, f"{2 ** abs(doublings)}x", f'text-anchor="middle" {MUTED_TEXT}')
        )
    return shapes


def bar(row: dict[str, Any], middle: int) -> list[str]:
    comparison = figures.compare(row)
    verdict = comparison.verdict()
    left, right = sorted([AXIS_PIXELS, position(comparison.advantage())])
    lowest, highest = map(position, comparison.spread())
    return [
        text(12, middle - 2, row["what"]),
        text(12, middle + 13, f"{row['peer']['name']}; {figures.engines(row)}", MUTED_TEXT),
        f'<path d="M{left} {middle}H{right}" stroke="{COLOURS[verdict.split()[-1]]}" stroke-width="18"/>',
        f'<path d="M{lowest} {middle - 4}v8m0-4H{highest}m0-4v8" stroke="#1f2328" fill="none"/>',
        text(WIDTH_PIXELS - 12, middle + 5, verdict, 'text-anchor="end"'),
    ]


def svg() -> str:
    rows = figures.rows_of("headlines")
    height = HEAD_PIXELS + len(rows) * ROW_PIXELS
    size = f'width="{WIDTH_PIXELS}" viewBox="0 0 {WIDTH_PIXELS} {height}"'
    shapes = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="14">',
        # Its own background keeps it readable on a dark page.
        '<rect width="100%" height="100%" fill="white"/>',
        *scale(height),
    ]
    for number, row in enumerate(rows):
        shapes += bar(row, HEAD_PIXELS + number * ROW_PIXELS + ROW_PIXELS // 2)
    return "\n".join([*shapes, "</svg>\n"])
