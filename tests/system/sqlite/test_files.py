"""Which file a URL means, and which files are refused."""

import shutil
import sqlite3
import struct
from contextlib import closing
from pathlib import Path

import ponos.sync
import pytest
from disk import assert_sound, sql, url_of
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("ci")

PAGE = 4096


def fill(url):
    with ponos.sync.open(url) as client:
        client.scope("shop").pool("jobs").enqueue_many("kind", [bytes(500)] * 100)


def files_in(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


def test_the_bundled_sqlite_has_no_race_between_a_checkpoint_and_a_writer(file, url):
    fill(url)
    (version,) = struct.unpack_from(">I", file.read_bytes(), 96)
    assert version >= 3_051_003


def test_after_the_last_close_the_file_alone_has_all_data(file, url, tmp_path):
    fill(url)
    moved = file.rename(tmp_path / "moved.db")
    with ponos.sync.open(url_of(moved)) as client:
        assert client.scope("shop").pool("jobs").info().kinds[0].queued == 100


def text(file):
    file.write_text("name,price\npen,2\n" * 100)


def another_database(file):
    sql(file, "CREATE TABLE users (name)")


def another_database_with_a_log(file):
    another_database(file)
    sql(file, "PRAGMA journal_mode = WAL")


def export(file):
    with ponos.sync.open("memory://") as client:
        client.scope("shop").map("counts").incr("n")
        client.export_scope("shop", file)


@pytest.mark.parametrize(
    ("write", "reason"),
    [
        (text, "is not a SQLite database"),
        (another_database, "database of another program"),
        (another_database_with_a_log, "database of another program"),
        (export, "ponos import"),
    ],
)
def test_a_foreign_file_is_refused_and_nothing_is_written(file, url, write, reason):
    write(file)
    before = file.read_bytes()
    with pytest.raises(ponos.InvalidError, match=reason) as raised:
        ponos.sync.open(url)
    assert str(file) in str(raised.value)
    assert file.read_bytes() == before
    assert files_in(file.parent) == [file.name]


def overwritten(data, start, length):
    return data[:start] + b"\xa5" * length + data[start + length :]


DAMAGES = {
    "cut in half": lambda data: data[: len(data) // PAGE // 2 * PAGE],
    "cut in its last page": lambda data: data[: -PAGE // 2],
    "cut in its first page": lambda data: data[:200],
    "cut in its header": lambda data: data[:80],
    "header overwritten": lambda data: overwritten(data, 0, 100),
    "schema overwritten": lambda data: overwritten(data, 100, PAGE - 100),
    "second page overwritten": lambda data: overwritten(data, PAGE, PAGE),
}


@pytest.mark.parametrize("damage", DAMAGES)
def test_a_damaged_file_is_refused_and_left_unchanged(file, url, damage):
    fill(url)
    damaged = DAMAGES[damage](file.read_bytes())
    file.write_bytes(damaged)
    with pytest.raises(ponos.PonosError, match="is damaged") as raised:
        ponos.sync.open(url)
    assert str(file) in str(raised.value)
    assert file.read_bytes() == damaged


def test_a_newer_format_is_refused_and_left_unchanged(file, url):
    fill(url)
    sql(file, "PRAGMA user_version = 99")
    before = file.read_bytes()
    with pytest.raises(ponos.InvalidError, match=r"has format 99.*upgrade ponos"):
        ponos.sync.open(url)
    assert file.read_bytes() == before


def test_a_file_that_gets_a_newer_format_while_it_is_open_takes_no_more_writes(file, url):
    with ponos.sync.open(url) as client:
        counts = client.map("counts")
        counts.incr("n")
        sql(file, "PRAGMA user_version = 99")
        with pytest.raises(ponos.InvalidError, match="has format 99") as raised:
            counts.incr("n")
        assert not raised.value.maybe_applied
        # The new number is only in the log so far.
        with pytest.raises(ponos.InvalidError, match="has format 99"):
            ponos.sync.open(url)


@pytest.mark.parametrize("name", ["app.db-wal", "app.db-shm", "app.db-lock"])
def test_no_write_is_lost_when_a_file_beside_the_database_is_deleted(file, url, name):
    with ponos.sync.open(url) as client:
        counts = client.map("counts")
        counts.incr("n")
        file.with_name(name).unlink()
        assert counts.incr("n").value == 2
        assert ponos_command("map", "get", "counts", "n", "--url", url).stdout.split()[:2] == ["value", "2"]
    assert_sound(file)


def test_a_file_that_is_deleted_while_in_use_takes_no_more_writes(file, url):
    with ponos.sync.open(url) as client:
        counts = client.map("counts")
        counts.incr("n")
        file.unlink()
        with pytest.raises(ponos.UnavailableError, match="was deleted, moved or replaced"):
            counts.get_latest("n")
        with pytest.raises(ponos.UnavailableError, match="was deleted, moved or replaced") as raised:
            counts.incr("n")
        assert not raised.value.maybe_applied


def test_a_new_file_in_the_place_of_a_deleted_one_has_nothing_of_it(file, url):
    with ponos.sync.open(url) as old:
        old.map("counts").incr("old")
        file.unlink()
        with ponos.sync.open(url) as new:
            counts = new.map("counts")
            counts.incr("new")
            old.close()
            counts.incr("new")
    with ponos.sync.open(url) as client:
        assert dict(client.map("counts")) == {"new": b"2"}
    assert_sound(file)


@pytest.fixture
def root(tmp_path, monkeypatch):
    """A folder with the working directory and the home of the test."""
    for folder in ("cwd/My Data", "home"):
        (tmp_path / folder).mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "cwd")
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    return tmp_path


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("sqlite://app.db", "cwd/app.db"),
        ("sqlite:app.db", "cwd/app.db"),
        ("sqlite://../app.db", "app.db"),
        ("sqlite:///./app.db", "cwd/app.db"),
        ("sqlite://~/app.db", "home/app.db"),
        ("sqlite:///~/app.db", "home/app.db"),
        ("sqlite://My Data/grüße #1.db", "cwd/My Data/grüße #1.db"),
        ("sqlite://My%20Data/app.db?sync=normal", "cwd/My Data/app.db"),
        ("sqlite://{root}/app.db", "app.db"),
        ("sqlite:///{root}/app.db", "app.db"),
    ],
)
def test_a_path_means_the_file_that_its_author_expects(root, written, meant):
    ponos.sync.open(written.format(root=root)).close()
    assert [name for name in files_in(root) if name.endswith(".db")] == [meant]


