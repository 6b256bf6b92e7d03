"""The ways in which saved data reaches an engine. Each takes a version and an empty folder, and gives the URL of the engine."""

import itertools
import shutil
import tempfile
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import cache
from pathlib import Path

import fixture
import ponos.sync
import saved_postgres

Version = int | str
Source = Callable[[Version, Path], AbstractContextManager[str]]
#: The export of each scope, and what its engine has reported about it.
Exports = dict[str, tuple[bytes, ponos.Transfer]]

FIRST_WITH_SQL = "0.3.0"


def sqlite_in(folder: Path) -> str:
    return f"sqlite:///{folder}/app.db"


def export_all(url: str) -> Exports:
    exports = {}
    with ponos.sync.open(url) as client, tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "scope.ponos")
        for scope in sorted({each.scope for each in client.objects().objects}):
            exported = client.export_scope(scope, file)
            exports[scope] = file.read_bytes(), exported
            file.unlink()
    return exports


def import_all(exports: Exports, url: str) -> None:
    with ponos.sync.open(url) as client, tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "scope.ponos")
        for scope, (data, exported) in exports.items():
            file.write_bytes(data)
            assert client.import_scope(scope, file) == exported


@cache
def exports_of(source: Source, version: Version) -> Exports:
    with tempfile.TemporaryDirectory() as folder, source(version, Path(folder)) as url:
        return export_all(url)


def import_saved_export(version: Version, url: str) -> None:
    with ponos.sync.open(url) as client:
        client.import_scope("shop", fixture.RELEASES / f"{version}.ponos")


@contextmanager
def redis(version: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        server.restore(fixture.load(version))
        yield server.url


@contextmanager
def migrated_redis(version: Version, folder: Path) -> Iterator[str]:
    """Only Redis can migrate the streams of format 1 and the pools of format 2. It does when a program opens them."""
    with redis(version, folder) as url:
        with ponos.sync.open(url) as client:
            for each in client.objects().objects:
                scope = client.scope(each.scope)
                if (version, each.kind) == (1, "stream"):
                    scope.stream(each.name, codec=ponos.json if each.scope == "shop" else ponos.text)
                elif (version, each.kind) == (2, "pool"):
                    scope.pool(each.name, codec=ponos.json, slots=4)
        yield url


@contextmanager
def export_on_redis(version: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        # The export also has the scopes of the parts, such as `shop#0of3~27`.
        server.restore({key: value for key, value in fixture.load(version).items() if "{shop" not in key})
        import_saved_export(version, server.url)
        yield server.url


@contextmanager
def export_on_sqlite(version: Version, folder: Path) -> Iterator[str]:
    others = {
        scope: export for scope, export in exports_of(migrated_redis, version).items() if scope != "shop"
    }
    import_all(others, sqlite_in(folder))
    import_saved_export(version, sqlite_in(folder))
    yield sqlite_in(folder)


@contextmanager
def redis_to_sqlite(version: Version, folder: Path) -> Iterator[str]:
    import_all(exports_of(migrated_redis, version), sqlite_in(folder))
    yield sqlite_in(folder)


@contextmanager
def redis_to_sqlite_and_back(version: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        import_all(exports_of(redis_to_sqlite, version), server.url)
        yield server.url


@contextmanager
def redis_to_memory(version: Version, folder: Path) -> Iterator[str]:
    url = f"memory://{folder.name}"
    # The data lasts as long as a client is open.
    with ponos.sync.open(url):
        import_all(exports_of(migrated_redis, version), url)
        yield url


@contextmanager
def sqlite(release: Version, folder: Path) -> Iterator[str]:
    shutil.copy(fixture.RELEASES / f"{release}.db", folder / "app.db")
    yield sqlite_in(folder)


@contextmanager
def sqlite_to_redis(release: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        import_all(exports_of(sqlite, release), server.url)
        yield server.url


@contextmanager
def redis_to_postgres(version: Version, folder: Path) -> Iterator[str]:
    url = saved_postgres.empty_schema()
    import_all(exports_of(migrated_redis, version), url)
    yield url


@contextmanager
def redis_to_postgres_and_back(version: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        import_all(exports_of(redis_to_postgres, version), server.url)
        yield server.url


@contextmanager
def postgres(release: Version, folder: Path) -> Iterator[str]:
    url = saved_postgres.empty_database()
    saved_postgres.restore(fixture.RELEASES / f"{release}.dump", url)
    yield url


@contextmanager
def postgres_to_redis(release: Version, folder: Path) -> Iterator[str]:
    with fixture.running() as server:
        import_all(exports_of(postgres, release), server.url)
        yield server.url


def opened(formats: tuple[int, ...], since: str) -> list[tuple[Version, Source]]:
    """The sources that open a saved file as it is: for these formats of Redis, and for the releases from `since` on."""
    releases = fixture.releases(since)
    return [
        *itertools.product(formats, [redis]),
        *itertools.product(releases, [redis, export_on_redis, export_on_sqlite]),
        *itertools.product(with_sql(releases), [sqlite, postgres]),
    ]


def moved(formats: tuple[int, ...], since: str) -> list[tuple[Version, Source]]:
    """The sources that first move the same data to another engine, by an export of this version."""
    releases = fixture.releases(since)
    moves = [
        redis_to_sqlite,
        redis_to_sqlite_and_back,
        redis_to_postgres,
        redis_to_postgres_and_back,
        redis_to_memory,
    ]
    return [
        *itertools.product(formats, [redis_to_sqlite]),
        *itertools.product(releases, moves),
        *itertools.product(with_sql(releases), [sqlite_to_redis, postgres_to_redis]),
    ]


def with_sql(releases: list[str]) -> list[str]:
    return [release for release in releases if release in fixture.releases(FIRST_WITH_SQL)]
