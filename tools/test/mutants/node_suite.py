"""The tests of Node. They are copied too, because a file finds the package by the package.json above it."""

import re
from pathlib import Path

from commands import output_of, run
from mutant import Test
from suite import HANG_SECONDS, BindingSuite, Verdict, read_verdict, source_of

CI_FOLDERS = (Path("bindings-node/tests"), Path("bindings-node/tests/ci"))


class NodeSuite(BindingSuite):
    sources = "bindings-node/ts"
    copied = (
        "bindings-node/build.mjs",
        "bindings-node/package.json",
        "bindings-node/tests",
        "bindings-node/tsconfig.json",
    )
    linked = ("bindings-node/native", "bindings-node/node_modules")

    def in_ci(self, tests: set[Test]) -> set[Test]:
        return {
            test
            for test in tests
            if Path(test.program).parent in CI_FOLDERS and f'test("{test.name}",' in source_of(test)
        }

    def build(self) -> None:
        output_of(["node", self.copy / "bindings-node/build.mjs", "--no-library"])

    def run_test(self, test: Test) -> Verdict:
        name = re.escape(test.name)
        command = ["node", "--test", "--test-reporter=tap", f"--test-name-pattern=^{name}$", test.program]
        ended = run(command, self.copy, limit_seconds=HANG_SECONDS)
        return read_verdict(test, ended, passed=rf"^ok \d+ - {name}$", failed=rf"^not ok \d+ - {name}$")