def test_three_slashes_create_no_file_where_a_relative_path_may_be_meant(root):
    relative = Path(*root.parts[1:])
    relative.mkdir(parents=True)
    with pytest.raises(ponos.InvalidError, match="three slashes") as raised:
        ponos.sync.open(f"sqlite://{root}/app.db")
    assert f"sqlite://./{relative}/app.db or sqlite:///{root}/app.db" in str(raised.value)
    assert files_in(root) == []


@pytest.mark.parametrize(
    ("written", "reason"),
    [
        ("sqlite://missing/app.db", "has no folder"),
        ("sqlite://My Data", "is a folder"),
        ("sqlite://app.db?create=false", "does not exist"),
        ("sqlite://app.db?sync=off", '"full" or "normal"'),
        ("sqlite://", "needs a file"),
        ("sqlite:///:memory:", "use memory://"),
    ],
)
def test_a_wrong_url_is_refused_and_creates_nothing(root, written, reason):
    with pytest.raises(ponos.InvalidError, match=reason):
        ponos.sync.open(written)
    assert files_in(root) == []


def test_a_client_keeps_its_file_when_the_working_directory_changes(root, monkeypatch):
    with ponos.sync.open("sqlite://app.db") as client:
        monkeypatch.chdir(root / "home")
        assert client.map("counts").incr("n").value == 1
    assert files_in(root / "home") == []


