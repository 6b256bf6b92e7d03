"""What the tests of each language have to offer, and how a binding is changed in a copy."""

import enum
import re
import shutil
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from commands import ROOT, Ended, NoAnswer
from mutant import Mutant, Test

HANG_SECONDS = 300


class Verdict(enum.Enum):
    """How a test has ended, with the word that the report has for its mutant."""

    PASSED = "MISSED"
    FAILED = "noticed"
    HUNG = "hung"
    NOT_RUN = "NOT RUN"


class Suite(ABC):
    """The tests of one language."""

    @abstractmethod
    def can_change(self, file: str) -> bool:
        """Whether its tests would run with a change of this file."""

    @abstractmethod
    def in_ci(self, tests: set[Test]) -> set[Test]:
        """Those of the tests that exist, and that `make test` or `make ci` runs."""

    @abstractmethod
    def prepared(self, mutant: Mutant | None) -> AbstractContextManager[None]:
        """Within this, tests run with the change, or with none. It leaves the tree as it was."""

    @abstractmethod
    def run_test(self, test: Test) -> Verdict:
        """Raises `NoAnswer` if the test does not run."""


class BindingSuite(Suite):
    """Changes a copy of a binding. The copy uses the native library that is built already."""

    #: The folder with the sources that a mutant may change.
    sources: str
    #: The other paths that the copy needs.
    copied: tuple[str, ...] = ()
    #: The paths that the copy shares with the tree, because they are large.
    linked: tuple[str, ...] = ()

    #: The root of the copy. It is always the same, because Go's cache knows a package by its path.
    copy = ROOT / "target/mutants"

    def can_change(self, file: str) -> bool:
        return Path(file).is_relative_to(self.sources)

    @contextmanager
    def prepared(self, mutant: Mutant | None) -> Iterator[None]:
        try:
            self._make_copy()
            if mutant is not None:
                (self.copy / mutant.file).write_text(mutant.changed_text(self.copy))
            self.build()
            yield
        finally:
            shutil.rmtree(self.copy, ignore_errors=True)

    @abstractmethod
    def build(self) -> None:
        """Compiles the copy."""

    def _make_copy(self) -> None:
        def linked_in(folder: str, names: list[str]) -> list[str]:
            return [name for name in names if str(Path(folder, name).relative_to(ROOT)) in self.linked]

        shutil.rmtree(self.copy, ignore_errors=True)  # a killed run leaves it
        shutil.copytree(ROOT / self.sources, self.copy / self.sources, ignore=linked_in)
        for path in self.copied:
            if (ROOT / path).is_dir():
                shutil.copytree(ROOT / path, self.copy / path)
            else:
                shutil.copy(ROOT / path, self.copy / path)
        for path in self.linked:
            if not (ROOT / path).exists():
                raise NoAnswer(f"there is no {path}: run `make develop`")
            (self.copy / path).symlink_to(ROOT / path)


def source_of(test: Test) -> str:
    """The text of a test's file, which is empty if there is none."""
    path = ROOT / test.program
    return path.read_text() if path.is_file() else ""


def read_verdict(test: Test, ended: Ended, passed: str, failed: str) -> Verdict:
    """Looks for two patterns in the output. The exit code would be the same for a skip, or for a broken fixture."""
    if ended.code is None:
        return Verdict.HUNG
    if re.search(failed, ended.output, re.MULTILINE):
        return Verdict.FAILED
    if ended.code == 0 and re.search(passed, ended.output, re.MULTILINE):
        return Verdict.PASSED
    raise NoAnswer(f"{test} did not run:\n{ended.output}")
