"""The guides show the files that the other tests run."""

import re

import pytest
from ponos_testing.pages import blocks
from ponos_testing.paths import ROOT

pytestmark = pytest.mark.tier("ci")


def test_the_guide_shows_the_manifest_of_the_example():
    manifest = (ROOT / "examples/kubernetes/worker.yaml").read_text()
    assert blocks("docs/kubernetes-workers.md", "yaml") == [manifest]


@pytest.mark.parametrize("file", ["pom.xml", "build.gradle.kts"])
def test_the_example_for_spring_boot_depends_on_this_version(file):
    [version] = re.findall(r'(?m)^version = "(.*)"', (ROOT / "Cargo.toml").read_text())
    text = (ROOT / "examples/spring-boot" / file).read_text()
    assert re.findall(r"(?::ponos:|>ponos</artifactId>\s*<version>)([\d.]+)", text) == [version]
