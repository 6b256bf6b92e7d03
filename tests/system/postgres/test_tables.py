"""The rows that a statement reads depend neither on dead rows nor on statistics, and the tables stay small."""

import time

import ponos.sync
import pytest
from observed import finding
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS, until

ECHO = {"echo": lambda job: job.payload}
#: The most rows that a search of a table may read on average. One that walks over dead or foreign rows reads ever more.
ROWS_FOR_A_SEARCH = 5


def run_one_by_one(db, count):
    """Each task has commits of its own, so each leaves dead versions of the pool's hot rows, and dead rows in both inboxes."""
    with ponos.sync.open(db.url()) as worker, ponos.sync.open(db.url()) as producer:
        pool = producer.pool("jobs")
        with worker.pool("jobs").work(ECHO):
            for _ in range(count):
                db.rows("SELECT ponos.enqueue('jobs', 'echo', 'x')")
                assert pool.enqueue("echo", b"x").result(timeout=HANG_SECONDS) == b"x"


def wasteful(after, before=None):
    """The tables whose searches have read many rows, with the average."""
    averages = {}
    for table, (searches, rows) in after.items():
        earlier_searches, earlier_rows = (before or {}).get(table, (0, 0))
        averages[table] = round((rows - earlier_rows) / max(searches - earlier_searches, 1), 1)
    print(averages)
    return {table: rows for table, rows in averages.items() if rows > ROWS_FOR_A_SEARCH}


@pytest.mark.parametrize("has_written", [pytest.param(False, marks=pytest.mark.tier("full")), True])
def test_searches_do_not_read_the_dead_rows_that_an_old_snapshot_keeps(db, has_written):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs")
    with db.transaction("repeatable read") as old:
        db.rows("SELECT ponos.enqueue('jobs', 'echo', 'x')" if has_written else "SELECT", on=old)
        run_one_by_one(db, 2500 if IS_FULL else 60)
        reads = db.reads()
    assert reads["rows"][0] > 500
    assert wasteful(reads) == {}


@pytest.mark.tier("long")
@pytest.mark.parametrize("has_written", [False, True])
def test_the_check_names_the_session_whose_snapshot_keeps_dead_rows(own_db, has_written):
    db = own_db()

    def after_vacuum():
        db.rows("VACUUM ponos.rows")
        return finding(client, "vacuum")

    with ponos.sync.open(db.url()) as client:
        pool = client.pool("jobs")
        with db.transaction("read committed" if has_written else "repeatable read") as old:
            db.rows("SELECT pg_current_xact_id()" if has_written else "SELECT", on=old)
            with pool.work(ECHO, concurrency=64):
                for _ in range(4):
                    pool.task(pool.enqueue_many("echo", [b""] * 1000).tasks[-1]).result(timeout=HANG_SECONDS)
            with db.transaction("repeatable read") as bystander:
                db.rows("SELECT", on=bystander)
                until(lambda: "snapshot" in after_vacuum().message, "the warning")
                assert f"session {old.info.backend_pid} " in after_vacuum().message
        until(lambda: after_vacuum().severity == "ok", "the end of the warning")


def test_plans_that_were_made_for_empty_tables_suit_full_ones(db):
    rows = 1_000_000 if IS_FULL else 20_000
    with ponos.sync.open(db.url()) as client, db.connect() as user:
        user.execute(f"SET application_name = {db.schema}")
        pool = client.pool("jobs")
        for (table,) in db.rows("SELECT tablename FROM pg_tables WHERE schemaname = %s", db.schema):
            db.rows(f"VACUUM ANALYZE ponos.{table}")
        enqueue = "SELECT ponos.enqueue('jobs', 'echo', 'x')"
        with pool.work(ECHO):
            # A session keeps a plan after five runs.
            for _ in range(8):
                pool.task(db.value(enqueue, on=user)).result(timeout=HANG_SECONDS)
            # They stand for the rows of other objects, and are far cheaper to make.
            db.rows(
                "INSERT INTO ponos.rows SELECT 1000000, 1, int8send(n), NULL, '' FROM generate_series(1, %s::bigint) n",
                rows,
            )
            db.rows(
                "INSERT INTO ponos.markers SELECT now() + '1 day', n, '' FROM generate_series(1, %s) n", rows
            )
            db.rows(
                "SELECT count(ponos.enqueue('jobs', 'later', 'x')) FROM generate_series(1, %s)",
                rows // 20,
                on=user,
            )
            db.wait_for_requests()
            for _ in range(20):
                pool.task(db.value(enqueue, on=user)).result(timeout=HANG_SECONDS)
    reads = db.reads()
    print(reads)
    assert reads["rows"][1] < rows
    assert reads["markers"][1] < rows
    scanned = "SELECT relname FROM pg_stat_user_tables WHERE schemaname = %s AND seq_tup_read > 100 AND relname <> 'inbox'"
    assert db.rows(scanned, db.schema) == []
    # Each request is found, read and deleted. The test's own wait reads it too.
    assert (
        db.value("SELECT idx_tup_fetch FROM pg_stat_user_tables WHERE relid = 'ponos.inbox'::regclass")
        < 10 * rows // 20
    )


