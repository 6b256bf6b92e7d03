#!/usr/bin/env python3
"""Tries small wrong changes: each has to make the test fail that `tools/test/mutants/mutants.toml` names for it.

usage: tools/test/mutants/main.py [TEXT…]    only those whose name or test has one of the texts in it
       tools/test/mutants/main.py --check    only whether each change can still be made, and `make ci` has its test

The tests pass on the tree as it is, or there is nothing to learn: that is seen to first. A file is put back as it was,
whatever happens. Ends with 1 if a change was not noticed, or its test did not run.
A test that hangs has noticed the change. It is printed as "hung", because a busy machine can also make a test that slow.
"""

import enum
import json
import os
import pathlib
import signal
import subprocess
import sys
import time
import tomllib

ROOT = pathlib.Path(__file__).resolve().parents[3]
HANG_SECONDS = 300
TESTS_FAILED = 100  # an exit code of nextest
ENVIRONMENT = {**os.environ, "PATH": f"{os.environ['PATH']}:{ROOT}/target/programs/bin"}


class NoAnswer(Exception):
    """A test says nothing about a change: it does not compile, say."""


class Verdict(enum.Enum):
    """How a test has ended, with the word that the report has for its mutant."""

    PASSED = "MISSED"
    FAILED = "noticed"
    HUNG = "hung"
    NOT_RUN = "NOT RUN"


def run(command: list[str], limit: float | None = None) -> tuple[int | None, str]:
    """How a command ends, None if it does not in time, and what it says. Nothing that it started outlives it."""
    with subprocess.Popen(
        command,
        cwd=ROOT,
        env=ENVIRONMENT,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as process:
        try:
            said, _ = process.communicate(timeout=limit)
            return process.returncode, said
        except subprocess.TimeoutExpired:
            return None, ""
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGTERM)  # nextest passes it on to its tests


def run_tests(program: str, test: str) -> Verdict:
    """Runs the tests of a program that have this text in their names."""
    package, _, target = program.partition("::")
    if package == "ponos-sim":
        # Each change needs a build, and an optimised one takes longer than it saves.
        command = ["env", "PONOS_SIM_PROFILE=dev", "tools/test/sim.sh", "test"]
    else:
        command = ["cargo", "nextest", "run", "--run-ignored=all", "--package", package]
    command += ["--test", target] if target else ["--lib"]
    code, said = run([*command, "--no-run"])
    if code != 0:
        raise NoAnswer(f"it does not compile:\n{said}")
    code, said = run([*command, "--fail-fast", test], HANG_SECONDS)
    verdicts = {0: Verdict.PASSED, TESTS_FAILED: Verdict.FAILED, None: Verdict.HUNG}
    if code not in verdicts:
        raise NoAnswer(f"the test {test} of {program} did not run:\n{said}")
    return verdicts[code]


def generate_scripts() -> None:
    """A change of a Lua source, or of a constant that it names, counts only once it is in the scripts."""
    code, said = run(["cargo", "run", "--quiet", "--package", "ponos-luagen"])
    if code != 0:
        raise NoAnswer(f"the scripts cannot be generated:\n{said}")


def try_mutant(mutant: dict[str, str]) -> Verdict:
    path = ROOT / mutant["file"]
    text = path.read_text()
    try:
        path.write_text(text.replace(mutant["find"], mutant["put"]))
        generate_scripts()
        return run_tests(mutant["program"], mutant["test"])
    except NoAnswer as why:
        print(why)
        return Verdict.NOT_RUN
    finally:
        path.write_text(text)
        generate_scripts()


def check_places(mutants: list[dict[str, str]]) -> None:
    """Sees to it that each change can be made."""
    for mutant in mutants:
        count = (ROOT / mutant["file"]).read_text().count(mutant["find"])
        if count != 1:
            raise NoAnswer(f"{mutant['file']} has {mutant['find']!r} {count} times, not once")


def check_names(mutants: list[dict[str, str]]) -> None:
    """Checks that each mutant names a test that `make ci` runs."""
    tests: dict[str, list[str]] = {}
    for command in (["cargo", "nextest", "list", "--run-ignored=all"], ["tools/test/sim.sh", "list"]):
        listing = subprocess.check_output([*command, "--message-format", "json"], cwd=ROOT, env=ENVIRONMENT)
        for program, suite in json.loads(listing)["rust-suites"].items():
            cases = suite["testcases"].items()
            tests[program] = [name for name, case in cases if case["filter-match"]["status"] == "matches"]
    for mutant in mutants:
        if not any(mutant["test"] in name for name in tests.get(mutant["program"], [])):
            raise NoAnswer(f"`make ci` runs no test {mutant['test']} in {mutant['program']}")


def check_tests(mutants: list[dict[str, str]]) -> None:
    """Sees to it that what is to notice the changes is content without them."""
    for program, test in sorted({(mutant["program"], mutant["test"]) for mutant in mutants}):
        if run_tests(program, test) is not Verdict.PASSED:
            raise NoAnswer(f"it fails without any change: {program} {test}")


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    wanted = sys.argv[1:] or [""]
    only_places = wanted == ["--check"]
    mutants = tomllib.loads((ROOT / "tools/test/mutants/mutants.toml").read_text())["mutant"]
    if not only_places:
        mutants = [
            each for each in mutants if any(text in each["name"] or text in each["test"] for text in wanted)
        ]
    if not mutants:
        sys.exit(f"no mutant has {wanted} in its name or its test")
    try:
        check_places(mutants)
        if only_places:
            check_names(mutants)
            return
        check_tests(mutants)
    except NoAnswer as why:
        sys.exit(str(why))
    missed = 0
    for mutant in mutants:
        began = time.monotonic()
        verdict = try_mutant(mutant)
        missed += verdict in (Verdict.PASSED, Verdict.NOT_RUN)
        print(f"{verdict.value:7} {time.monotonic() - began:4.0f} s  {mutant['name']}", flush=True)
    sys.exit(1 if missed else 0)


if __name__ == "__main__":
    main()
