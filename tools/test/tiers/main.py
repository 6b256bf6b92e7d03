"""Runs tiers of `tools/test/stages.toml` side by side: python3 tools/test/tiers/main.py TIER…

ONLY=PATTERN   selects stages by a regular expression; those that they need run too, unless BUILT=1
PART=N         selects one part of a tier that has parts; PART=commit lets the commit choose it
STRICT=1       fails a stage that skips a test for a reason which its tier does not expect
KEEP_GOING=1   goes on after a stage has failed
RESUME=1       leaves out each stage that has passed in such a run, if its files in tools/test/inputs.toml are the same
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
from passes import Passes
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


def unexpected_skips(outcome: Outcome, config: table.Table) -> list[str]:
    """The tests of a stage that could not run, for a reason that the table does not give."""
    if outcome.log is None:
        return []
    tier = config.tiers[outcome.stage.tier]
    return logs.unexpected_skips(outcome.log, tier.expected_skips + outcome.stage.expected_skips)


def print_tests(outcome: Outcome, config: table.Table) -> None:
    """Names a stage's tests that have failed, or could not run."""
    failed = logs.failed_tests(outcome.log) if outcome.failure and outcome.log else []
    for line in failed[:MAX_NAMED_TESTS] + unexpected_skips(outcome, config)[:MAX_NAMED_TESTS]:
        print(f"{outcome.stage.name}: {line[:MAX_LINE_CHARACTERS]}")


def play(stages: list[table.Stage], config: table.Table, folder: Path, passes: Passes | None) -> bool:
    """Runs stages until one fails, and reports on them, also if the run is stopped."""
    is_strict = os.environ.get("STRICT") == "1"
    keeps_going = os.environ.get("KEEP_GOING") == "1"
    began = time.monotonic()
    outcomes: list[Outcome] = []
    try:
        with contextlib.closing(scheduler.run(stages, config, PRELUDE, folder)) as ends:
            for outcome in ends:
                if is_strict and outcome.failure is None and unexpected_skips(outcome, config):
                    outcome = replace(outcome, failure="a test was skipped; STRICT=0 allows that")
                outcomes.append(outcome)
                if passes and outcome.failure is None:
                    passes.add(outcome.stage)
                if outcome.log and outcome.stage.lane == table.MAKE_LANE:
                    print(outcome.log.read_text(), end="")  # It has the times of its own stages.
                minutes, seconds = divmod(int(time.monotonic() - began), 60)
                progress = f"{minutes:2}:{seconds:02} [{len(outcomes)}/{len(stages)}]"
                times = f"{outcome.wall:.0f} s, {outcome.processor:.0f} CPU s"
                print(f"{progress} {outcome.stage.name} ({times}): {verdict(outcome)}", flush=True)
                if outcome.failure and not keeps_going:
                    break
    finally:
        print_report(sorted(outcomes, key=lambda each: stages.index(each.stage)), time.monotonic() - began)
    # The tests come last, because a CI service may show only the end of the output.
    for outcome in outcomes:
        print_tests(outcome, config)
    passed = sum(outcome.failure is None for outcome in outcomes)
    ran = sum(outcome.log is not None for outcome in outcomes)
    print(f"{passed} passed, {ran - passed} failed, {len(stages) - ran} not run")
    return passed == len(stages)


def run(config: table.Table, *tiers: str) -> bool:
    """Runs tiers, and returns whether they have passed."""
    # These are removed, because a stage may start this program again. make passes its variables on in MAKEFLAGS too.
    pattern = os.environ.pop("ONLY", "")
    is_built = os.environ.pop("BUILT", "") == "1"
    part = table.chosen_part(os.environ.pop("PART", ""), config.tier(tiers[-1]))
    os.environ.pop("MAKEFLAGS", None)
    os.environ.pop("FORCE_COLOR", None)  # The output goes to files, and tests compare that of their children.
    passes = Passes(config) if os.environ.pop("RESUME", "") == "1" else None
    if passes and is_built:
        raise table.TableError(
            "RESUME=1 does not go with BUILT=1: a pass has to be that of the present files"
        )
    if passes:
        stages = config.select([*tiers], pattern, part=part, has_passed=passes.has)
    else:
        stages = config.select([*tiers], pattern, is_built, part)
    earlier = config.tier(tiers[0]).begins_with
    # A resumed tier may build nothing, so this one cannot rely on it.
    if earlier and not pattern and not passes:
        stages = config.after_make(earlier, stages)
    stages = table.with_setup(stages)
    folder = LOGS / tiers[0]
    folder.mkdir(parents=True, exist_ok=True)
    title = " and ".join(tiers) + (f", part {part}" if part else "")
    print(f"{title}: {len(stages)} stages; their output is in {folder}", flush=True)
    return play(stages, config, folder, passes)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("tiers", nargs="+", metavar="TIER")
    parser.add_argument("--programs", action="store_true", help="only print the programs that they need")
    arguments = parser.parse_args()
    for stop in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: sys.exit("stopped"))
    os.chdir(ROOT)
    try:
        stages = table.read(Path("tools/test/stages.toml"))
        if arguments.programs:
            print(*table.programs_of(stages.select(arguments.tiers)))
            return
        has_passed = run(stages, *arguments.tiers)
    except table.TableError as error:
        sys.exit(str(error))
    sys.exit(0 if has_passed else 1)


if __name__ == "__main__":
    main()
