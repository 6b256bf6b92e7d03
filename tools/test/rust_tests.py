"""Runs the Rust tests of the tiers that PONOS_TIER names. Further arguments go to `cargo nextest run`.

The text of a test's `#[ignore]` names its tier. nextest cannot select by that text, so this program asks the test programs for it.
"""

import argparse
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TIERS_BY_TARGET = {"ci": "ci", "ci-long": "long", "test-full": "full", "soak": "soak"}
CHILD_PROCESS = "a process that other tests start and kill"
REAL_TIME = "it has a bound in real time"


@dataclass(frozen=True)
class Test:
    """A test, with the text of its `#[ignore]` if it has one."""

    program: str
    name: str
    marker: str
    unmarked_tier: str

    def tier(self) -> str | None:
        """None for the body of a child process, which no tier runs by itself."""
        if not self.marker:
            return self.unmarked_tier
        if self.marker == CHILD_PROCESS:
            return None
        found = re.fullmatch(r"make ([\w-]+): .+", self.marker)
        if not found or found[1] not in TIERS_BY_TARGET:
            sys.exit(
                f'no tier would run {self.name}: write #[ignore = "make TARGET: REASON"], '
                f"with one of the targets {', '.join(TIERS_BY_TARGET)}"
            )
        return TIERS_BY_TARGET[found[1]]


def all_tests(list_command: list[str]) -> Iterator[Test]:
    """Builds the test programs, and asks each for its tests."""
    flags = ["--list-type=binaries-only", "--message-format=json"]
    listing = json.loads(subprocess.check_output([*list_command, *flags], cwd=ROOT))
    # Only libtest's unstable output has the text of `#[ignore]`.
    environment = os.environ | {"RUSTC_BOOTSTRAP": "1"}
    for program, binary in listing["rust-binaries"].items():
        # `make test` compiles neither the unit tests nor the simulator.
        is_in_make_test = binary["kind"] == "test" and not program.startswith("ponos-sim")
        command = [binary["binary-path"], "--list", "--format=json", "-Zunstable-options"]
        for event in map(json.loads, subprocess.check_output(command, env=environment).splitlines()):
            if event["type"] == "test":
                marker = (event["ignore_message"] or "no text") if event["ignore"] else ""
                yield Test(program, event["name"], marker, "test" if is_in_make_test else "ci")


def tiers_of(names: str) -> set[str]:
    """`full` includes the tiers below it."""
    tiers = set(names.split(","))
    if unknown := tiers - {"test", "ci", "long", "full"}:
        sys.exit(f"there is no tier {unknown.pop()!r}; choose from test, ci, long and full")
    return {"test", "ci", "long", "full"} if "full" in tiers else tiers


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--simulator", action="store_true", help="the tests of sim/")
    parser.add_argument("--build", default="", metavar="FLAGS", help="what cargo builds, such as --lib")
    parser.add_argument("--real-time", action="store_true", help="only the tests with a bound in real time")
    parser.add_argument("--list", metavar="TIERS", help="only print the tests of these tiers")
    arguments, others = parser.parse_known_args()
    build = arguments.build.split()
    if arguments.simulator:
        list_command = ["tools/test/sim.sh", "list", *build]
        run_command = ["tools/test/sim.sh", "test", *build]
    else:
        list_command = ["cargo", "nextest", "list", *build]
        run_command = ["cargo", "nextest", "run", *build]
    os.environ["PATH"] += f":{ROOT}/target/programs/bin"

    tiers = tiers_of(arguments.list or os.environ.get("PONOS_TIER") or "test,ci,long")
    tests = [test for test in all_tests(list_command) if test.tier() in tiers]
    timed = [test for test in tests if test.marker.endswith(REAL_TIME)]
    if arguments.real_time:
        tests = timed
    if arguments.list:
        print(*(f"{test.program} {test.name}" for test in tests), sep="\n")
        return
    if not tests:
        sys.exit(f"no test belongs to {', '.join(sorted(tiers))}")
    # A test that has such a bound, and is not marked for it, fails: see tests/support/src/real_time.rs.
    os.environ["PONOS_REAL_TIME_TESTS"] = " ".join(test.name for test in timed)
    os.chdir(ROOT)
    # A test reports a skip in its output, so that of passing tests is shown too.
    flags = ["--run-ignored=all", "--success-output=immediate", *others]
    os.execvp(run_command[0], [*run_command, *flags, "--", "--exact", *(test.name for test in tests)])


if __name__ == "__main__":
    main()
