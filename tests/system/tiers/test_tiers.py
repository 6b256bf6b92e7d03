"""The runner of the test tiers, on small tables of real commands."""

import re
import subprocess
import sys
from pathlib import Path

import main
import pytest
import table

HEAD = """
tiers.test = { environment = { COLOUR = "green" }, hang_minutes = 5, expected_skips = ["for another tier"] }
tiers.ci = { environment = { COLOUR = "red" }, begins_with = "test" }
tiers.long = { environment = {}, part_count = 2 }
tiers.full = { environment = {}, serial = true, hang_minutes = 5 }
tiers.impatient = { environment = {}, hang_minutes = 0.005 }
lanes = { tests = { width = 2 }, serial = { width = 1 }, make = { width = 1 } }
[stages]
"""


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(main, "PRELUDE", "")
    for name in ("BUILT", "KEEP_GOING", "PART", "RESUME", "STRICT"):
        monkeypatch.delenv(name, raising=False)


def stage(name, command, tiers=("test", "full"), **settings):
    fields = "".join(f", {key} = {value!r}" for key, value in settings.items())
    return f"'{name}' = {{ run = '{command}', tiers = {[*tiers]}{fields} }}\n"


def passes(*stages, tier="test"):
    path = Path("stages.toml")
    path.write_text(HEAD + "".join(stages))
    return main.run(table.read(path), *tier.split())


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


def test_the_first_failure_stops_the_run(capsys):
    assert not passes(stage("slow", "sleep 600"), stage("lint", "false"), stage("later", "touch later"))
    assert not Path("later").exists()
    assert capsys.readouterr().out.endswith("0 passed, 1 failed, 2 not run\n")


def test_a_run_that_keeps_going_skips_only_what_needs_the_failed_stage(capsys, monkeypatch):
    monkeypatch.setenv("KEEP_GOING", "1")
    assert not passes(
        stage("build", "echo the cause; false | cat; true"),
        stage("tests", "true", needs=["build"]),
        stage("lint", "true"),
    )
    report = capsys.readouterr().out
    assert "the cause" in report
    assert report.endswith("1 passed, 1 failed, 1 not run\n")


def test_the_report_has_the_processor_time_of_children(capsys):
    spin = f'({sys.executable} -c "from time import process_time as t; any(t() > 1 for _ in iter(int, 1))"); true'
    assert passes(stage("slow", spin))
    assert re.search(r" [1-9]  slow\n", capsys.readouterr().out)


def test_a_stage_that_hangs_is_ended(capsys):
    assert not passes(stage("stuck", "sleep 600", tiers=["impatient"]), tier="impatient")
    assert "it hangs" in capsys.readouterr().out


def test_a_tier_that_begins_with_another_calls_make_and_repeats_none_of_its_builds(capsys):
    # The recipe ends only when a stage has run beside it.
    Path("Makefile").write_text(
        "test:\n\t@mkdir built; echo quick tests pass; until [ -f beside ]; do sleep 0.01; done\n"
    )
    assert passes(
        stage("build", "false", tiers=[]),
        stage("quick", "false", tiers=["test"], needs=["build"]),
        stage("slow", "test -d built", tiers=["ci"], needs=["build"]),
        stage("independent", "touch beside", tiers=["ci"]),
        tier="ci",
    )
    assert "quick tests pass" in capsys.readouterr().out


def test_two_tiers_share_a_build_and_each_runs_a_suite_in_its_own_environment(monkeypatch):
    monkeypatch.setenv("ONLY", "suite")
    assert passes(
        stage("build", "mkdir built", tiers=[]),
        stage("suite", "touch built/$COLOUR", tiers=["test", "ci"], needs=["build"]),
        tier="ci test",
    )
    assert sorted(file.name for file in Path("built").iterdir()) == ["green", "red"]


PARTS = [stage(f"suite {part}", f"touch {part}", tiers=["long"], part=part) for part in (1, 2)]


def played_parts(monkeypatch, choice):
    monkeypatch.setenv("PART", choice)
    assert passes(*PARTS, tier="long")
    played = sorted(Path().glob("[12]"))
    for file in played:
        file.unlink()
    return [file.name for file in played]