def test_a_link_and_its_target_are_one_database(root):
    with ponos.sync.open("sqlite://app.db") as direct:
        (root / "home/link.db").symlink_to(root / "cwd/app.db")
        with ponos.sync.open("sqlite://~/link.db") as linked:
            assert [client.map("counts").incr("n").value for client in (direct, linked)] == [1, 2]
    assert files_in(root / "home") == ["link.db"]


@pytest.mark.parametrize(
    "command", ["ls", "doctor", "backup copy.db", "map set counts n 1", "import shop missing.ponos"]
)
def test_the_command_creates_no_file_at_a_mistyped_path(root, command):
    ended = ponos_command(*command.split(), "--url", "sqlite://typo.db")
    assert ended.returncode != 0
    assert "does not exist" in ended.stdout + ended.stderr or "missing.ponos" in ended.stderr
    assert files_in(root) == []


def test_the_command_creates_a_file_for_an_import(root):
    export(root / "shop.ponos")
    ended = ponos_command("import", "shop", root / "shop.ponos", "--url", "sqlite://new.db")
    assert ended.returncode == 0, ended.stderr
    with ponos.sync.open("sqlite://new.db?create=false") as client:
        assert dict(client.scope("shop").map("counts")) == {"n": b"1"}


@pytest.mark.parametrize(
    "written", ["sqlite://app.db", "sqlite:My%20Data/app.db?sync=normal", "sqlite:///./app.db"]
)
def test_an_app_has_one_file_wherever_its_first_call_is_made(root, monkeypatch, written):
    app = ponos.App(written, "jobs")
    with ponos.sync.open(written) as client:
        monkeypatch.chdir(root / "home")
        app.open_sync().client.map("counts").incr("n")
        app.close_sync()
        assert client.map("counts").incr("n").value == 2
    assert files_in(root / "home") == []


def test_two_files_of_one_url_are_warned_of(root, monkeypatch, caplog):
    with ponos.sync.open("sqlite://app.db"):
        monkeypatch.chdir(root / "home")
        with ponos.sync.open("sqlite://app.db"):
            until(lambda: "one url has opened two files" in caplog.text, "the warning")


def test_a_copy_by_the_backup_api_is_refused_beside_an_old_log(file, url, tmp_path):
    with ponos.sync.open(url) as client:
        with closing(sqlite3.connect(file)) as live, closing(sqlite3.connect(tmp_path / "copy")) as copy:
            live.backup(copy)
        client.map("counts").incr("n")
        log = Path(f"{file}-wal").read_bytes()
    Path(f"{file}-wal").write_bytes(log)
    shutil.copyfile(tmp_path / "copy", file)
    with pytest.raises(ponos.InvalidError, match="belong to an earlier file"):
        ponos.sync.open(url)


def test_a_transaction_of_another_library_in_this_process_keeps_its_lock(file, url):
    fill(url)
    with closing(sqlite3.connect(file, isolation_level=None)) as own:
        own.execute("CREATE TABLE orders (id)")
        own.execute("BEGIN IMMEDIATE")
        for _ in range(2):
            with ponos.sync.open(url) as client:
                counts = client.map("counts")
                with pytest.raises((ponos.UnavailableError, ponos.TimeoutError)):
                    counts.incr("n")


def test_a_lone_producer_reports_the_task_that_a_restore_in_place_has_lost(file, url, caplog):
    with (
        ponos.sync.open(url) as client,
        closing(sqlite3.connect(file)) as live,
        closing(sqlite3.connect(":memory:")) as copy,
    ):
        pool = client.pool("jobs")
        live.backup(copy)
        pool.enqueue("send", b"")
        copy.backup(live)
        until(lambda: "has lost acknowledged writes" in caplog.text, "the warning")
