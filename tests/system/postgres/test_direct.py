"""A plain enqueue is acknowledged by its own insert. The views and every client show its task before the applier has taken it."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager

import ponos.sync
import pytest
from ponos_testing.waiting import HANG_SECONDS, until
from relay import Relay

pytestmark = pytest.mark.tier("ci")

COLUMNS = "scope, pool, id, kind, tenant, key, state, priority, attempts, due, ended, error, payload, result"


@pytest.fixture
def worker(db):
    with ponos.sync.open(db.url()) as client, client.pool("jobs").work({"echo": lambda job: job.payload}):
        yield client


@contextmanager
def no_commits(db):
    """The lock lets clients insert. It begins just after a commit, so the turn is not vacant."""
    with db.connect() as connection, connection.transaction():
        last = db.value("SELECT max(number) FROM ponos.commits")
        until(
            lambda: db.value("SELECT max(number) FROM ponos.commits") > last, "a commit", poll_seconds=0.005
        )
        db.rows("LOCK ponos.rows IN SHARE MODE", on=connection)
        yield


@pytest.mark.parametrize(
    "options", [{}, {"tenant": "ü'", "key": "a", "priority": 7, "delay": 3600.0, "headers": {"h": "x" * 300}}]
)
def test_the_views_show_a_request_as_they_show_its_task_later(db, worker, client, options):
    pool = client.pool("jobs")
    with no_commits(db):
        task = pool.enqueue("send", b"\x00\xffpayload", **options)
        assert db.value("SELECT count(*) FROM ponos.inbox") == 1
        early = (
            db.rows(f"SELECT {COLUMNS} FROM ponos.tasks"),
            db.rows("SELECT * FROM ponos.counts WHERE tasks > 0"),
        )
        assert db.rows(f"SELECT {COLUMNS} FROM ponos.task('jobs', %s)", task.id) == early[0]
        assert db.rows(f"SELECT {COLUMNS} FROM ponos.tasks_in('jobs', %s)", early[0][0][6]) == early[0]
        assert db.rows("SELECT * FROM ponos.requests") == []
    until(lambda: not db.rows("SELECT FROM ponos.inbox"), "the applier")
    assert early == (
        db.rows(f"SELECT {COLUMNS} FROM ponos.tasks"),
        db.rows("SELECT * FROM ponos.counts WHERE tasks > 0"),
    )


def test_a_reader_finds_a_task_that_nobody_has_applied(db, worker, client):
    role, login = db.add_role("reader")
    db.rows("SELECT ponos.grant_to(%s, 'reader')", role)
    pool = client.pool("jobs")
    with ponos.sync.open(db.url(login=login)) as reader:
        seen = reader.pool("jobs", inspect=True)
        with no_commits(db):
            task = pool.enqueue("send", b"x")
            assert seen.task(task.id).info().state == "queued"
            assert [kind.queued for kind in seen.info().kinds if kind.kind == "send"] == [1]


@pytest.mark.parametrize("whose", ["kind", "tenant", "key"])
def test_a_limit_of_another_client_refuses_the_next_task(db, worker, client, whose):
    pool = client.pool("jobs")
    pool.enqueue("other", b"")
    getattr(worker.pool("jobs"), f"limit_{whose}")("name", waiting=1)
    pool.enqueue("name", b"", tenant="name", key="name")
    with pytest.raises(ponos.LimitedError):
        pool.enqueue("name", b"", tenant="name", key="name")


def test_a_large_payload_is_compressed_with_lz4(db, worker, client):
    task = client.pool("jobs").enqueue("echo", b"word " * 20_000)
    assert task.result(timeout=HANG_SECONDS) == b"word " * 20_000
    assert db.rows(
        "SELECT DISTINCT pg_column_compression(value) FROM ponos.rows WHERE length(value) > 50000"
    ) == [("lz4",)]


def test_a_lost_answer_adds_no_second_task_after_the_first_is_deleted(db, worker):
    with (
        ThreadPoolExecutor() as calls,
        closing(Relay(db.server)) as relay,
        ponos.sync.open(db.url(relay)) as far,
    ):
        pool, seen = far.pool("jobs"), worker.pool("jobs")
        relay.loses_answer_to = b"the payload"
        call = calls.submit(pool.enqueue, "echo", b"the payload")
        until(lambda: seen.delete_where(state="done").matched, "the end of the task")
        relay.loses_answer_to, relay.is_silent = None, False
        relay.drop_clients()
        assert db.rows("SELECT FROM ponos.tasks WHERE id = %s", call.result(HANG_SECONDS).id) == []


def test_an_insert_that_was_settled_as_lost_stores_nothing_later(db, worker):
    deadline = db.value("SELECT ponos.clock() + 600000")
    insert = """SELECT (ponos.add_direct_requests(ponos.run(), %s, %s, '{}', '{}', true, '{o}', '{0}', '{d}'))[1]"""
    settle = "SELECT ponos.settle_insert(%s, %s)"
    until(lambda: db.value(insert, deadline, 1) == 0, "an applier")
    assert [db.value(settle, deadline, receipt) for receipt in (1, 2, 1, 2)] == [True, False, True, False]
    assert db.value(insert, deadline, 2) == -1
    assert db.value(settle, deadline - 1_200_000, 3) is None


def test_the_requests_of_one_pool_are_found_without_those_of_another(db, worker, client):
    client.pool("other")
    with no_commits(db):
        db.rows("SELECT ponos.enqueue('other', 'send', n) FROM generate_series(1, 3) n")
        first, last = db.rows("SELECT min(id), max(id) FROM ponos.inbox")[0]
        waiting = "SELECT * FROM ponos.waiting_requests(%s, 0, %s)"
        assert db.rows(waiting, b"other\0wother", False) == [(first, last)]
        assert db.rows(waiting, b"other\0wother", True) == [(None, None)]
        assert db.rows(waiting, b"jobs\0wjobs", False) == [(None, None)]


def test_the_role_of_a_worker_may_call_the_whole_insert(db, worker):
    role, login = db.add_role("web")
    db.rows("SELECT ponos.grant_to(%s, 'worker')", role)
    call = "CALL ponos.submit_direct_requests(%s, %s, %s, '{}', '{}', true, '{o}', '{0}', '{d}')"
    run, deadline = db.rows("SELECT ponos.run(), ponos.clock() + 600000")[0]
    with db.connect(login) as connection:
        until(lambda: db.value(call, run, deadline, 1, on=connection)[0] == 0, "an applier")
        assert db.value("SELECT ponos.settle_insert(%s, 1)", deadline, on=connection)
        db.rows("SELECT ponos.waiting_requests('o', 0, true)", on=connection)
