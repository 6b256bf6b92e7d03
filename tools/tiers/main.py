"""Runs a tier of `tools/stages.toml`: python3 tools/tiers/main.py TIER

ONLY is a regular expression. It selects stages by name; those that they need run too, unless BUILT=1.
"""

import contextlib
import os
import re
import signal
import sys
import time
from pathlib import Path

import scheduler
import table
from scheduler import Outcome

ROOT = Path(__file__).resolve().parents[2]
LOGS = Path("target/stages")
FUNCTIONS = ["lints.sh", "suites.sh", "rust-suites.sh", "full-suites.sh", "framework-suites.sh"]
PRELUDE = "; ".join(f"source tools/{name}" for name in FUNCTIONS)
#: How nextest, pytest, Go, Node and JUnit name a test that has failed, and the place and text of a panic.
FAILURE = re.compile(
    r"^ *(?:(?:FAIL|TIMEOUT|SIG[A-Z]+) \[|FAILED |--- FAIL|not ok |✖ ).*|^.* ✘ .*|^.* panicked at .*\n.*",
    re.MULTILINE,
)


def verdict(outcome: Outcome) -> str:
    """The result of a stage, in a few words."""
    if outcome.failure is None:
        return "ok"
    return f"{'FAILED' if outcome.log else 'skipped'}: {outcome.failure}"


def print_report(outcomes: list[Outcome], wall: float) -> None:
    """Prints the end of each failed stage's log, and the times of all stages."""
    for outcome in outcomes:
        if outcome.failure and outcome.log:
            print(f"\n=== the last lines of {outcome.log}")
            print(*outcome.log.read_text(errors="replace").splitlines()[-80:], sep="\n")
    print("\n wall s   CPU s  budget  stage")
    for outcome in outcomes:
        note = f" ({verdict(outcome)})" if outcome.failure else ""
        print(
            f"{outcome.wall:7.0f} {outcome.processor:7.0f} {outcome.stage.budget:7.0f}  {outcome.stage.name}{note}"
        )
    processor = sum(outcome.processor for outcome in outcomes)
    budget = sum(outcome.stage.budget for outcome in outcomes)
    print(f"{wall:7.0f} {processor:7.0f} {budget:7.0f}  in all")


def print_failed_tests(outcomes: list[Outcome]) -> None:
    """Names the tests that have failed. They come last, because a CI service may show only the end of the output."""
    for outcome in outcomes:
        if outcome.failure and outcome.log:
            found = FAILURE.findall(outcome.log.read_text(errors="replace"))
            lines = dict.fromkeys(" ".join(each.split())[:400] for each in found)
            for line in list(lines)[:8]:
                print(f"{outcome.stage.name}: {line}")


def run(stages: table.Table, tier: str) -> bool:
    """Runs a tier, and returns whether it has passed."""
    pattern = os.environ.pop("ONLY", "")  # scripts with steps of their own read it too
    selected = stages.select(tier, pattern, is_built=os.environ.get("BUILT") == "1")
    settings = stages.tiers[tier]
    os.environ.update(settings.environment)
    os.environ["PATH"] = f"{ROOT}/target/nextest/bin:{os.environ['PATH']}"
    LOGS.mkdir(parents=True, exist_ok=True)
    print(f"{len(selected)} stages; their output is in {LOGS}", flush=True)
    began = time.monotonic()
    outcomes: dict[str, Outcome] = {}
    with contextlib.closing(scheduler.run(selected, stages.lanes, settings.serial, PRELUDE, LOGS)) as ends:
        for outcome in ends:
            outcomes[outcome.stage.name] = outcome
            times = f"{outcome.wall:.0f} s, {outcome.processor:.0f} CPU s"
            print(
                f"[{len(outcomes)}/{len(selected)}] {outcome.stage.name} ({times}): {verdict(outcome)}",
                flush=True,
            )
    print_report([outcomes[stage.name] for stage in selected], time.monotonic() - began)
    print_failed_tests(list(outcomes.values()))
    passed = sum(outcome.failure is None for outcome in outcomes.values())
    skipped = sum(outcome.log is None for outcome in outcomes.values())
    print(f"{passed} passed, {len(selected) - passed - skipped} failed, {skipped} skipped")
    return passed == len(selected)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for stop in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: sys.exit("stopped"))
    os.chdir(ROOT)
    try:
        has_passed = run(table.read(Path("tools/stages.toml")), sys.argv[1])
    except table.TableError as error:
        sys.exit(str(error))
    sys.exit(0 if has_passed else 1)


if __name__ == "__main__":
    main()
