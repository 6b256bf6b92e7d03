"""The test's side of `disk.c`, and the check of a file by another SQLite."""

import signal
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from ponos_testing.processes import Process


class Disk:
    """Processes that are started with `environment` have `file` on this disk."""

    def __init__(self, folder: Path, library: Path) -> None:
        self.folder = folder
        self.file = folder / "data/app.db"
        self.environment = {"LD_PRELOAD": str(library), "DISK": str(folder)}
        (folder / "flushes").touch()

    def flushes(self) -> int:
        return (self.folder / "flushes").stat().st_size

    def keep_flushed(self) -> Path:
        """Returns the file that a power cut would leave from now on."""
        (self.folder / "flushed").mkdir()
        return self.folder / "flushed" / self.file.name

    @contextmanager
    def full(self) -> Iterator[None]:
        (self.folder / "full").touch()
        yield
        (self.folder / "full").unlink()

    def stop_in_flush(self, process: Process) -> bool:
        """Lets a process run into its next flush, and stops it there, while it holds the file. False if it ends first."""
        # A running process may stop as soon as the file exists, and SIGCONT would undo that very stop.
        was_stopped = process.is_stopped()
        (self.folder / f"stop-{process.pid}").touch()
        if was_stopped:
            process.child.send_signal(signal.SIGCONT)
        return process.wait_until_stopped()


def url_of(file: Path, query: str = "") -> str:
    return f"sqlite:///{file}?{query}".removesuffix("?")


def sql(file: Path, statement: str) -> list[tuple]:
    with closing(sqlite3.connect(file, isolation_level=None)) as connection:
        return connection.execute(statement).fetchall()


def assert_sound(file: Path) -> None:
    assert sql(file, "PRAGMA integrity_check") == [("ok",)]
    assert sql(file, "SELECT name FROM sqlite_schema"), "an empty file passes any check"
