"""Saves what the installed release stores on Redis, SQLite and Postgres, and its export of the scope `shop`. `make record` runs it."""

import sys
import tempfile
from pathlib import Path

import fixture
import ponos.sync
import saved_postgres


def save_sqlite(copy: Path) -> None:
    """A backup is one compact file, also of a writer that was killed."""
    with tempfile.TemporaryDirectory() as folder:
        url = f"sqlite:///{folder}/app.db"
        fixture.fill(url, sys.executable)
        with ponos.sync.open(url) as client:
            client.backup(copy)


def main() -> None:
    data = fixture.RELEASES / f"{ponos.__version__}.json"
    export = data.with_suffix(".ponos")
    sqlite = data.with_suffix(".db")
    postgres = data.with_suffix(".dump")
    if data.exists():
        print(f"{data.name}: kept, because what a release has stored does not change")
        return
    fixture.RELEASES.mkdir(exist_ok=True)
    export.unlink(missing_ok=True)
    sqlite.unlink(missing_ok=True)
    save_sqlite(sqlite)
    saved_postgres.save(postgres)
    with fixture.running() as server:
        fixture.fill(server.url, sys.executable)
        keys = server.dump()
        with ponos.sync.open(server.url) as client:
            client.export_scope("shop", export)
    fixture.save(keys, data)
    print(f"{data.name}, {export.name}, {sqlite.name} and {postgres.name}: {len(keys)} keys")


if __name__ == "__main__":
    main()
