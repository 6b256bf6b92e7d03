"""Rust's tests, for mutants of Rust and Lua. These change the tree itself, because a copy would need a whole build."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from commands import ROOT, NoAnswer, output_of, run
from mutant import Mutant, Test
from suite import HANG_SECONDS, Suite, Verdict

SIMULATOR = "ponos-sim"
NEXTEST_TESTS_FAILED = 100


class RustSuite(Suite):
    def can_change(self, file: str) -> bool:
        return Path(file).suffix in (".rs", ".lua")

    def in_ci(self, tests: set[Test]) -> set[Test]:
        command = [sys.executable, "tools/test/rust_tests.py", "--list", "test,ci"]
        lines = output_of(command).splitlines() + output_of([*command, "--simulator"]).splitlines()
        listed = [line.partition(" ") for line in lines]
        return {
            test
            for test in tests
            if any(program == test.program and test.name in name for program, _, name in listed)
        }

    @contextmanager
    def prepared(self, mutant: Mutant | None) -> Iterator[None]:
        if mutant is None:
            yield
            return
        path = ROOT / mutant.file
        original = path.read_text()
        try:
            path.write_text(mutant.changed_text(ROOT))
            generate_scripts()
            yield
        finally:
            path.write_text(original)
            generate_scripts()

    def run_test(self, test: Test) -> Verdict:
        # Only the tests of CI count, so that a mutant shows what CI notices.
        command = ["env", "PONOS_TIER=test,ci", *runner_command(test.program)]
        output_of([*command, "--list", "test,ci"])  # the build is no part of the time limit
        selection = f"binary_id(={test.program}) & test(~{test.name})"
        code, output = run([*command, "--fail-fast", "--filterset", selection], limit_seconds=HANG_SECONDS)
        verdicts = {0: Verdict.PASSED, NEXTEST_TESTS_FAILED: Verdict.FAILED, None: Verdict.HUNG}
        if code not in verdicts:
            raise NoAnswer(f"{test} did not run:\n{output}")
        return verdicts[code]


def runner_command(program: str) -> list[str]:
    """The arguments of `env` that build least for a test program."""
    package, _, target = program.partition("::")
    runner = [sys.executable, "tools/test/rust_tests.py"]
    build = f"--build=--test {target}" if target else "--build=--lib"
    if package == SIMULATOR:
        # Each change needs a build, and an optimised one takes longer than it saves.
        return ["PONOS_SIM_PROFILE=dev", *runner, "--simulator", build]
    if target:
        # With the default members, the dependencies have the features of `make test`, and are built already.
        return [*runner, build]
    # Without a package, each change would rebuild the unit tests of all crates above it.
    return [*runner, f"{build} --package {package}"]


def generate_scripts() -> None:
    """A change of a Lua source, or of a constant that it names, counts only once it is in the scripts."""
    output_of(["cargo", "run", "--quiet", "--package", "ponos-luagen"])
