"""The runner of the test tiers, on small tables of real commands."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "tools/tiers"))

import main
import scheduler
import table

HEAD = """
limit = 100
tiers = { test = { environment = { COLOUR = "green" } }, full = { environment = {}, serial = true } }
lanes = { tests = { width = 2 }, serial = { width = 1 } }
[stages]
"""


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(main, "PRELUDE", "")
    monkeypatch.setattr(scheduler, "PATIENCE", 60)
    monkeypatch.delenv("BUILT", raising=False)


def stage(name, command, budget=5, lane="tests", needs=()):
    return f"{name} = {{ run = '{command}', tiers = ['test', 'full'], budget = {budget}, lane = '{lane}', needs = {[*needs]} }}\n"


def passes(*stages, tier="test"):
    path = Path("stages.toml")
    path.write_text(HEAD + "".join(stages))
    return main.run(table.read(path), tier)


def test_stages_run_side_by_side_in_the_environment_of_their_tier():
    assert passes(
        stage("pipe", "mkfifo pipe"),
        stage("write", "echo $COLOUR >pipe", needs=["pipe"]),
        stage("read", "grep green pipe", needs=["pipe"]),
    )


@pytest.mark.parametrize(("lane", "tier"), [("serial", "test"), ("tests", "full")])
def test_a_stage_waits_for_room(lane, tier):
    assert passes(
        stage("first", "sleep 0.2; touch end", lane=lane),
        stage("second", "test -f end", lane=lane),
        tier=tier,
    )


def test_a_failure_fails_the_run_and_skips_only_what_needs_it(capsys):
    assert not passes(
        stage("build", "echo the cause; false | cat; true"),
        stage("tests", "true", needs=["build"]),
        stage("lint", "true"),
    )
    report = capsys.readouterr().out
    assert "the cause" in report
    assert report.endswith("1 passed, 1 failed, 1 skipped\n")


def test_the_budget_counts_the_processor_time_of_children_and_no_waiting(capsys):
    spin = f'({sys.executable} -c "from time import process_time as t; any(t() > 0.5 for _ in iter(int, 1))"); true'
    assert passes(stage("waits", "sleep 0.6", budget=0.25), stage("slow", spin, budget=0.45))
    assert not passes(stage("slow", spin, budget=0.25))
    assert "times its budget" in capsys.readouterr().out
    assert passes(stage("setup", spin, budget=0.25).replace("{", "{ is_enforced = false,"))


def test_a_stage_that_hangs_is_ended(monkeypatch, capsys):
    monkeypatch.setattr(scheduler, "PATIENCE", 0)
    assert not passes(stage("stuck", "sleep 600", budget=0.05))
    assert "it hangs" in capsys.readouterr().out


def test_only_selects_stages_with_what_they_need(monkeypatch):
    stages = [
        stage("build", "touch built"),
        stage("tests", "rm built", needs=["build"]),
        stage("lint", "false"),
    ]
    monkeypatch.setenv("ONLY", "^tes")
    assert passes(*stages)
    monkeypatch.setenv("ONLY", "^tes")
    monkeypatch.setenv("BUILT", "1")
    assert not passes(*stages)
    monkeypatch.setenv("ONLY", "tset")
    with pytest.raises(table.TableError, match="matches none"):
        passes(*stages)


@pytest.mark.parametrize(
    ("row", "error"), [({"budget": 101}, "limit is 100"), ({"needs": ["absent"]}, "absent")]
)
def test_a_wrong_table_is_refused(row, error):
    with pytest.raises(table.TableError, match=error):
        passes(stage("tests", "true", **row))


def test_the_end_of_the_output_names_the_tests_that_have_failed(capsys):
    assert not passes(stage("rust", 'echo "   FAIL [ 1s] pool::limits"; seq 100; false'))
    assert capsys.readouterr().out.splitlines()[-2] == "rust: FAIL [ 1s] pool::limits"