def test_a_run_plays_the_part_that_it_is_asked_for_or_else_all(monkeypatch):
    assert played_parts(monkeypatch, "2") == ["2"]
    assert played_parts(monkeypatch, "") == ["1", "2"]
    with pytest.raises(table.TableError, match="from 1 to 2"):
        played_parts(monkeypatch, "3")


def test_a_commit_always_chooses_the_same_part_and_a_few_commits_cover_all(monkeypatch):
    # With fixed names and dates, the hashes are the same in each run.
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", "/dev/null")
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "test")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "test@example.com")
        monkeypatch.setenv(f"GIT_{role}_DATE", "2026-01-01T00:00:00Z")
    subprocess.run(["git", "init", "--quiet"], check=True)
    covered = set()
    for _ in range(6):
        subprocess.run(["git", "commit", "--quiet", "--allow-empty", "--message", "change"], check=True)
        (part,) = played_parts(monkeypatch, "commit")
        assert played_parts(monkeypatch, "commit") == [part]
        covered.add(part)
    assert covered == {"1", "2"}


def test_a_stage_that_no_part_would_play_is_refused():
    with pytest.raises(table.TableError, match="needs a `part`"):
        passes(stage("suite", "true", tiers=["long"]), tier="long")


def write_setup(command):
    script = Path("tools/setup/programs.sh")
    script.parent.mkdir(parents=True)
    script.write_text(f"#!/bin/sh\n{command}\n")
    script.chmod(0o755)


def test_only_the_programs_of_the_selected_stages_are_installed():
    write_setup('echo "$@" >installed')
    assert passes(
        stage("quick", "grep -x redis installed", programs=["redis"]),
        stage("slow", "true", tiers=["full"], programs=["chromium"]),
    )


def test_a_failed_setup_ends_the_run_at_once(capsys):
    write_setup("echo install redis; false")
    assert not passes(stage("build", "sleep 600"), stage("tests", "true", programs=["redis"]))
    report = capsys.readouterr().out
    assert "install redis" in report
    assert report.endswith("0 passed, 1 failed, 2 not run\n")


def test_a_row_makes_a_stage_for_each_value():
    assert passes(
        stage("build {}", "touch {}", each=["go", "node"]),
        stage("tests", "rm go node", needs=["build go", "build node"]),
    )


#: A file with a skipped test, and the command that runs it.
SKIPPING_SUITES = {
    "test_a.py": (
        'import pytest\ndef test_a(): pytest.skip("REASON")',
        f"{sys.executable} -m pytest -ra --color=yes",
    ),
    "a.test.cjs": (
        'require("node:test").test("a", (t) => t.skip("REASON"))',
        "node --test --test-reporter=spec",
    ),
    "b.test.cjs": (
        'require("node:test").test("b", (t) => t.skip("REASON"))',
        "node --test --test-reporter=tap",
    ),
    "a_test.go": ('package a; import "testing"; func TestA(t *testing.T) { t.Skip("REASON") }', "go test -v"),
}


@pytest.mark.parametrize("file", SKIPPING_SUITES)
@pytest.mark.parametrize(
    ("reason", "strict", "has_passed"),
    [("it needs root", "0", True), ("it needs root", "1", False), ("for another tier", "1", True)],
)
def test_an_unexpected_skip_is_named_and_fails_a_strict_run(
    monkeypatch, capsys, file, reason, strict, has_passed
):
    source, command = SKIPPING_SUITES[file]
    Path(file).write_text(source.replace("REASON", reason))
    monkeypatch.setenv("STRICT", strict)
    assert passes(stage("suite", f"{command} {file}")) == has_passed
    assert (reason in capsys.readouterr().out.splitlines()[-2]) == (reason == "it needs root")


