"""The packages have every module that the docs name, and a release refuses files that cannot be published."""

import importlib.util
import json
import re
import subprocess
import sys
from pathlib import Path
from zipfile import ZipFile

import pytest

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[3]
MB = 1_000_000


def named_in_docs(pattern: str) -> set[str]:
    pages = [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("bindings-*/README.md")]
    # Kotlin's imports look like Python's.
    texts = [re.sub(r"(?s)```kotlin.*?```", "", page.read_text()) for page in pages]
    names = {name for text in texts for name in re.findall(pattern, text)}
    assert len(names) > 1
    return names


def test_go_has_each_package() -> None:
    packaged = set()
    for module in ROOT.glob("target/packages/goproxy/**/*.zip"):
        with ZipFile(module) as archive:
            folders = {name.rpartition("/")[0] for name in archive.namelist() if name.endswith(".go")}
        packaged |= {re.sub(r"@[^/]+", "", folder) for folder in folders}
    assert named_in_docs(r"github\.com/ponos-dev/ponos-go(?:/\w+)*") <= packaged


@pytest.mark.parametrize(
    ("package", "page"), [("*.whl", "/METADATA"), ("goproxy/**/ponos-go/@v/*.zip", "/README.md")]
)
def test_the_links_of_a_readme_work_outside_the_repository(package: str, page: str) -> None:
    with ZipFile(next(ROOT.glob(f"target/packages/{package}"))) as archive:
        [text] = [archive.read(name).decode() for name in archive.namelist() if name.endswith(page)]
    paths = re.findall(r"\]\(https://github.com/ponos-dev/ponos/blob/v[^/]+/([^#)]+)", text)
    assert paths
    assert all((ROOT / path).exists() for path in paths)
    assert "](../" not in text


@pytest.mark.tier("long")
def test_go_leaves_the_names_of_sqlite_to_the_program() -> None:
    library = max(ROOT.glob("bindings-go/lib/*/libponos.a"), key=lambda path: path.stat().st_mtime)
    prefixes = re.findall(rb"\0_?(ponos_|)sqlite3_open_v2\0", library.read_bytes())
    assert set(prefixes) == {b"ponos_"}


def test_node_has_each_entry_point() -> None:
    names = sorted(named_in_docs(r"@ponos/ponos(?:/\w+)*"))
    program = f"for (const name of {json.dumps(names)}) require.resolve(name)"
    subprocess.run(
        ["node", "--input-type=commonjs", "--eval", program], cwd=ROOT / "target/installed/node", check=True
    )


def test_python_has_each_module() -> None:
    names = named_in_docs(r"(?m)^(?:from|import) (ponos(?:\.\w+)*)")
    names |= {
        f"ponos.{extra}" for extra in re.findall(r"ponos\[(\w+)\]", (ROOT / "docs/tracing.md").read_text())
    }
    assert [name for name in names if not importlib.util.find_spec(name)] == []


def refusal(packages: Path) -> str:
    command = [sys.executable, str(ROOT / "tools/packaging/limits.py"), str(packages)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert bool(done.returncode) == bool(done.stderr)
    return done.stderr


@pytest.mark.parametrize(
    ("name", "limit"),
    [
        ("ponos-1.whl", 100),
        ("linux-arm64/ponos-1.whl", 100),
        ("ponos-1.tar.gz", 100),
        ("npm/ponos-1.tgz", 100),
        ("ponos-1.crate", 10),
        ("ponos-1.jar", 2_000),
    ],
)
def test_an_upload_over_its_limit_is_refused(tmp_path: Path, name: str, limit: int) -> None:
    path = tmp_path / name
    path.parent.mkdir(exist_ok=True)
    with path.open("wb") as sparse:
        sparse.truncate(limit * MB)
        assert refusal(tmp_path) == ""
        sparse.truncate(limit * MB + 1)
        assert path.name in refusal(tmp_path)


@pytest.mark.parametrize(
    ("sizes", "destinations"),
    [([99] * 3, []), ([126], ["a repository on GitHub"]), ([99] * 6, ["a Go module"])],
)
def test_the_libraries_of_go_count_unpacked(
    tmp_path: Path, sizes: list[int], destinations: list[str]
) -> None:
    folder = tmp_path / "goproxy/module/@v"
    folder.mkdir(parents=True)
    with ZipFile(folder / "v1.zip", "w") as archive:
        for number, size in enumerate(sizes):
            archive.writestr(f"{number}.a", b"")
            # Only the archive's directory is read.
            archive.getinfo(f"{number}.a").file_size = size * MB
    assert re.findall(r"the limit for (.*) is", refusal(tmp_path)) == destinations
