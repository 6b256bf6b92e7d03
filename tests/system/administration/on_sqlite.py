"""A deployment on a SQLite file."""

import sqlite3
import stat
from contextlib import closing

from deployment import Deployment
from ponos_testing.processes import ponos_command


def connect(file):
    return closing(sqlite3.connect(file, timeout=60, isolation_level=None))


class OnSqlite(Deployment):
    def __init__(self, folder, start, *, shares_file=False):
        self.start = start
        self.file = folder / "ponos.db"
        self.copy = folder / "copy.db"
        self.url = f"sqlite:///{self.file}"
        self.own_tables = self.file if shares_file else folder / "shop.db"
        self.file.touch(0o600)
        self.open().close()
        with connect(self.own_tables) as connection:
            connection.execute("CREATE TABLE orders (key)")

    def beside(self, suffix):
        return self.file.with_name(self.file.name + suffix)

    def remove(self, *suffixes):
        for suffix in suffixes:
            self.beside(suffix).unlink()

    def back_up(self):
        ended = ponos_command("backup", self.copy, "--url", self.url)
        assert ended.returncode == 0, ended.stderr

    def check_neighbour(self):
        """Rule 3."""
        with connect(self.file) as connection:
            assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        with connect(self.own_tables) as connection:
            assert (
                {key for (key,) in connection.execute("SELECT key FROM orders")}
                == self.said("ordered")
                != set()
            )

    def check_rights(self):
        """Rule 5: nobody may use a file beside the database who may not use that."""
        allowed = stat.S_IMODE(self.file.stat().st_mode)
        for suffix in ("-wal", "-shm", "-lock"):
            assert stat.S_IMODE(self.beside(suffix).stat().st_mode) & ~allowed == 0