@pytest.mark.parametrize(("own", "has_passed"), [([], False), (["for another tier"], True)])
def test_a_skip_that_one_tier_expects_fails_another_unless_the_stage_expects_it(monkeypatch, own, has_passed):
    monkeypatch.setenv("STRICT", "1")
    skipping = stage("suite", "echo SKIPPED a: for another tier", expected_skips=own)
    assert passes(skipping, tier="full") == has_passed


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


def test_a_wrong_table_is_refused():
    with pytest.raises(table.TableError, match="absent"):
        passes(stage("tests", "true", needs=["absent"]))


def test_the_end_of_the_output_names_the_tests_that_have_failed(capsys):
    assert not passes(stage("rust", 'echo "   FAIL [ 1s] pool::limits"; seq 100; false'))
    assert capsys.readouterr().out.splitlines()[-2] == "rust: FAIL [ 1s] pool::limits"


INPUTS = """
lists.code = ["src/*", "!*.md"]
inputs = [{ stages = "suite: (.*)", reads = ["@code", "tests/{}/*"] }]
"""


@pytest.fixture
def resumed(monkeypatch):
    """Runs stages in a repository, and returns the names of those that have run."""
    subprocess.run(["git", "init", "--quiet"], check=True)
    files = {
        ".gitignore": "/target\n/stages.toml",
        "tools/test/inputs.toml": INPUTS,
        "tools/release/README.md": "",
    }
    for name in ("src/pool.rs", "src/notes.md", "tests/a_b/test.py", "tests/c/test.py"):
        files[name] = ""
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)

    def run(last="true", tier="test"):
        monkeypatch.setenv("RESUME", "1")
        Path("target").mkdir(exist_ok=True)
        Path("target/ran").write_text("")
        passes(
            stage("build", "echo build >>target/ran", tiers=[]),
            stage("suite: a b", "echo a >>target/ran", needs=["build"], lane="serial"),
            stage("suite: c", f"echo c >>target/ran; {last}", needs=["build"], lane="serial"),
            tier=tier,
        )
        return Path("target/ran").read_text().split()

    return run


def test_a_resumed_run_repeats_only_what_has_failed_or_changed(resumed):
    failing = "test -f target/mended"
    assert resumed(failing) == ["build", "a", "c"]
    Path("target/mended").touch()
    assert resumed(failing) == ["build", "c"]
    assert resumed(failing) == []
    assert resumed() == ["build", "c"]
    for file, ran in [
        ("src/notes.md", []),
        ("tests/a_b/test.py", ["build", "a"]),
        ("tests/c/new.py", ["build", "c"]),
        ("src/pool.rs", ["build", "a", "c"]),
    ]:
        Path(file).write_text("changed")
        assert resumed() == ran, file


SUITE = """
export SIZE=1

outer() {
    if true; then { inner; }; fi
}

inner() (
    : deep
)

other() { : unused; }
"""


@pytest.mark.parametrize(
    ("word", "ran"),
    [("unused", []), ("true", ["build", "c"]), ("deep", ["build", "c"]), ("SIZE", ["build", "a", "c"])],
)
def test_a_changed_function_repeats_the_stages_that_call_it(resumed, monkeypatch, word, ran):
    suite = Path("tools/test/suites/all.sh")
    suite.parent.mkdir()
    suite.write_text(SUITE)
    Path("tools/test/inputs.toml").write_text(INPUTS.replace("src/*", "tools/test/suites/*"))
    monkeypatch.setattr(main, "PRELUDE", f"source {suite}")
    resumed("outer")
    suite.write_text(SUITE.replace(word, "echo"))
    assert resumed("outer") == ran


def test_a_pass_counts_only_for_its_tier_and_its_settings(resumed, monkeypatch):
    resumed()
    assert resumed(tier="test full") == ["build", "a", "c"]
    assert resumed(tier="full") == []
    monkeypatch.setenv("PONOS_KILLS", "1")
    assert resumed() == ["build", "a", "c"]


def test_a_stage_whose_input_changes_while_it_runs_has_not_passed(resumed):
    editing = "test -f target/edited || echo edit >tests/c/test.py; touch target/edited"
    resumed(editing)
    Path("tests/c/test.py").write_text("")
    assert resumed(editing) == ["build", "c"]
