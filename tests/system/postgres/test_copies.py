"""Copies of a database and of a process."""

import sys
from pathlib import Path

import ponos.sync
import psycopg
import pytest
from observed import metric
from ponos_testing.postgres import run
from ponos_testing.programs import postgres_bin
from ponos_testing.waiting import HANG_SECONDS, until


def dump(db):
    file = db.server.folder / f"{db.schema}.dump"
    run(postgres_bin() / "pg_dump", "--format=custom", "--schema", db.schema, "--file", file, db.server.url)
    return file


def restore_only_the_data(db, file, *options):
    tables = "SELECT string_agg(format('%%I.%%I', schemaname, tablename), ',') FROM pg_tables WHERE schemaname = %s"
    db.rows(f"TRUNCATE {db.value(tables, db.schema)}")
    run(postgres_bin() / "pg_restore", "--data-only", *options, "--dbname", db.server.url, file)


def test_a_dump_has_the_waiting_requests_and_they_run_once_on_another_server(db, own_db):
    # The ids of transactions in the dump are far ahead of those of the new server.
    db.rows("DO $$ BEGIN FOR n IN 1 .. 2000 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$")
    with db.transaction() as late, ponos.sync.open(db.url()) as client:
        pool = client.pool("jobs")
        ids = [db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=late), pool.enqueue("echo", b"x").id]
    ids.append(db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')"))
    assert db.value("SELECT count(*) FROM ponos.requests") == 2
    restored = own_db()
    restored.schema = db.schema
    run(postgres_bin() / "pg_restore", "--exit-on-error", "--dbname", restored.server.url, dump(db))
    ids.append(restored.value("SELECT ponos.enqueue('jobs', 'echo', 'x')"))
    with ponos.sync.open(restored.url(migrate="false")) as client:
        pool = client.pool("jobs")
        with pool.work({"echo": lambda job: job.payload}):
            ids.append(restored.value("SELECT ponos.enqueue('jobs', 'echo', 'x')"))
            assert [pool.task(id).result(timeout=HANG_SECONDS) for id in ids] == [b"x"] * 5
        assert pool.info().kinds[0].started_total == 5


@pytest.mark.parametrize("options", [["--single-transaction"], [], ["--jobs=3"]])
def test_only_the_data_of_a_dump_with_waiting_requests_is_restored(db, options):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs").enqueue("echo", b"x")
    waiting = db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')")
    restore_only_the_data(db, dump(db), *options)
    with ponos.sync.open(db.url()) as client:
        pool = client.pool("jobs")
        with pool.work({"echo": lambda job: job.payload}):
            assert pool.task(waiting).result(timeout=HANG_SECONDS) == b"x"


def test_a_restore_under_a_running_client_is_reported_and_its_copies_follow(db, client):
    notes = client.map("notes")
    notes.set("kept", b"")
    file = dump(db)
    notes.set("lost", b"")
    run(postgres_bin() / "pg_restore", "--clean", "--single-transaction", "--dbname", db.server.url, file)
    until(lambda: list(notes) == ["kept"], "the restored state")
    assert metric(client.metrics(), "losses_total") >= 1
    notes.set("new", b"")


def test_a_forked_child_has_its_own_connections_and_leaves_those_of_its_parent_alone(db, start):
    process = start([sys.executable, Path(__file__).with_name("forking.py"), db.url()])
    process.wait_for("opened")
    sessions = db.wait_for_both_sessions()
    process.tell()
    assert process.wait_for("counted") == ["7"]
    assert len(process.said("refused")) == 3
    until(lambda: db.sessions() == sessions, "only the sessions of the parent")
    process.finish()


def test_the_requests_of_a_dump_are_not_loaded_into_tables_in_use(db, client):
    client.pool("jobs")
    with pytest.raises(psycopg.errors.UniqueViolation, match="cannot be restored"):
        db.rows("INSERT INTO ponos.inbox (xid, object, fields, data) VALUES (3, '', '{}', '')")


def test_the_requests_of_a_dump_are_not_loaded_into_an_unused_copy(db):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs").enqueue("echo", b"x")
    restore_only_the_data(db, dump(db))
    with pytest.raises(psycopg.errors.UniqueViolation, match="cannot be restored"):
        db.rows("INSERT INTO ponos.inbox (xid, object, fields, data) VALUES (3, '', '{}', '')")
