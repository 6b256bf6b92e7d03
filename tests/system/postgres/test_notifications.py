"""Notifications cost the database's other users nothing, and no client depends on them."""

import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import ponos.sync
import psycopg
import pytest
from observed import finding
from ponos_testing.ports import free_port
from ponos_testing.postgres import PgBouncer
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS, real_time_bound, until

#: A server lets one transaction at a time hold this lock, from just before its commit until that has ended.
NOTIFY_LOCKS = "SELECT pid FROM pg_locks WHERE locktype = 'object' AND classid = 'pg_database'::regclass"
WAITING_FOR_REPLICA = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'"


def listen(db, endings):
    listener = endings.enter_context(db.connect())
    listener.execute(f"LISTEN ponos_{db.schema}")
    return listener


def heard_by(db, listener):
    """The texts of all notifications up to now."""
    db.rows(f"NOTIFY ponos_{db.schema}, 'the end'")
    texts = []
    for notification in listener.notifies(timeout=HANG_SECONDS):
        if notification.payload == "the end":
            return texts
        texts.append(notification.payload)
    raise AssertionError("the last notification has not arrived")


def add_requests(db, connection):
    task = db.value("SELECT ponos.enqueue('jobs', 'send', 'x')", on=connection)
    db.rows("SELECT ponos.signal('jobs', %s, 'go', 'x')", task, on=connection)
    db.rows("SELECT ponos.publish('events', 'topic', 'x', codec => 'bytes')", on=connection)
    db.rows("SELECT ponos.once(%s)", task, on=connection)


def test_a_transaction_of_the_user_sends_no_notification_and_can_be_prepared(db, endings):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs")
    listener = listen(db, endings)
    with db.connect() as connection:
        connection.execute("BEGIN")
        add_requests(db, connection)
        # Postgres refuses this after a NOTIFY on any channel.
        connection.execute("PREPARE TRANSACTION 'order'")
        connection.execute("COMMIT PREPARED 'order'")
    assert db.value("SELECT count(*) FROM ponos.requests") == 3
    assert heard_by(db, listener) == []


def test_a_batch_has_one_notification_and_that_has_no_data(db, client, endings):
    pool = client.pool("jobs")
    listener = listen(db, endings)
    pool.enqueue_many("send", [b"private"] * 300)
    client.map("notes").set("private", b"private" * 2000)
    texts = heard_by(db, listener)
    assert 1 <= len(texts) <= 6
    assert all(re.fullmatch("[0-9a-f *]{0,100}", text) for text in texts), texts


def test_a_commit_for_more_objects_than_a_notification_can_name_is_announced(db, client, endings):
    listener = listen(db, endings)
    db.rows("SELECT ponos.publish('s' || n, 't', 'x', codec => 'bytes') FROM generate_series(1, 500) n")
    client.map("notes").set("key", b"")
    until(lambda: any(text.endswith(" *") for text in heard_by(db, listener)), "a notification for all")
    assert len(client.objects().objects) == 501


def test_the_users_writes_and_notifications_do_not_wait_for_a_commit_of_ponos(own_db):
    db = own_db()
    db.rows("CREATE TABLE orders (id integer)")
    with ponos.sync.open(db.url()) as one, ponos.sync.open(db.url()) as other, ThreadPoolExecutor() as calls:
        pools = [client.pool("jobs") for client in (one, other)]
        # A replica that is missing holds each commit at the point where it would wait for the disk.
        db.server.change("synchronous_standby_names", "missing")
        until(lambda: stalls(db, calls, pools[0]), "a commit that waits")
        enqueued = [calls.submit(pool.enqueue, "send", b"") for pool in pools]
        try:
            until(
                lambda: (
                    len(
                        db.rows(
                            "SELECT FROM pg_stat_activity WHERE wait_event IN ('SyncRep', 'transactionid')"
                        )
                    )
                    > 1
                ),
                "both clients",
            )
            assert set(db.rows(NOTIFY_LOCKS)) & set(db.rows(WAITING_FOR_REPLICA)) == set()
            with db.transaction() as connection:
                connection.execute(f"SET LOCAL lock_timeout = '{HANG_SECONDS // 3}s'")
                connection.execute("SET LOCAL synchronous_commit = local")
                connection.execute("INSERT INTO orders VALUES (1)")
                add_requests(db, connection)
                connection.execute("NOTIFY orders")
            assert db.rows(WAITING_FOR_REPLICA)
        finally:
            db.server.change("synchronous_standby_names", "")
        for call in enqueued:
            call.result()


def stalls(db, calls, pool):
    """The server begins to wait for its replica a moment after the setting has changed."""
    call = calls.submit(pool.enqueue, "send", b"")
    until(lambda: call.done() or db.rows(WAITING_FOR_REPLICA), "the commit")
    return not call.done()


def do_some_of_everything(url):
    with ponos.sync.open(url) as one, ponos.sync.open(url) as other:
        copy = other.map("notes")
        one.map("notes").set("key", b"value")
        until(lambda: copy.get("key") == b"value", "the change")
        with other.pool("jobs").work({"echo": lambda job: job.payload}):
            assert one.pool("jobs").enqueue("echo", b"x").result(timeout=HANG_SECONDS) == b"x"
        return finding(one, "notifications")


