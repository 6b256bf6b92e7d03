"""The guides show the files that the other tests run."""

import re

import pytest
from ponos_testing.pages import blocks
from ponos_testing.paths import ROOT

SHOWN = [
    ("docs/frameworks.md", "ts", "examples/nestjs/src/*.ts"),
    ("docs/frameworks.md", "kotlin", "examples/spring-boot/src/main/kotlin/*.kt"),
    ("docs/kubernetes-workers.md", "yaml", "examples/kubernetes/*.yaml"),
]


@pytest.mark.parametrize(("page", "language", "pattern"), SHOWN)
def test_each_block_is_a_file_of_an_example(page, language, pattern):
    shown = set(blocks(page, language))
    assert shown
    assert shown <= {file.read_text() for file in ROOT.glob(pattern)}


@pytest.mark.parametrize("file", ["pom.xml", "build.gradle.kts"])
def test_the_example_for_spring_boot_depends_on_this_version(file):
    [version] = re.findall(r'(?m)^version = "(.*)"', (ROOT / "Cargo.toml").read_text())
    text = (ROOT / "examples/spring-boot" / file).read_text()
    assert re.findall(r"(?::ponos:|>ponos</artifactId>\s*<version>)([\d.]+)", text) == [version]
