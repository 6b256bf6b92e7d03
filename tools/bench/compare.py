#!/usr/bin/env python3
"""Makes the table of tools/bench/compare.sh: tools/bench/compare.py FOLDER COMMIT ROUNDS."""

import json
import statistics
import sys
from collections import defaultdict
from pathlib import Path


def main() -> None:
    folder, commit, rounds = Path(sys.argv[1]), sys.argv[2], int(sys.argv[3])
    figures: dict[tuple[str, ...], dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    for side in ("before", "now"):
        for turn in range(1, rounds + 1):
            for path in sorted(folder.glob(f"{side}/rounds/{turn}/*/*.json")):
                for figure in json.loads(path.read_text())["figures"]:
                    name = (figure["program"], figure["bench"], figure["figure"])
                    figures[name][side] += figure["all"]
    lines = [
        f"Written by `tools/bench/compare.sh {commit}`: medians of {rounds} rounds beside those of that commit. The ratio is the median of",
        "those of each round, because machines change their speed; above 1 is better than before. Half of the rounds have a ratio",
        "between the quartiles. Other load only slows a round down, so the last column compares the best round of each side.\n",
        "| program | what | before | now | ratio | quartiles | best rounds |",
        "|---|---|---:|---:|---:|---:|---:|",
    ]
    for (program, bench, unit), sides in sorted(figures.items()):
        if not (program.startswith("ponos") and sides["before"] and sides["now"]):
            continue
        before, now = (statistics.median(sides[side]) for side in ("before", "now"))
        pairs = zip(sides["before"], sides["now"], strict=True)
        is_rate = unit == "ops_per_s"
        ratios = [b / a if is_rate else a / b for a, b in pairs]
        low, _, high = statistics.quantiles(ratios) if rounds > 1 else ratios * 3
        old, new = sides["before"], sides["now"]
        best = max(new) / max(old) if is_rate else min(old) / min(new)
        shown = f"{statistics.median(ratios):.3f} | {low:.2f} to {high:.2f} | {best:.3f}"
        lines.append(f"| {program} | {bench}, {unit} | {before:,.0f} | {now:,.0f} | {shown} |")
    table = "\n".join(lines) + "\n"
    Path("target/compare", f"since-{commit}.md").write_text(table)
    print(table)


if __name__ == "__main__":
    main()