def size(db):
    question = "SELECT sum(pg_total_relation_size(relid)) FROM pg_stat_user_tables WHERE schemaname = %s"
    return int(db.value(question, db.schema))


def work_for_a_round(db, client):
    pool = client.pool("jobs", slots=1)
    db.rows("SELECT ponos.enqueue('jobs', 'echo', repeat('x', 500)) FROM generate_series(1, 50)")
    pool.enqueue_many("echo", [b"x" * 500] * 50)
    db.wait_for_requests()
    until(lambda: (kind := pool.info().kinds[0]).done_total == kind.enqueued_total, "the end of the tasks")
    until(lambda: pool.info().kinds[0].done <= 50, "the removal of old tasks")
    stream = client.stream("events", max_len=10)
    # Old commits are deleted by every 32nd one.
    for _ in range(32):
        stream.publish("topic", b"x" * 500)


def test_the_tables_stop_growing_under_steady_work(db, client):
    sizes = []
    with client.pool("jobs", slots=1).work(ECHO, keep_done=10):
        for _ in range(7):
            work_for_a_round(db, client)
            # This stands for the ten seconds for which commits are kept.
            db.rows(
                "UPDATE ponos.commits SET stored_time = 0 WHERE number < (SELECT max(number) FROM ponos.commits)"
            )
            db.rows("VACUUM ponos.rows, ponos.commits, ponos.messages, ponos.batches, ponos.inbox")
            sizes.append(size(db))
    print(sizes)
    assert sizes[-1] <= 1.2 * sizes[2]
    assert db.value("SELECT count(*) FROM ponos.commits") < 150
    assert db.value("SELECT count(*) FROM ponos.rows") < 300


@pytest.mark.tier("full")  # a soak
def test_autovacuum_alone_keeps_the_tables_small(own_db):
    db = own_db("autovacuum_naptime=1")
    sizes = []
    with ponos.sync.open(db.url()) as client, client.pool("jobs", slots=1).work(ECHO, keep_done=10):
        for _ in range(6):
            end = time.monotonic() + 15
            while time.monotonic() < end:
                work_for_a_round(db, client)
            sizes.append(size(db))
    print(sizes)
    assert sizes[-1] <= 1.5 * sizes[2]


def test_markers_that_have_expired_are_deleted(db, client):
    db.rows("SELECT ponos.once('old', keep => '1 microsecond'), ponos.once('new')")
    counts = client.map("counts")
    for _ in range(257):
        counts.incr("n")
    assert db.rows("SELECT task_id FROM ponos.markers") == [("new",)]


def test_each_table_has_a_primary_key_so_a_publication_of_all_tables_breaks_nothing(db, client, endings):
    keyless = """
        SELECT relname FROM pg_class c WHERE relnamespace = %s::regnamespace AND relkind = 'r'
        AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)"""
    assert db.rows(keyless, db.schema) == []
    db.rows("CREATE PUBLICATION everything FOR ALL TABLES")
    endings.callback(db.rows, "DROP PUBLICATION everything")
    run_one_by_one(db, 2)


def test_the_check_sees_that_vacuum_is_off_for_one_table(own_db):
    db = own_db("autovacuum=on")
    with ponos.sync.open(db.url()) as client:
        db.rows("ALTER TABLE ponos.inbox SET (autovacuum_enabled = off)")
        assert "autovacuum is off for a table" in finding(client, "vacuum").message
