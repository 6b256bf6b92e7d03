"""The tests of pytest: those of the binding, and the system suites. They import the copy by PYTHONPATH."""

from commands import ROOT, NoAnswer, output_of, run
from mutant import Test
from suite import HANG_SECONDS, BindingSuite, Verdict, read_verdict

PYTHON = ROOT / ".venv/bin/python"
PYTEST = [str(PYTHON), "-m", "pytest", "-p", "no:cacheprovider", "--quiet", "--color=no"]
PYTEST_NO_TESTS = 5


class PythonSuite(BindingSuite):
    sources = "bindings-python/python"
    linked = ("bindings-python/python/ponos/_ponos.abi3.so",)

    def in_ci(self, tests: set[Test]) -> set[Test]:
        files = sorted({test.program for test in tests if (ROOT / test.program).is_file()})
        if not files:
            return set()
        listed = collect(files, "test") | collect(files, "ci")
        return {test for test in tests if node_id(test) in listed}

    def build(self) -> None:
        # Each child process of a test would compile the package again. This also finds errors of syntax.
        output_of([PYTHON, "-m", "compileall", "-q", self.copy / self.sources])

    def run_test(self, test: Test) -> Verdict:
        variables = {"PYTHONPATH": str(self.copy / self.sources)}
        ended = run([*PYTEST, node_id(test)], ROOT, variables, HANG_SECONDS)
        return read_verdict(test, ended, passed=r"^1 passed\b", failed=r"^1 failed\b")


def node_id(test: Test) -> str:
    return f"{test.program}::{test.name}"


def collect(files: list[str], tier: str) -> set[str]:
    """The node ids of one tier."""
    code, output = run([*PYTEST, "--collect-only", *files], variables={"PONOS_TIER": tier})
    if code not in (0, PYTEST_NO_TESTS):
        raise NoAnswer(f"pytest cannot collect its tests:\n{output}")
    return set(output.splitlines())
