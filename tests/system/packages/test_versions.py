"""The tree has one version, each release is on record, and the docs name releases by number."""

import re

import pytest
from listing import ROOT, version
from main import SURFACES

pytestmark = pytest.mark.tier("ci")

NUMBER = r"(\d+\.\d+\.\d+)"
GO_MODULE = rf"ponos-go\S* v{NUMBER}"
UNLISTED_SURFACES = {"0.2.0": {"django", "features", "sql"}, "0.3.0": {"django"}}
PLACES = {
    "package.json": rf'"version": "{NUMBER}"',
    "bindings-node/package.json": rf'"version": "{NUMBER}"',
    "bindings-kotlin/pom.xml": rf"ponos</artifactId>\s*<version>{NUMBER}",
    "bindings-kotlin/README.md": rf"(?::ponos:|<version>){NUMBER}",
    "bindings-go/otelponos/go.mod": GO_MODULE,
    "tests/programs/drivers/go/go.mod": GO_MODULE,
    "tests/system/monitoring/go/go.mod": GO_MODULE,
    "docs/install.md": rf"ponos-{NUMBER}",
    "CHANGELOG.md": rf"\A# [^#]*## {NUMBER}",
}


@pytest.mark.parametrize("file", PLACES)
def test_a_file_has_the_version_of_the_workspace(file: str) -> None:
    assert set(re.findall(PLACES[file], (ROOT / file).read_text())) == {version()}


def releases() -> set[str]:
    return set(re.findall(rf"(?m)^## {NUMBER}$", (ROOT / "CHANGELOG.md").read_text()))


def test_only_the_version_of_the_tree_may_be_unreleased() -> None:
    headings = set(re.findall(r"(?m)^## (\d.*)$", (ROOT / "CHANGELOG.md").read_text()))
    assert headings - releases() <= {f"{version()} (unreleased)", "0.1.0 preview"}


def test_an_unreleased_version_has_no_record() -> None:
    """`make record` keeps a file that exists, so an early record would lack what is added after it."""
    listed = {folder.name for folder in ROOT.glob("tests/records/api/*.*.*")}
    stored = {file.stem for file in ROOT.glob("tests/records/data/*")}
    assert listed | stored <= releases()


def test_the_guide_has_the_commit_of_each_earlier_release() -> None:
    named = re.findall(rf"(?m)^\| {NUMBER} \| `[0-9a-f]+` \|", (ROOT / "docs/upgrading.md").read_text())
    # A release cannot name its own commit, and a later commit must have another version.
    assert set(named) == releases() - {version()}


def test_each_release_lists_every_surface() -> None:
    for release in releases() - {"0.1.0"}:
        listed = {file.stem for file in ROOT.glob(f"tests/records/api/{release}/*.txt")}
        assert set(SURFACES) - listed == UNLISTED_SURFACES.get(release, set()), "run make record"


def test_each_release_is_on_record() -> None:
    # The record of 0.1.0 is filed under its commits and formats.
    released = releases() - {"0.1.0"}
    assert released
    for release in released:
        for file in (
            f"api/{release}/rust.txt",
            f"data/{release}.json",
            f"data/{release}.ponos",
        ):
            assert (ROOT / "tests/records" / file).exists(), "run make record"
    # 0.2.0 has neither SQLite nor Postgres.
    for release in released - {"0.2.0"}:
        for suffix in ("db", "dump"):
            assert (ROOT / f"tests/records/data/{release}.{suffix}").exists(), "run make record"


def test_the_docs_name_the_commit_of_a_release_once() -> None:
    commits = re.findall(r"\| `([0-9a-f]{7,})` \|", (ROOT / "docs/upgrading.md").read_text())
    pages = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]
    assert commits
    for commit in commits:
        places = [page.name for page in pages for _ in re.findall(commit, page.read_text())]
        assert places == ["upgrading.md"], commit
