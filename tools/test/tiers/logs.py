"""Log parser: finds the failed and the skipped tests in the output of the test frameworks."""

import re
from pathlib import Path

COLOUR_CODE = re.compile(r"\x1b\[[0-9;]*m")

FAILURE_PATTERNS = [
    r" *(?:FAIL|TIMEOUT|SIG[A-Z]+) \[.*",  # nextest
    r".* panicked at .*\n.*",  # Rust
    r" *FAILED .*",  # pytest, and the scenarios
    r" *--- FAIL.*",  # Go
    r" *not ok .*(?:\n +---(?:\n {2,}.*){0,12})?",  # Node's TAP, with the start of the error
    r" *✖ .*",  # Node
    r".* (?:✘|\[X\]) .*",  # JUnit
]

SKIP_PATTERNS = [
    r" *SKIPPED .*",  # pytest -ra, Rust's tests, and the scenarios
    r"(?:.*_test\.go:\d+: .*\n)? *--- SKIP.*",  # go test -v, which prints the reason first
    r" *(?:﹣ .*|ok \d+ .* # SKIP.*)",  # Node
    r".* (?:↷|■|\[S\]|\[A\]) .*",  # JUnit
]


def find(patterns: list[str], log: Path) -> list[str]:
    """The distinct matches, each as one line."""
    text = COLOUR_CODE.sub("", log.read_text(errors="replace"))
    matches = re.findall(f"^(?:{'|'.join(patterns)})", text, re.MULTILINE)
    return list(dict.fromkeys(" ".join(match.split()) for match in matches))


def failed_tests(log: Path) -> list[str]:
    """The tests that have failed, and the places of panics."""
    return find(FAILURE_PATTERNS, log)


def unexpected_skips(log: Path, expected: list[str]) -> list[str]:
    """The skipped tests whose reason contains none of the expected texts."""
    return [line for line in find(SKIP_PATTERNS, log) if not any(reason in line for reason in expected)]
