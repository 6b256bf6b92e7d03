"""The real table of stages, and the set-up that it names."""

import os
import subprocess
from pathlib import Path

import table

ROOT = Path(__file__).parents[3]
STAGES = table.read(ROOT / "tools/test/stages.toml")


def refusal_of_setup(name, **variables):
    ended = subprocess.run(
        [ROOT / "tools/setup/programs.sh", name],
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert ended.returncode == 1
    return ended.stderr


def test_redis_is_the_only_server_of_make_test_and_make_check():
    assert set(table.programs_of(STAGES.select("test"))) == {"redis", "pytest", "typescript"}
    assert set(table.programs_of(STAGES.select("check"))) == {"redis", "linters"}


def test_each_stage_runs_in_some_tier():
    selected = {stage.name for tier in STAGES.tiers for stage in STAGES.select(tier)}
    assert selected == {stage.name for stage in STAGES.stages}


def test_the_setup_knows_each_program():
    known = refusal_of_setup("rediss").split("choose from:")[1].split()
    assert set(table.programs_of(STAGES.stages)) <= set(known)


def test_the_setup_names_a_server_that_does_not_run():
    assert "PONOS_REDIS_SERVER is /absent" in refusal_of_setup("redis", PONOS_REDIS_SERVER="/absent")


def test_the_setup_says_how_to_replace_an_old_redis(tmp_path):
    server = tmp_path / "redis-server"
    server.write_text("#!/bin/sh\necho Redis server v=6.0.16 sha=0\n")
    server.chmod(0o755)
    assert "found: 6.0.16. Install Redis 7" in refusal_of_setup("redis", PONOS_REDIS_SERVER=str(server))
