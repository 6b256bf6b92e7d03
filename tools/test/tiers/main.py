"""Runs a tier of `tools/test/stages.toml`: python3 tools/test/tiers/main.py TIER

ONLY=PATTERN   selects stages by a regular expression; those that they need run too, unless BUILT=1
AFTER=TIER     leaves out the stages of a tier that has just passed
STRICT=1       fails a stage that skips a test for a reason which the table does not expect
"""

import argparse
import contextlib
import os
import signal
import sys
import time
from dataclasses import replace
from pathlib import Path

import logs
import scheduler
import table
from scheduler import Outcome

ROOT = Path(__file__).resolve().parents[3]
LOGS = Path("target/stages")
SOURCES = [
    "setup/path.sh",
    "lint/lints.sh",
    "test/suites/packages.sh",
    "test/suites/rust.sh",
    "test/suites/full.sh",
    "test/suites/frameworks.sh",
]
PRELUDE = "; ".join(f"source tools/{name}" for name in SOURCES)
MAX_NAMED_TESTS = 8
MAX_LINE_CHARACTERS = 400


def verdict(outcome: Outcome) -> str:
    """The result of a stage, in a few words."""
    if outcome.failure is None:
        return "ok"
    return f"{'FAILED' if outcome.log else 'not run'}: {outcome.failure}"


def print_report(outcomes: list[Outcome], wall: float) -> None:
    """Prints the end of each failed stage's log, and the times of all stages."""
    for outcome in outcomes:
        if outcome.failure and outcome.log:
            print(f"\n=== the last lines of {outcome.log}")
            print(*outcome.log.read_text(errors="replace").splitlines()[-80:], sep="\n")
    print("\n wall s   CPU s  stage")
    for outcome in outcomes:
        note = f" ({verdict(outcome)})" if outcome.failure else ""
        print(f"{outcome.wall:7.0f} {outcome.processor:7.0f}  {outcome.stage.name}{note}")
    processor = sum(outcome.processor for outcome in outcomes)
    print(f"{wall:7.0f} {processor:7.0f}  in all")


def print_tests(outcome: Outcome, expected_skips: list[str]) -> None:
    """Names a stage's tests that have failed, or could not run."""
    if outcome.log is None:
        return
    failed = logs.failed_tests(outcome.log) if outcome.failure else []
    skipped = logs.unexpected_skips(outcome.log, expected_skips)
    for line in failed[:MAX_NAMED_TESTS] + skipped[:MAX_NAMED_TESTS]:
        print(f"{outcome.stage.name}: {line[:MAX_LINE_CHARACTERS]}")


def refuse_skips(outcome: Outcome, expected_skips: list[str]) -> Outcome:
    """Fails a stage that has passed, if one of its tests could not run."""
    if outcome.failure is None and outcome.log and logs.unexpected_skips(outcome.log, expected_skips):
        return replace(outcome, failure="a test was skipped; STRICT=0 allows that")
    return outcome


def run(stages: table.Table, tier: str) -> bool:
    """Runs a tier, and returns whether it has passed."""
    # These are removed, because a stage may start this program again.
    pattern = os.environ.pop("ONLY", "")
    after = os.environ.pop("AFTER", "")
    is_built = os.environ.pop("BUILT", "") == "1"
    is_strict = os.environ.pop("STRICT", "") == "1"
    selected = table.with_setup(stages.select(tier, pattern, is_built, after))
    settings = stages.tiers[tier]
    os.environ.update(settings.environment)
    os.environ.pop("FORCE_COLOR", None)  # The output goes to files, and tests compare that of their children.
    folder = LOGS / tier
    folder.mkdir(parents=True, exist_ok=True)
    print(f"{len(selected)} stages; their output is in {folder}", flush=True)
    began = time.monotonic()
    outcomes: dict[str, Outcome] = {}
    with contextlib.closing(scheduler.run(selected, stages.lanes, settings, PRELUDE, folder)) as ends:
        for ended in ends:
            outcome = refuse_skips(ended, stages.expected_skips) if is_strict else ended
            outcomes[outcome.stage.name] = outcome
            times = f"{outcome.wall:.0f} s, {outcome.processor:.0f} CPU s"
            print(
                f"[{len(outcomes)}/{len(selected)}] {outcome.stage.name} ({times}): {verdict(outcome)}",
                flush=True,
            )
            if outcome.failure and outcome.stage.name == table.SETUP_STAGE:
                break  # The user has to install something, and should not wait for the compiler to learn that.
    print_report(
        [outcomes[stage.name] for stage in selected if stage.name in outcomes], time.monotonic() - began
    )
    # The tests come last, because a CI service may show only the end of the output.
    for outcome in outcomes.values():
        print_tests(outcome, stages.expected_skips)
    passed = sum(outcome.failure is None for outcome in outcomes.values())
    ran = sum(outcome.log is not None for outcome in outcomes.values())
    print(f"{passed} passed, {ran - passed} failed, {len(selected) - ran} not run")
    return passed == len(selected)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("tier")
    parser.add_argument("--programs", action="store_true", help="only print the programs that the tier needs")
    arguments = parser.parse_args()
    for stop in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: sys.exit("stopped"))
    os.chdir(ROOT)
    try:
        stages = table.read(Path("tools/test/stages.toml"))
        if arguments.programs:
            print(*table.programs_of(stages.select(arguments.tier)))
            return
        has_passed = run(stages, arguments.tier)
    except table.TableError as error:
        sys.exit(str(error))
    sys.exit(0 if has_passed else 1)


if __name__ == "__main__":
    main()
