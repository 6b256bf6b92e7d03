"""The recipes of docs/error-tracking.md, with a transport that prints events. `make test-full` runs this."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ponos_testing.pages import blocks
from ponos_testing.waiting import HANG_SECONDS

PAGE = "docs/error-tracking.md"
PROGRAMS = Path(__file__).with_name("sentry")
USERS = [f"user-{number}" for number in range(40)]


def assert_each_user_is_reported_once(command: list[str], folder: Path) -> None:
    shutil.copytree(PROGRAMS, folder, dirs_exist_ok=True)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("SENTRY_")}
    environment["SENTRY_DSN"] = "http://key@127.0.0.1/1"
    output = subprocess.check_output([*command, *USERS], cwd=folder, env=environment, timeout=HANG_SECONDS)
    events = [json.loads(line) for line in output.splitlines()]
    assert sorted(event["error"] for event in events) == sorted(USERS)
    assert [event for event in events if event["user"] != event["error"]] == []
    assert {event["function"] for event in events} == {"fail"}


@pytest.mark.parametrize(
    "way",
    [
        "on_loop",
        "in_thread",
        "resident",
        "child_on_loop",
        "child_in_thread",
        "stream_on_loop",
        "stream_in_thread",
    ],
)
def test_python(way: str, tmp_path: Path) -> None:
    recipe = "".join(blocks(PAGE, "python")).replace(
        "redis://localhost:6379", "memory://?timeout=60s&replay=always"
    )
    recipe = recipe.replace("sentry_sdk.init(", "sentry_sdk.init(transport=Printer, ")
    (tmp_path / "tracked.py").write_text(f"from printer import Printer\n{recipe}")
    assert_each_user_is_reported_once([sys.executable, "failing.py", way], tmp_path)


@pytest.mark.parametrize("way", ["task", "resident", "stream"])
def test_node(way: str, tmp_path: Path) -> None:
    recipe = "".join(blocks(PAGE, "js")).replace("Sentry.init({", "Sentry.init({ transport,")
    (tmp_path / "tracked.mjs").write_text(f'import {{ transport }} from "./printer.mjs";\n{recipe}')
    (tmp_path / "node_modules").symlink_to(Path(sys.prefix) / "node_modules")
    assert_each_user_is_reported_once(["node", "failing.mjs", way], tmp_path)
