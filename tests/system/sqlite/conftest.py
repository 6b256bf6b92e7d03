"""A file in a folder of its own, the disk that it is on, and processes that end with their test."""

import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

pytest.register_assert_rewrite("disk", "ponos_testing.ledger", "ponos_testing.processes")

from disk import Disk, url_of
from launch import HERE
from ponos_testing.paths import SUPPORT
from ponos_testing.processes import Process, starter


@pytest.fixture
def file(tmp_path: Path) -> Iterator[Path]:
    folder = tmp_path / "data"
    folder.mkdir()
    yield folder / "app.db"
    # Some files are large, and pytest keeps the folders of several runs.
    shutil.rmtree(folder)


@pytest.fixture
def url(file: Path) -> str:
    return url_of(file)


@pytest.fixture(scope="session")
def disk_library(tmp_path_factory: pytest.TempPathFactory) -> Path:
    if sys.platform != "linux" or not Path("/proc/self/fd").exists():
        pytest.skip("disk.c needs Linux and its /proc")
    library = tmp_path_factory.mktemp("disk") / "disk.so"
    subprocess.run(
        ["cc", "-std=gnu23", "-shared", "-fPIC", "-Wall", "-o", library, HERE / "disk.c"], check=True
    )
    return library


@pytest.fixture
def disk(file: Path, tmp_path: Path, disk_library: Path) -> Disk:
    return Disk(tmp_path, disk_library)


@pytest.fixture
def start(file: Path, tmp_path: Path) -> Iterator[Callable[..., Process]]:
    imports = {"PYTHONPATH": str(SUPPORT)}
    with starter(tmp_path) as start:
        yield lambda command, on=None: start(command, imports | (on.environment if on else {}))
