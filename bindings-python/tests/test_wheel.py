"""What the wheel says about itself, and what it carries beside its code."""

import json
import subprocess
import sys
from importlib.metadata import distribution

import pytest
from ponos import _ponos
from ponos_testing.paths import ROOT

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("wheel")]


def read(name: str) -> str:
    text = distribution("ponos").read_text(name)
    assert text is not None, f"the wheel has no {name}"
    return text


def test_it_has_its_licence_and_the_notices_of_what_is_linked_in() -> None:
    assert distribution("ponos").metadata.get_all("License-File") == ["LICENSE", "THIRD-PARTY-NOTICES.txt"]
    assert read("licenses/LICENSE") == (ROOT / "LICENSE").read_text()
    notices = read("licenses/THIRD-PARTY-NOTICES.txt")
    assert "\npyo3 " in notices and "Mozilla Public License" in notices


def test_its_bill_of_materials_names_crates_and_no_folders() -> None:
    text = read("sboms/ponos.cyclonedx.json")
    names = {component["name"] for component in json.loads(text)["components"]}
    assert {"pyo3", "tokio"} <= names and names.isdisjoint({"napi", "proptest"})
    assert str(ROOT) not in text and "file:" not in text


def test_its_library_runs_on_the_glibc_that_its_tag_names() -> None:
    def problems(glibc: str) -> str:
        command = [sys.executable, str(ROOT / "tools/packaging/glibc.py"), glibc, _ponos.__file__]
        return subprocess.run(command, capture_output=True, text=True, check=False).stderr

    assert "-abi3-manylinux_2_28_" in read("WHEEL")
    assert problems("2.28") == ""
    assert "of glibc 2.14" in problems("2.12")


def test_its_library_has_no_unwinder_of_its_own() -> None:
    """With one, the end of a daemon thread can crash: test_exit.py sees that in some runs only."""
    symbols = subprocess.check_output(["readelf", "--wide", "--dyn-syms", _ponos.__file__], text=True)
    assert "UND _Unwind_Resume@GCC_" in symbols
