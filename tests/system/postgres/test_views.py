"""The views `tasks` and `counts` say what the library says."""

import re
import threading
from collections import Counter

import ponos.sync
import psycopg
import pytest
from ponos_testing.paths import ROOT
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")

STATES = ["queued", "delayed", "running", "waiting", "retrying", "parked", "done", "dead", "cancelled"]
NAMES = ["plain", "ü'\"\\%.:;~ 😀", "~" * 200]


@pytest.fixture
def filled(client):
    """A pool with a task in each state for each name, which is its tenant and a part of its id. Returns it and the ids."""
    pool = client.scope("shop").pool("jobs")
    release = threading.Event()
    handlers = {
        "echo": lambda job: b"result",
        "fail": lambda job: 1 / 0,
        "hang": lambda job: release.wait(HANG_SECONDS) and b"",
        "wait": lambda job: job.wait("approval"),
    }
    with pool.work(handlers, concurrency=16):
        try:
            yield pool, add_tasks(pool)
        finally:
            release.set()


def add_tasks(pool):
    ids = {}
    for name in NAMES:
        ways = [
            ("queued", name, {"priority": 200, "key": name, "headers": {"long": "x" * 200}}),
            ("queued", "later", {"key": name, "headers": {f"h{n}": "x" * 100 for n in range(100)}}),
            ("delayed", "echo", {"delay": 3600.0}),
            ("running", "hang", {}),
            ("waiting", "wait", {}),
            ("retrying", "fail", {"retries": 1, "retry_after": 3600.0}),
            ("parked", "fail", {"retries": 0, "park": True, "key": "parked"}),
            ("done", "echo", {}),
            ("dead", "fail", {"retries": 0}),
            ("cancelled", "later", {}),
        ]
        for number, (state, kind, options) in enumerate(ways):
            task = pool.enqueue(
                kind, b"\x00\xffpayload", tenant=name, task_id=name[:199] + str(number), **options
            )
            if state == "cancelled":
                task.cancel()
            ids[task.id] = state
    for id, state in ids.items():
        until(lambda id=id, state=state: pool.task(id).info().state == state, f"{id} to be {state}")
    return ids


def seconds(moment):
    return moment and pytest.approx(moment.timestamp(), abs=0.002)


def test_the_view_of_tasks_agrees_with_the_library_in_each_state(db, filled):
    pool, ids = filled
    rows = db.rows(
        "SELECT id, scope, pool, kind, tenant, key, state, priority, attempts, created, due, ended, error, payload, result FROM ponos.tasks"
    )
    assert sorted(row[0] for row in rows) == sorted(ids)
    for (
        id,
        scope,
        name,
        kind,
        tenant,
        key,
        state,
        priority,
        attempts,
        created,
        due,
        ended,
        error,
        payload,
        result,
    ) in rows:
        info = pool.task(id).info()
        assert (scope, name, kind, tenant, key, state) == (
            "shop",
            "jobs",
            info.kind,
            info.tenant,
            info.key,
            info.state,
        )
        assert (priority, attempts, seconds(created)) == (info.priority, info.starts, info.enqueued), state
        assert (seconds(due), seconds(ended)) == (info.due, info.ended), state
        assert error == info.error, state
        assert (payload, result) == ((None, b"result") if state == "done" else (b"\x00\xffpayload", None)), (
            state
        )


def test_the_view_of_counts_agrees_with_the_library_and_with_the_view_of_tasks(db, filled):
    pool, _ = filled
    counts = {
        (kind, state): tasks
        for kind, state, tasks in db.rows("SELECT kind, state, tasks FROM ponos.counts WHERE tasks <> 0")
    }
    of_library = Counter(
        {(kind.kind, state): getattr(kind, state) for kind in pool.info().kinds for state in STATES}
    )
    assert counts == +of_library
    assert counts == Counter(db.rows("SELECT kind, state FROM ponos.tasks"))


def test_a_request_is_in_the_views_before_a_client_has_taken_it(db):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs")
    id = db.value("SELECT ponos.enqueue('jobs', 'send', 'x', tenant => 'acme')")
    for state in ("submitted", "queued"):
        assert db.rows("SELECT id, pool, kind, tenant, state FROM ponos.tasks") == [
            (id, "jobs", "send", "acme", state)
        ]
        assert db.rows("SELECT * FROM ponos.counts WHERE tasks > 0") == [("jobs", "jobs", "send", state, 1)]
        db.apply_requests()


def test_other_data_is_not_taken_for_tasks(db, client):
    client.map("jobs").set("job", b"\xff")
    client.stream("jobs").publish("topic", b"\xff")
    client.pool("gone").enqueue("send", b"")
    client.destroy_pool("gone")
    pool = client.pool("jobs")
    pool.schedule("nightly", "send", b"", cron="0 3 * * *", paused=True)
    pool.limit_tenant("acme", running=1)
    task = pool.enqueue("send", b"")
    assert db.rows("SELECT id FROM ponos.tasks") == [(task.id,)]
    assert db.rows("SELECT * FROM ponos.counts WHERE tasks > 0") == [("jobs", "jobs", "send", "queued", 1)]


