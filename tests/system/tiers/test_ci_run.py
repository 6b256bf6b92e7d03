"""`.ci/run`, with a stand-in for make that prints its arguments."""

import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PART = "make ci-long PART=commit BUILT=1"


def run_ci(folder, minutes, failing_target=""):
    make = folder / "make"
    make.write_text(f'#!/bin/sh\necho make "$@"\n[ "$1" != "{failing_target}" ]\n')
    make.chmod(0o755)
    # bash begins to count its SECONDS at the value in the environment.
    variables = {"PATH": f"{folder}:{os.environ['PATH']}", "SECONDS": str(minutes * 60)}
    return subprocess.run(
        [ROOT / ".ci/run"], env=os.environ | variables, capture_output=True, text=True, check=False
    )


def test_a_part_of_the_long_tier_follows_make_ci(tmp_path):
    ended = run_ci(tmp_path, minutes=20)
    assert (ended.returncode, ended.stdout.splitlines()[:-1]) == (0, ["make ci", PART])


def test_a_slow_host_leaves_the_part_out_and_says_so(tmp_path):
    ended = run_ci(tmp_path, minutes=40)
    first, notice, _ = ended.stdout.splitlines()
    assert (ended.returncode, first) == (0, "make ci")
    assert notice.startswith("No part of make ci-long has run")


@pytest.mark.parametrize("target", ["ci", "ci-long"])
def test_a_failed_target_fails_the_run(tmp_path, target):
    ended = run_ci(tmp_path, minutes=20, failing_target=target)
    assert ended.returncode == 1 and "has passed" not in ended.stdout