@pytest.mark.parametrize("sessions", [1, 4])
def test_behind_a_pooler_clients_poll_say_so_and_leave_nothing_in_its_sessions(db, endings, caplog, sessions):
    pooler = endings.enter_context(PgBouncer(db.server, sessions))
    caplog.set_level("INFO")
    ponos.enable_logging("info")
    endings.callback(ponos.enable_logging, "warn")
    found = do_some_of_everything(db.url(pooler))
    assert (found.severity, "listen_url" in found.remedy) == ("warning", True)
    until(lambda: "this client polls" in caplog.text, "the line in the log")
    state = """
        SELECT pg_listening_channels() UNION ALL SELECT name FROM pg_prepared_statements
        UNION ALL SELECT name FROM pg_cursors WHERE name <> ''
        UNION ALL SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN ('application_name', 'client_encoding')
        UNION ALL SELECT locktype FROM pg_locks WHERE locktype = 'advisory'"""
    # Open transactions take all the sessions of the pooler.
    for _ in range(sessions):
        connection = endings.enter_context(psycopg.connect(pooler.url))
        assert connection.execute(state).fetchall() == []


def test_a_busy_pooler_does_not_pass_for_a_direct_connection_or_keep_a_listener(db, endings):
    pooler = endings.enter_context(PgBouncer(db.server, 3, "server_round_robin = 1"))
    with ExitStack() as transactions:
        for _ in range(3):
            transactions.enter_context(psycopg.connect(pooler.url)).execute("SELECT")
    with ponos.sync.open(db.url(pooler)) as client:
        assert finding(client, "notifications").severity == "warning"
    for _ in range(3):
        connection = endings.enter_context(psycopg.connect(pooler.url))
        assert connection.execute("SELECT pg_listening_channels()").fetchall() == []


def test_with_listen_url_notifications_arrive_behind_a_pooler(db, endings):
    pooler = endings.enter_context(PgBouncer(db.server))
    assert do_some_of_everything(db.url(pooler, listen_url=db.server.url)).severity == "ok"


@pytest.mark.parametrize("victim", [0, 1, 2])
def test_a_client_whose_connection_is_ended_listens_again_and_misses_nothing(db, victim):
    writers_url = db.url(application_name="writer")
    with ponos.sync.open(db.url(listen_url=db.server.url)) as client, ponos.sync.open(writers_url) as writer:
        copy = client.map("notes")
        until(lambda: len(db.sessions()) == 3 and listeners(db), "a listener")
        before = db.sessions()
        db.rows("SELECT pg_terminate_backend(%s, 60000)", before[victim])
        writer.map("notes").set("key", b"value")
        until(lambda: copy.get("key") == b"value", "the change")
        until(lambda: len(db.sessions()) == 3 and listeners(db), "a new listener")
        until(lambda: finding(client, "notifications").severity == "ok", "its first use")


def listeners(db):
    """With `listen_url`, a client marks only that session, once it listens."""
    question = "SELECT pid FROM pg_stat_activity JOIN pg_locks USING (pid) WHERE application_name = %s AND locktype = 'advisory'"
    return [pid for (pid,) in db.rows(question, db.schema)]


def test_a_listener_that_falls_silent_delays_no_task_for_good(db):
    writers_url = db.url(application_name="writer")
    with ponos.sync.open(db.url(listen_url=db.server.url)) as client, ponos.sync.open(writers_url) as writer:
        _notes = client.map("notes")
        (listener,) = until(lambda: listeners(db), "a listener")
        with db.frozen([listener]), client.pool("jobs").work({"echo": lambda job: job.payload}):
            for _ in range(3):
                began = time.monotonic()
                assert writer.pool("jobs").enqueue("echo", b"x").result(timeout=HANG_SECONDS) == b"x"
                print(f"a task has taken {time.monotonic() - began:.2f} s")
                real_time_bound(time.monotonic() - began, 2)


def test_an_idle_producer_sends_nothing_and_a_worker_sends_heartbeats(db, client):
    def last_statements():
        return db.rows(
            "SELECT pid, query_start FROM pg_stat_activity WHERE application_name = %s ORDER BY pid",
            db.schema,
        )

    def is_silent():
        before = last_statements()
        # Longer than each pause between polls.
        time.sleep(35 if IS_FULL else 2.5)
        return last_statements() == before

    pool = client.pool("jobs", lease=1.0)
    pool.enqueue("send", b"")
    client.stream("events").publish("topic", b"")
    until(is_silent, "silence")
    with pool.work({"other": lambda job: b""}):
        last_commit = "SELECT max(number) FROM ponos.commits"
        first = db.value(last_commit)
        until(lambda: db.value(last_commit) >= first + 3, "heartbeats")


def test_a_client_works_while_its_listen_url_is_out_of_reach(db):
    assert (
        do_some_of_everything(db.url(listen_url=db.server.url.replace("ponos@", "nobody@"))).severity
        == "warning"
    )
    assert (
        do_some_of_everything(db.url(listen_url=f"postgres://127.0.0.1:{free_port()}")).severity == "warning"
    )


def test_work_goes_on_while_the_queue_of_notifications_is_full(db, own_db):
    if db.rows("SELECT FROM pg_settings WHERE name = 'max_notify_queue_pages'") == []:
        pytest.skip("it needs Postgres 17: before that, the queue has 8 GB")
    db = own_db("max_notify_queue_pages=64")
    with ponos.sync.open(db.url()) as earlier, db.connect() as stalled:
        stalled.execute("LISTEN other")
        stalled.execute("BEGIN")
        with pytest.raises(psycopg.errors.ProgramLimitExceeded):
            for _ in range(200):
                db.rows("SELECT pg_notify('other', repeat('x', 7000))")
        assert earlier.map("counts").incr("n").value == 1
        assert "full" in do_some_of_everything(db.url()).message
