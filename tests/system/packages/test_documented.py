"""Every public name of Python and Go has a doc. The lint `missing_docs` checks Rust, and tools/docs/reference.sh checks Node and Kotlin."""

import shutil
from pathlib import Path

import pytest
from go_api import Go
from listing import ROOT, output
from python_docs import Package

pytestmark = pytest.mark.tier("ci")

PYTHON = ROOT / "bindings-python/python"


def test_python_has_all_docs() -> None:
    assert list(Package(PYTHON).undocumented()) == []


@pytest.mark.parametrize(
    ("file", "doc", "name"),
    [
        ("error.py", '"""The call that failed, such as `map.set`."""', "ponos.TimeoutError.operation"),
        ("events.pyi", '"""How often it has been delivered, this time included."""', "ponos.Delivery.count"),
        ("sync/calls.py", "retries: How often", "ponos.sync.Pool.enqueue(retries=)"),
    ],
)
def test_a_missing_doc_of_python_is_found(tmp_path: Path, file: str, doc: str, name: str) -> None:
    changed = shutil.copytree(PYTHON / "ponos", tmp_path / "ponos") / file
    changed.write_text(changed.read_text().replace(doc, ""))
    assert name in Package(tmp_path).undocumented()


@pytest.fixture(scope="module")
def go_program() -> Path:
    return Go(ROOT).program


@pytest.mark.tier("long")
@pytest.mark.parametrize("package", ["bindings-go", "bindings-go/otelponos"])
def test_go_has_all_docs(go_program: Path, package: str) -> None:
    assert output(go_program, "undocumented", package) == ""


def test_a_missing_doc_of_go_is_found(go_program: Path, tmp_path: Path) -> None:
    (tmp_path / "sample.go").write_text("""package sample
        const Limit = 1
        type Pool struct { inner; Name string }
        type Codec interface { Encode() }
        func Open() {}
        type inner struct{}
        func (inner) Close() {}
        type hidden struct{}
        func (hidden) String() string
        // Known has a doc.
        func Known() {}
    """)
    found = [line.split()[-1] for line in output(go_program, "undocumented", tmp_path).splitlines()]
    assert found == ["Limit", "Pool", "Name", "Codec", "Encode", "Open", "Close"]
