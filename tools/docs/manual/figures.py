"""The tables of figures in the docs: figures.toml chooses their rows from benches/results."""

import json
import tomllib
from dataclasses import dataclass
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


@dataclass(frozen=True)
class Comparison:
    """The rounds of Ponos and of a peer. An advantage above 1 means that Ponos is better."""

    ours: list[float]
    theirs: list[float]
    is_rate: bool

    def advantage(self) -> float:
        return self._ratio(median(self.ours), median(self.theirs))

    def spread(self) -> tuple[float, float]:
        """The lowest and the highest advantage that any two rounds give."""
        ratios = [self._ratio(ours, theirs) for ours in self.ours for theirs in self.theirs]
        return min(ratios), max(ratios)

    def verdict(self) -> str:
        """A difference within the spread of the rounds is noise."""
        advantage = self.advantage()
        factor = rounded(max(advantage, 1 / advantage))
        lowest, highest = self.spread()
        if lowest <= 1 <= highest or factor == "1":
            return "level"
        return f"{factor} times {'better' if advantage > 1 else 'worse'}"

    def _ratio(self, ours: float, theirs: float) -> float:
        return ours / theirs if self.is_rate else theirs / ours


def compare(row: dict[str, Any]) -> Comparison:
    part, program, bench, figure = row["of"]
    peer = row["peer"]
    ours = rounds(part)[program, bench, figure]
    theirs = rounds(part)[peer.get("program", program), peer.get("bench", bench), figure]
    return Comparison(ours, theirs, is_rate=figure == RATE)


def line(row: dict[str, Any]) -> str:
    figure = row["of"][-1]
    unit = row.get("unit", "")
    comparison = compare(row)
    ours = with_unit(median(comparison.ours), figure, unit)
    theirs = with_unit(median(comparison.theirs), figure, unit)
    return f"| {row['what']} | {engines(row)} | {ours} | {theirs} ({row['peer']['name']}) | {comparison.verdict()} |\n"


def engines(row: dict[str, Any]) -> str:
    ours = row["engine"]
    theirs = row["peer"].get("engine")
    return f"{ours}, against {theirs}" if theirs else f"both on {ours}"


def rows_of(name: str) -> list[dict[str, Any]]:
    """The table `headlines` has the rows that are marked as such."""
    if name == "headlines":
        return [row for other in TABLES for row in rows_of(other) if row.get("headline")]
    return [{"engine": ENGINES[name]} | row for row in TABLES[name]]


def table(name: str) -> str:
    head = "| What | Engine | Ponos | Compared with | Ponos is |\n|---|---|---|---|---|\n"
    return head + "".join(map(line, rows_of(name)))
