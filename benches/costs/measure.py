"""Measures the costs of one call and of one task, and writes benches/results/costs.md."""

import argparse
import sys
from collections import defaultdict
from pathlib import Path
from statistics import median

sys.path.append(str(Path(__file__).parents[1]))

from calls import LANGUAGES, Calls
from counters import Costs
from programs import INSTALLED, ROOT
from tasks import Tasks

PEER_SYSTEMS = ("Pulse", "Dramatiq")
LOADS: dict[str, Calls | Tasks] = {
    "set": Calls("`set`", "set", callers=1, count=6_000),
    "set32": Calls("`set`, 32 callers", "set", callers=32, count=40_000),
    "publish": Calls("`publish`", "publish", callers=1, count=6_000),
    "publish32": Calls("`publish`, 32 callers", "publish", callers=32, count=40_000),
    "trim": Calls("`publish` at the retention limit", "trim", callers=1, count=6_000),
    "trim32": Calls("`publish` at the retention limit, 32 callers", "trim", callers=32, count=40_000),
    "enqueue": Calls("`enqueue`", "enqueue", callers=1, count=4_000),
    "ring": Calls("a ring's `set`", "ring", callers=1, count=6_000),
    "busy": Tasks("a task: one producer, two workers", workers=2, count=5_000, pause_seconds=0),
    "quiet": Tasks("a task: 2 ms between tasks, four workers", workers=4, count=1_000, pause_seconds=0.002),
}


def cell(figure: float) -> str:
    return f"{figure:.0f}" if figure >= 100 else f"{figure:.1f}" if figure >= 3 else f"{figure:.2f}"


def table(title: str, rounds: dict[str, list[Costs]]) -> str:
    lines = [f"| {title} | {' | '.join(rounds)} |", "|---" * (len(rounds) + 1) + "|"]
    for name in next(iter(rounds.values()))[0]:
        cells = (cell(median(costs[name] for costs in of_system)) for of_system in rounds.values())
        lines.append(f"| {name} | {' | '.join(cells)} |")
    return "\n".join(lines)


def columns(systems: list[str], other_builds: list[Path]) -> dict[str, tuple[str, Path]]:
    """The system and the installed packages for each heading."""
    found = {}
    for system in systems:
        for installed in other_builds:
            if (installed / system.lower()).exists():
                found[f"{system}, {installed.name}"] = system, installed.absolute()
        found[system] = system, INSTALLED
    return found


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog="With any of the first three, it only prints."
    )
    parser.add_argument("--systems", nargs="+", choices=PEER_SYSTEMS + LANGUAGES, help="only these")
    parser.add_argument("--loads", nargs="+", choices=LOADS, help="only these")
    parser.add_argument("--beside", nargs="+", type=Path, default=[], help="target/installed of other builds")
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    tables = []
    for name in arguments.loads or LOADS:
        load = LOADS[name]
        systems = [system for system in load.systems if system in (arguments.systems or load.systems)]
        rounds: dict[str, list[Costs]] = defaultdict(list)
        for _ in range(arguments.rounds):
            for heading, (system, installed) in columns(systems, arguments.beside).items():
                rounds[heading].append(load.measure(system, installed))
        if rounds:
            tables.append(table(load.title, rounds))
            print(tables[-1], end="\n\n", flush=True)
    if not (arguments.systems or arguments.loads or arguments.beside):
        method = f"Each figure is for one call or task, and the median of {arguments.rounds} rounds. See [the method](../costs/README.md)."
        (ROOT / "benches/results/costs.md").write_text("\n\n".join([*tables, method]) + "\n")


if __name__ == "__main__":
    main()