def test_batches_residents_and_dependent_tasks_are_counted_as_the_library_counts_them(db, client):
    pool = client.pool("jobs")
    pool.enqueue_batch("part", [b"1", b"2"], "end", b"3")
    pool.enqueue("next", b"4", after=[pool.enqueue("first", b"5").id])
    pool.dispatch("cart", "ann", b"6")
    found = {(task.id, task.kind, task.state) for task in pool.find().tasks}
    assert set(db.rows("SELECT id, kind, state FROM ponos.tasks")) == found
    assert sorted(db.rows("SELECT payload FROM ponos.tasks")) == [(b"%d" % n,) for n in range(1, 7)]


def test_counting_reads_no_task(db, client):
    client.pool("jobs").enqueue_many("send", [b""] * 1000)
    rows_read = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relid = 'ponos.rows'::regclass"
    db.rows("ANALYZE ponos.rows")
    with db.transaction() as connection:
        assert db.value("SELECT sum(tasks) FROM ponos.counts", on=connection) == 1000
        assert db.value(rows_read, on=connection) < 50


def test_the_lookups_agree_with_the_view_in_each_state(db, filled):
    pool, ids = filled
    pool.limit_key("held", running=0)
    pool.enqueue("echo", b"", key="held", at_once=2)
    pool.enqueue("later", b"", after=[pool.enqueue("later", b"", key=NAMES[0], tenant=NAMES[0]).id])
    rows = db.rows("SELECT * FROM ponos.tasks")
    for state in STATES:
        found = db.rows("SELECT * FROM ponos.tasks_in('jobs', %s, scope => 'shop')", state)
        assert Counter(found) == Counter(row for row in rows if row[6] == state), state
    for id in ids:
        assert db.rows("SELECT * FROM ponos.task('jobs', %s, scope => 'shop')", id) == [
            row for row in rows if row[2] == id
        ]
    assert db.rows("SELECT * FROM ponos.tasks_in('jobs', 'queued')") == []


def test_a_lookup_reads_only_its_tasks_also_in_a_pool_with_parts(db, client):
    pool = client.pool("jobs", parts=2)
    tasks = [pool.enqueue("send", b"", key=str(number)) for number in range(4)]
    pool.enqueue_many("send", [b""] * 1000)
    for task in tasks:
        task.cancel()
    rows_read = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relid = 'ponos.rows'::regclass"
    with db.transaction() as connection:
        cancelled = db.rows("SELECT id FROM ponos.tasks_in('jobs', 'cancelled')", on=connection)
        assert sorted(cancelled) == sorted((task.id,) for task in tasks)
        assert len(db.rows("SELECT FROM ponos.tasks_in('jobs', 'queued', most => 3)", on=connection)) == 3
        assert db.value("SELECT state FROM ponos.task('jobs', %s)", tasks[0].id, on=connection) == "cancelled"
        assert db.value(rows_read, on=connection) < 100


@pytest.mark.parametrize(
    ("call", "advice"), [("task('jobs', 'order-7')", "whole id"), ("tasks_in('jobs', 'failed')", "dead")]
)
def test_a_wrong_lookup_says_what_it_needs(db, client, call, advice):
    with pytest.raises(psycopg.errors.InvalidParameterValue, match=advice):
        db.rows(f"SELECT * FROM ponos.{call}")


def test_the_statements_of_the_guide_run(db, client):
    guide = (ROOT / "docs/postgres.md").read_text()
    grant, counts, dead, one = "".join(re.findall(r"(?s)```sql\n(.*?)```", guide)).splitlines()
    role, login = db.add_role("web")
    client.pool("mails").enqueue("send", b"ann")
    db.rows(grant.replace("shop_web", role))
    assert db.rows(counts) == [("send", "queued", 1)]
    assert db.rows(dead) == db.rows(one) == []
    with db.connect(login) as connection:
        assert db.value("SELECT ponos.enqueue('mails', 'send', 'bob')", on=connection).startswith("t.")


def test_a_diverged_workflow_has_its_own_state(db, client):
    step = ["charge"]

    def order(job):
        job.once(step[0], lambda: b"")
        step[0] = "charge card"
        job.postpone(0.01)

    pool = client.pool("jobs")
    with pool.work({"order": order}, defaults={"order": {"workflow": True}}):
        task = pool.enqueue("order", b"")
        until(lambda: task.info().state == "diverged", "the stop")
        assert db.rows("SELECT state, error FROM ponos.tasks") == [("diverged", task.info().error)]
        for state, found in [("diverged", [(task.id,)]), ("waiting", []), ("running", [])]:
            assert db.rows("SELECT id FROM ponos.tasks_in('jobs', %s)", state) == found
