#!/usr/bin/env python3
"""Tries small wrong changes: each has to make the test fail that `tools/test/mutants/mutants.toml` names for it.

The tests pass without the changes, or there is nothing to learn: that is seen to first. A file of Rust or Lua is put back
as it was, whatever happens. A binding is changed in a copy, which needs `make develop`, and for Kotlin its compiled tests.

Ends with 1 if a change was not noticed, or its test did not run.
A test that hangs has noticed the change. It is printed as "hung", because a busy machine can also make a test that slow.
"""

import argparse
import random
import signal
import sys
import time
from collections import defaultdict
from pathlib import Path

from commands import ROOT, NoAnswer
from go_suite import GoSuite
from kotlin_suite import KotlinSuite
from mutant import Mutant, Test, read_mutants
from node_suite import NodeSuite
from python_suite import PythonSuite
from rust_suite import RustSuite
from suite import Suite, Verdict

SAMPLE_SEED = 1

#: By the extension of a test's program. Those of Rust have none.
SUITES: dict[str, Suite] = {
    "": RustSuite(),
    ".py": PythonSuite(),
    ".mjs": NodeSuite(),
    ".go": GoSuite(),
    ".kt": KotlinSuite(),
}


def suite_of(test: Test) -> Suite:
    suite = SUITES.get(Path(test.program).suffix)
    if suite is None:
        raise NoAnswer(f"{test.program} is no test program of a known language")
    return suite


def tests_by_suite(mutants: list[Mutant]) -> dict[Suite, set[Test]]:
    tests = defaultdict(set)
    for mutant in mutants:
        tests[suite_of(mutant.test)].add(mutant.test)
    return tests


def check_places(mutants: list[Mutant]) -> None:
    """Checks that each change can be made, and that its test would run with it."""
    for mutant in mutants:
        mutant.changed_text(ROOT)
        if not suite_of(mutant.test).can_change(mutant.file):
            raise NoAnswer(f"{mutant.test} does not see a change of {mutant.file}")


def check_tiers(mutants: list[Mutant]) -> None:
    """Checks that each mutant names a test that `make test` or `make ci` runs."""
    missing: set[Test] = set()
    for suite, tests in tests_by_suite(mutants).items():
        missing |= tests - suite.in_ci(tests)
    if missing:
        raise NoAnswer(
            "\n".join(f"neither `make test` nor `make ci` runs {test}" for test in sorted(missing))
        )


def check_tests_pass(mutants: list[Mutant]) -> None:
    """Checks that what is to notice the changes passes without them."""
    for suite, tests in tests_by_suite(mutants).items():
        with suite.prepared(None):
            for test in sorted(tests):
                if suite.run_test(test) is not Verdict.PASSED:
                    raise NoAnswer(f"{test} fails without any change")


def try_mutant(mutant: Mutant) -> Verdict:
    suite = suite_of(mutant.test)
    try:
        with suite.prepared(mutant):
            return suite.run_test(mutant.test)
    except NoAnswer as why:
        print(why)
        return Verdict.NOT_RUN


def try_mutants(mutants: list[Mutant]) -> bool:
    """Prints a line for each, and returns whether all were noticed."""
    are_noticed = True
    for mutant in mutants:
        began = time.monotonic()
        verdict = try_mutant(mutant)
        are_noticed &= verdict in (Verdict.FAILED, Verdict.HUNG)
        print(f"{verdict.value:7} {time.monotonic() - began:4.0f} s  {mutant.name}", flush=True)
    return are_noticed


def select(mutants: list[Mutant], texts: list[str], sample: int | None) -> list[Mutant]:
    def matches(mutant: Mutant) -> bool:
        return any(text in field for text in texts for field in (mutant.name, mutant.file, mutant.test.name))

    selected = list(filter(matches, mutants)) if texts else mutants
    if not selected:
        raise NoAnswer(f"no mutant has {texts} in its name, its file or its test")
    if sample is None or sample >= len(selected):
        return selected
    sampled = random.Random(SAMPLE_SEED).sample(selected, sample)
    return [mutant for mutant in selected if mutant in sampled]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument(
        "texts", nargs="*", metavar="TEXT", help="only those with it in their name, file or test"
    )
    parser.add_argument("--sample", type=int, metavar="N", help="only N of them, picked with a fixed seed")
    parser.add_argument(
        "--check",
        action="store_true",
        help="only see that each change can be made, and that CI runs its test",
    )
    given = parser.parse_args()
    if given.sample is not None and given.sample < 1:
        parser.error("--sample has to be at least 1")
    return given


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    given = parse_arguments()
    try:
        mutants = select(read_mutants(), given.texts, given.sample)
        check_places(mutants)
        if given.check:
            check_tiers(mutants)
            return
        check_tests_pass(mutants)
    except NoAnswer as why:
        sys.exit(str(why))
    sys.exit(0 if try_mutants(mutants) else 1)


if __name__ == "__main__":
    main()
