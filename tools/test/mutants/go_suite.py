"""The tests of Go, which are a part of the package."""

import re

from commands import output_of, run
from mutant import Test
from suite import HANG_SECONDS, BindingSuite, Verdict, read_verdict, source_of

#: Most of the time is compilation, so nothing is inlined or vetted, and there is no information for debuggers.
QUICK_BUILD = ["-gcflags=-l -dwarf=false", "-ldflags=-s -w", "-vet=off"]


class GoSuite(BindingSuite):
    sources = "bindings-go"
    linked = ("bindings-go/lib",)

    def in_ci(self, tests: set[Test]) -> set[Test]:
        return set(filter(is_in_ci, tests))

    def build(self) -> None:
        output_of(["go", "test", *QUICK_BUILD, "-c", "-o", self.copy / "tests"], self.copy / self.sources)

    def run_test(self, test: Test) -> Verdict:
        command = [str(self.copy / "tests"), "-test.v", f"-test.run=^{test.name}$"]
        ended = run(command, self.copy / self.sources, {"PONOS_TIER": "ci"}, HANG_SECONDS)
        return read_verdict(test, ended, passed=f"^--- PASS: {test.name} ", failed=f"^--- FAIL: {test.name} ")


def is_in_ci(test: Test) -> bool:
    function = re.search(rf"(?ms)^func {re.escape(test.name)}\(.*?^}}", source_of(test))
    return function is not None and "inLongTier(" not in function[0]
