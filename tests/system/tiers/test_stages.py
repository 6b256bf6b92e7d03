"""The real table of stages, and the set-up that it names."""

import os
import re
import subprocess
import tomllib
from pathlib import Path

import passes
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
    assert set(table.programs_of(STAGES.select(["test"]))) == {"redis", "pytest", "typescript"}
    assert set(table.programs_of(STAGES.select(["check"]))) == {"redis", "linters"}


def test_each_stage_runs_in_some_tier():
    selected = {stage.name for tier in STAGES.tiers for stage in STAGES.select([tier])}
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


def test_no_tier_expects_a_skip_of_its_own_tests():
    for tier, reason in [("ci", "for make ci"), ("long", "for make ci-long"), ("full", "for make test-full")]:
        assert not [text for text in STAGES.tiers[tier].expected_skips if text in f"SKIPPED a test: {reason}"]


def test_no_profile_turns_off_the_debug_assertions_of_our_own_crates():
    profiles = tomllib.loads((ROOT / "Cargo.toml").read_text())["profile"]
    for name in ("dev", "sim"):
        assert profiles[name].get("debug-assertions", name == "dev")
        packages = profiles[name]["package"]
        assert [each for each in packages if packages[each].get("debug-assertions") is False] == ["*"]


def test_each_system_suite_runs_in_every_tier_that_a_marker_can_name():
    # The first two are only for `make test-full`, and the last is this one.
    suites = {folder.name for folder in (ROOT / "tests/system").iterdir()} - {"runtimes", "windows", "tiers"}
    for tier in ("ci", "long", "full"):
        names = {stage.name for stage in STAGES.select([tier])}
        assert {f"suite: {suite.replace('_', ' ')}" for suite in suites} <= names


def test_each_entry_of_the_inputs_matches_a_stage_and_each_pattern_a_file():
    inputs = passes.Inputs.read(ROOT / passes.INPUTS)
    files = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()
    for names in inputs.entries:
        assert any(re.fullmatch(names, stage.name) for stage in STAGES.stages), names
    for pattern in {pattern for stage in STAGES.stages for pattern in inputs.patterns_of(stage.name)}:
        assert any(passes.is_selected(file, [pattern.removeprefix("!")]) for file in files), pattern


def test_a_stage_reads_the_files_that_its_command_names_and_the_pages_that_its_suite_opens():
    inputs = passes.Inputs.read(ROOT / passes.INPUTS)
    files = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()
    for stage in STAGES.stages:
        paths = re.findall(r"\b(?:tests|tools)/[\w./-]+", stage.run)
        named = [file for file in files if any(file == path or file.startswith(f"{path}/") for path in paths)]
        sources = [(ROOT / file).read_text() for file in named if file.endswith((".py", ".mjs"))]
        pages = [page for source in sources for page in re.findall(r'"(docs/[\w/-]+\.md)"', source)]
        wanted = [file for file in named if not file.endswith(".md")] + pages
        assert inputs.files_of(stage.name, wanted) == wanted, stage.name
