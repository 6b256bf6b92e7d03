"""The lists of the manual agree with the product."""

import re
import subprocess
import sys

import ponos.sync
import pytest
from ponos_testing.paths import ROOT

pytestmark = pytest.mark.tier("ci")

SOURCES = ["core/src", "core/crates", "bindings-core/src", "bindings-node/ts", "tools/packaging"]
SUFFIXES = {".rs", ".lua", ".sql", ".ts", ".py"}
# The text of the operating system.
FOREIGN = {"Connection refused"}


def first_column(page, head):
    """The code words in the first column of the tables that begin with this head."""
    tables = re.findall(rf"(?m)^\| {head} \|.*\n((?:\|.*\n)+)", (ROOT / "docs" / page).read_text())
    cells = [line.split("|")[1] for table in tables for line in table.splitlines()]
    return {word for cell in cells for word in re.findall("`([^`]+)`", cell)}


def test_troubleshooting_quotes_messages_that_the_product_has():
    files = [file for folder in SOURCES for file in (ROOT / folder).rglob("*.*") if "test" not in file.name]
    source = "".join(file.read_text() for file in files if file.suffix in SUFFIXES)
    quoted = first_column("troubleshooting.md", "The text has")
    assert len(quoted) > 30
    assert [text for text in quoted - FOREIGN if text not in source] == []


def test_the_reference_has_each_command():
    command = [sys.executable, "-m", "ponos", "--help"]
    usage = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    commands = set(re.findall(r"(?m)^  ([a-z]+)  ", usage)) - {"help"}
    assert {words.split()[0] for words in first_column("reference/command.md", "Command")} == commands


@pytest.mark.parametrize(
    ("opener", "url"),
    [
        (ponos.sync.open, "memory://"),
        (ponos.sync.open, "sqlite://unopened.db"),
        (ponos.sync.open, "rediss+sentinel://127.0.0.1:1/primary"),
        (ponos.sync.join_ring, "ring://127.0.0.1:0/shop"),
        (ponos.sync.connect_ring, "ring://127.0.0.1:1/shop"),
    ],
)
def test_the_reference_has_each_parameter_of_a_url(opener, url):
    with pytest.raises(ponos.InvalidError) as refused:
        opener(f"{url}?misspelt=1")
    known = set(str(refused.value).partition("known are ")[2].split(", "))
    listed = {word.partition("=")[0] for word in first_column("reference/urls.md", "Parameter")}
    assert "timeout" in known
    assert known - listed == set()
