"""A large load of one pool holds up no other, and a client costs the server only as much as it does."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor

import ponos.sync
import pytest
from ponos_testing.waiting import HANG_SECONDS, until

ECHO = {"echo": lambda job: job.payload}


def test_a_producer_has_one_connection_and_listens_only_once_it_waits_for_a_result(db, client):
    db.rows("CREATE TABLE ponos.listened (channel text)")
    db.rows("""
        CREATE FUNCTION ponos.note_channels() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO ponos.listened SELECT pg_listening_channels() WHERE current_setting('application_name') <> 'worker';
            RETURN NEW;
        END $$""")
    for table in ("batches", "commits"):
        db.rows(f"CREATE TRIGGER note BEFORE INSERT ON ponos.{table} EXECUTE FUNCTION ponos.note_channels()")
    with ponos.sync.open(db.url(application_name="worker")) as other, other.pool("jobs").work(ECHO):
        pool = client.pool("jobs")
        task = pool.enqueue("echo", b"x")
        client.stream("events").publish("topic", b"")
        pool.info()
        until(lambda: len(db.sessions()) == 1, "one session")
        assert db.rows("SELECT FROM ponos.listened") == []
        assert task.result(timeout=HANG_SECONDS) == b"x"
        db.wait_for_both_sessions()
        until(lambda: pool.enqueue("echo", b"") and db.rows("SELECT FROM ponos.listened"), "a listener")


@pytest.mark.usefixtures("client")
def test_a_client_works_if_the_server_has_room_for_one_connection(db):
    role, login = db.add_role("web")
    db.rows("SELECT ponos.grant_to(%s, 'worker')", role)
    db.rows(f"ALTER ROLE {role} CONNECTION LIMIT 1")
    with ponos.sync.open(db.url(login=login)) as web:
        task = web.pool("jobs").enqueue("echo", b"x")
        with web.pool("jobs").work(ECHO):
            assert task.result(timeout=HANG_SECONDS) == b"x"


def test_workers_whose_default_is_serializable_make_no_transaction_of_the_user_fail(db):
    url = db.url(options="-c default_transaction_isolation=serializable")
    with ponos.sync.open(url) as client, client.pool("jobs").work(ECHO):
        for _ in range(5):
            with db.transaction("serializable") as connection:
                for _ in range(2):
                    db.rows("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=connection)
                    client.pool("jobs").enqueue("echo", b"").result(timeout=HANG_SECONDS)
        db.wait_for_requests()
        assert db.value("SELECT sum(tasks) FROM ponos.counts") == 20


def test_a_task_starts_in_the_commit_that_adds_it(db, client):
    with (
        ponos.sync.open(db.url()) as first,
        first.pool("other").work(ECHO),
        ponos.sync.open(db.url()) as second,
        second.pool("jobs").work(ECHO),
    ):
        db.rows("CREATE TABLE ponos.states (id text, state text)")
        db.rows("""
            CREATE FUNCTION ponos.note_states() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN INSERT INTO ponos.states SELECT id, state FROM ponos.tasks; RETURN NULL; END $$""")
        db.rows("CREATE TRIGGER note AFTER INSERT ON ponos.rows EXECUTE FUNCTION ponos.note_states()")

        def stored_states():
            task = client.pool("jobs").enqueue("echo", b"")
            task.result(timeout=HANG_SECONDS)
            return {state for (state,) in db.rows("SELECT state FROM ponos.states WHERE id = %s", task.id)}

        until(lambda: stored_states() == {"running", "done"}, "a task that was never stored as queued")


def test_a_worker_whose_process_has_ended_gets_no_task(db, client, start):
    program = """if True:
        import sys, ponos.sync
        with ponos.sync.open(sys.argv[1]).pool("jobs").work({"echo": lambda job: b""}):
            sys.stdin.read()"""
    pool = client.pool("jobs")
    with client.pool("other").work(ECHO):
        worker = start([sys.executable, "-c", program, db.url(application_name="mortal")])
        for _ in range(3):
            pool.enqueue("echo", b"").result(timeout=HANG_SECONDS)
        worker.end()
        until(
            lambda: not db.rows("SELECT FROM pg_stat_activity WHERE application_name = 'mortal'"),
            "the end of its sessions",
        )
        assert pool.enqueue("echo", b"").info().state == "queued"


def test_the_requests_of_an_open_transaction_are_not_read(db):
    with ponos.sync.open(db.url()) as client:
        client.pool("import")
        client.pool("jobs")
    with db.transaction() as connection:
        db.rows("SELECT ponos.enqueue('import', 'row', n) FROM generate_series(1, 2000) n", on=connection)
        with ponos.sync.open(db.url()) as client, client.pool("jobs").work(ECHO):
            for _ in range(5):
                task = client.pool("jobs").task(db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')"))
                assert task.result(timeout=HANG_SECONDS) == b"x"
        assert db.reads()["inbox"][1] < 2000
    db.apply_requests()
    assert db.value("SELECT sum(tasks) FROM ponos.counts WHERE pool = 'import'") == 2000


def test_a_request_overtakes_a_large_transaction_of_another_pool(db):
    with ponos.sync.open(db.url()) as client:
        client.pool("import")
        client.pool("jobs")
    db.rows("SELECT ponos.enqueue('import', 'row', 'row ' || n) FROM generate_series(1, 1500) n")
    db.rows("SELECT ponos.enqueue('jobs', 'echo', 'the late one')")
    db.apply_requests()
    version = "SELECT min(version) FROM ponos.rows WHERE position(%s IN value) > 0"
    assert db.value(version, b"the late one") == db.value(version, b"row 1") < db.value(version, b"row 1500")


def test_large_payloads_are_spread_over_commits(db, client, endings):
    pool = client.pool("images", lease=60)
    pool.pause()
    with ThreadPoolExecutor(8) as calls:
        tasks = list(calls.map(lambda _: pool.enqueue("resize", os.urandom(900_000)), range(12)))
    for _ in range(6):
        other = endings.enter_context(ponos.sync.open(db.url()))
        endings.enter_context(other.pool("images", lease=60).work({"resize": lambda job: b""}))
    pool.resume()
    for task in tasks:
        task.result(timeout=HANG_SECONDS)
    sizes = db.rows("SELECT sum(length(data)) FROM ponos.messages GROUP BY number")
    sizes += db.rows("SELECT sum(length(value)) FROM ponos.rows GROUP BY version")
    assert max(sizes) < (3 << 20,)
