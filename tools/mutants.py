#!/usr/bin/env python3
"""Tries small wrong changes: each has to make the test fail that `tools/mutants.toml` names for it.

usage: tools/mutants.py [TEXT]     only those whose name has TEXT in it
       tools/mutants.py --check    only whether each change can still be made

The tests pass on the tree as it is, or there is nothing to learn: that is seen to first. A file is put back as it was,
whatever happens. Ends with 1 if a change was not noticed.
"""

import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time
import tomllib

ROOT = pathlib.Path(__file__).resolve().parent.parent
LIMIT = 300  # seconds: a test that hangs has noticed
RAN = re.compile(r"(\d+) passed; (\d+) failed")
# Nobody steps through these builds, and there are many.
# The simulation of pools has to notice a change within 200 seeds.
ENVIRONMENT = {**os.environ, "CARGO_PROFILE_DEV_DEBUG": "0", "PONOS_POOL_SEEDS": "200"}


class NoAnswer(Exception):
    """A test says nothing about a change: it does not compile, say."""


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
                os.killpg(process.pid, signal.SIGKILL)


def passes(test: str) -> bool:
    """Whether the test passes."""
    arguments, _, names = test.partition(" -- ")
    command = ["cargo", "test", "--quiet", *shlex.split(arguments)]
    code, said = run([*command, "--no-run"])
    if code != 0:
        raise NoAnswer(f"it does not compile:\n{said}")
    code, said = run([*command, "--", *shlex.split(names)], LIMIT)
    if code == 0 and not sum(int(passed) for passed, _ in RAN.findall(said)):
        raise NoAnswer(f"no test has the name: cargo test {test}")
    return code == 0


def noticed(mutant: dict[str, str]) -> bool:
    path = ROOT / mutant["file"]
    text = path.read_text()
    try:
        path.write_text(text.replace(mutant["find"], mutant["put"]))
        return not passes(mutant["test"])
    except NoAnswer as why:
        print(why)
        return False
    finally:
        path.write_text(text)


def check_places(mutants: list[dict[str, str]]) -> None:
    """Sees to it that each change can be made."""
    for mutant in mutants:
        count = (ROOT / mutant["file"]).read_text().count(mutant["find"])
        if count != 1:
            raise NoAnswer(f"{mutant['file']} has {mutant['find']!r} {count} times, not once")


def check_tests(mutants: list[dict[str, str]]) -> None:
    """Sees to it that what is to notice the changes is content without them."""
    for test in sorted({mutant["test"] for mutant in mutants}):
        if not passes(test):
            raise NoAnswer(f"it fails without any change: cargo test {test}")


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    wanted = sys.argv[1] if len(sys.argv) > 1 else ""
    only_places = wanted == "--check"
    mutants = tomllib.loads((ROOT / "tools/mutants.toml").read_text())["mutant"]
    mutants = [mutant for mutant in mutants if only_places or wanted in mutant["name"]]
    try:
        check_places(mutants)
        if only_places:
            return
        check_tests(mutants)
    except NoAnswer as why:
        sys.exit(str(why))
    missed = 0
    for mutant in mutants:
        began = time.monotonic()
        caught = noticed(mutant)
        missed += not caught
        print(
            f"{'noticed' if caught else 'MISSED '} {time.monotonic() - began:4.0f} s  {mutant['name']}",
            flush=True,
        )
    sys.exit(1 if missed else 0)


if __name__ == "__main__":
    main()
