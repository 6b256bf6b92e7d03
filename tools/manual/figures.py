"""The tables of figures in the docs: figures.toml chooses their rows from benches/results."""

import json
import tomllib
from functools import cache
from pathlib import Path
from statistics import median
from typing import Any

from pages import ROOT

SETTINGS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
ENGINES: dict[str, str] = SETTINGS["engines"]
TABLES: dict[str, list[dict[str, Any]]] = {name: rows for name, rows in SETTINGS.items() if name != "engines"}
RATE = "ops_per_s"
NANOSECONDS = {"ns_per_op": 1, "mean_us": 1e3, "p50_us": 1e3, "p99_us": 1e3, "ms": 1e6}


@cache
def rounds(part: str) -> dict[tuple[str, str, str], list[float]]:
    figures = json.loads((ROOT / f"benches/results/{part}.json").read_text())["figures"]
    return {(each["program"], each["bench"], each["figure"]): each["all"] for each in figures}


def rounded(number: float) -> str:
    """Three digits: the noise of the machine is in the others."""
    return f"{float(f'{number:.3g}'):,.10g}"


def with_unit(number: float, figure: str, unit: str) -> str:
    if figure == RATE:
        return f"{rounded(number)}/s"
    if figure not in NANOSECONDS:
        return f"{rounded(number)} {unit}".strip()
    nanoseconds = number * NANOSECONDS[figure]
    for size, name in [(1e9, "s"), (1e6, "ms"), (1e3, "µs")]:
        if nanoseconds >= size:
            return f"{rounded(nanoseconds / size)} {name}"
    return f"{rounded(nanoseconds)} ns"


def verdict(ours: list[float], theirs: list[float], figure: str) -> str:
    """A difference within the spread of the rounds is noise."""
    ratio = median(ours) / median(theirs)
    advantage = ratio if figure == RATE else 1 / ratio
    factor = rounded(max(advantage, 1 / advantage))
    do_rounds_overlap = min(ours) <= max(theirs) and min(theirs) <= max(ours)
    if do_rounds_overlap or factor == "1":
        return "level"
    return f"{factor} times {'better' if advantage > 1 else 'worse'}"


def line(row: dict[str, Any]) -> str:
    part, program, bench, figure = row["of"]
    unit = row.get("unit", "")
    ours = rounds(part)[program, bench, figure]
    cells = [row["what"], engines(row), with_unit(median(ours), figure, unit)]
    if "peer" in row:
        peer = row["peer"]
        theirs = rounds(part)[peer.get("program", program), peer.get("bench", bench), figure]
        cells += [
            f"{with_unit(median(theirs), figure, unit)} ({peer['name']})",
            verdict(ours, theirs, figure),
        ]
    return f"| {' | '.join(cells)} |\n"


def engines(row: dict[str, Any]) -> str:
    ours: str = row["engine"]
    if "peer" not in row:
        return ours
    theirs = row["peer"].get("engine")
    return f"{ours}, against {theirs}" if theirs else f"both on {ours}"


def rows_of(name: str) -> list[dict[str, Any]]:
    """The table `headlines` has the rows that are marked as such."""
    if name == "headlines":
        return [row for other in TABLES for row in rows_of(other) if row.get("headline")]
    return [row | {"engine": ENGINES[name]} for row in TABLES[name]]


def table(name: str) -> str:
    rows = rows_of(name)
    columns = ["What", "Engine", "Ponos"]
    if "peer" in rows[0]:
        columns += ["Compared with", "Ponos is"]
    head = f"| {' | '.join(columns)} |\n{'|---' * len(columns)}|\n"
    return head + "".join(map(line, rows))
