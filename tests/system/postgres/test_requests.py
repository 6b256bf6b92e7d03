"""The functions `enqueue`, `publish` and `signal` of SQL: their arguments, their errors, and what becomes of a request."""

import time

import ponos.sync
import psycopg
import pytest
from observed import finding, metric
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")

ECHO = {"echo": lambda job: job.payload}


@pytest.fixture
def pool(client):
    return client.pool("jobs")


def enqueue(db, arguments="", payload="'x'"):
    return db.value(f"SELECT ponos.enqueue('jobs', 'echo', {payload}{arguments and ', '}{arguments})")


def refusals(db):
    db.apply_requests()
    return db.rows("SELECT id, refused FROM ponos.requests ORDER BY id")


def test_a_task_has_the_options_that_the_library_would_give_it(db, client):
    pool = client.scope("shop").pool("jobs")
    options = {"key": "k", "tenant": "a.b%c", "priority": 7, "version": 3}
    twin = pool.enqueue("echo", b"x", task_id="twin", headers={"trace": "ü", "n": "1"}, **options)
    arguments = """key => 'k', tenant => 'a.b%c', priority => 7, version => 3, task_id => 'own', headers => '{"trace": "ü", "n": 1}', scope => 'shop'"""
    task = pool.task(enqueue(db, arguments))
    assert task.id == twin.id.replace("twin", "own")
    assert {name: getattr(task.info(), name) for name in options} == options
    assert (task.payload(), task.headers()) == (b"x", twin.headers())


def test_tasks_with_one_key_run_in_the_order_of_their_requests_also_beside_those_of_the_library(db, pool):
    started = []
    pool.enqueue("note", b"0", key="k")
    db.rows("SELECT ponos.enqueue('jobs', 'note', n, key => 'k') FROM generate_series(1, 20) n")
    db.apply_requests()
    last = pool.enqueue("note", b"21", key="k")
    with pool.work({"note": lambda job: started.append(int(job.payload)) or b""}, concurrency=8):
        last.result(timeout=HANG_SECONDS)
    assert started == list(range(22))


def test_delay_and_expiry_count_from_the_call(db, pool):
    delayed = pool.task(enqueue(db, "delay => '1 hour'")).info()
    assert (delayed.state, delayed.due) == ("delayed", pytest.approx(time.time() + 3600, abs=HANG_SECONDS))
    assert pool.task(enqueue(db, "delay => '999 years'")).info().state == "delayed"
    expired = pool.task(enqueue(db, "expires => '0'"))
    twin = pool.enqueue("echo", b"x", expires=0.001)
    in_time = pool.task(enqueue(db, "expires => '1 hour'"))
    db.rows("SELECT pg_sleep(0.01)")
    with pool.work(ECHO):
        assert in_time.result(timeout=HANG_SECONDS) == b"x"
        until(lambda: expired.info().ended and twin.info().ended, "their end")
    assert (expired.info().starts, expired.info().state, expired.info().error) == (
        0,
        twin.info().state,
        twin.info().error,
    )


@pytest.mark.parametrize("retries", [0, 1])
def test_a_task_that_fails_becomes_a_dead_letter_after_its_retries(db, pool, retries):
    task = pool.task(enqueue(db, f"retries => {retries}"))
    with pool.work({"echo": lambda job: 1 / 0}):
        until(lambda: task.info().state == "dead", "the dead letter")
    assert task.info().failures == retries + 1
    assert "division" in db.value("SELECT error FROM ponos.tasks WHERE state = 'dead'")


def test_an_id_or_a_unique_name_that_is_taken_adds_no_second_task(db, pool):
    first = enqueue(db, "task_id => 'own'", "'first'")
    assert enqueue(db, "task_id => 'own'", "'second'") == first
    enqueue(db, "unique_name => 'once'", "'third'")
    second = enqueue(db, "unique_name => 'once'", "'fourth'")
    assert refusals(db) == []
    assert db.rows("SELECT payload FROM ponos.tasks WHERE state = 'queued' ORDER BY 1") == [
        (b"first",),
        (b"third",),
    ]
    # The transaction was told this id, so it has to say what became of it.
    assert (pool.task(second).info().state, "unique" in pool.task(second).info().error) == ("dead", True)


def test_a_full_pool_loses_no_task_that_was_committed(db, pool):
    pool.limit_queue(waiting=1)
    pool.limit_tenant("small", waiting=1)
    tasks = [enqueue(db, "tenant => 'small'") for _ in range(3)]
    with pool.work(ECHO):
        assert [pool.task(task).result(timeout=HANG_SECONDS) for task in tasks] == [b"x"] * 3


def test_ids_that_sql_makes_are_distinct_and_sort_by_time(db, pool):
    first = pool.enqueue("echo", b"").id
    db.rows("SELECT pg_sleep(0.005)")
    ids = [id for (id,) in db.rows("SELECT ponos.enqueue('jobs', 'echo', '') FROM generate_series(1, 200)")]
    db.rows("SELECT pg_sleep(0.005)")
    assert len(set(ids)) == 200
    assert first < min(ids) and max(ids) < pool.enqueue("echo", b"").id


def test_a_payload_has_the_sql_type_of_its_codec(db, client):
    pools = {
        "json": client.pool("json", codec=ponos.json),
        "text": client.pool("text", codec=ponos.text),
        "bytes": client.pool("bytes"),
    }
    cases = [
        ("json", """'{"to": ["änn", 1]}'::jsonb""", {"to": ["änn", 1]}),
        ("json", "json_build_object('n', NULL)", {"n": None}),
        ("json", """'{"n": 1}'""", {"n": 1}),
        ("json", "17", 17),
        ("json", "true", True),
        ("text", "'grüße\\x00'::text", "grüße\\x00"),
        ("text", "''::varchar", ""),
        ("bytes", "'\\x00ff'::bytea", b"\x00\xff"),
    ]
    for codec, payload, wanted in cases:
        id = db.value(f"SELECT ponos.enqueue('{codec}', 'echo', {payload})")
        assert pools[codec].task(id).payload() == wanted


def test_a_request_that_commits_late_is_taken_and_one_that_rolls_back_is_not(db, pool):
    add = "SELECT ponos.enqueue('jobs', 'echo', %s::text)"
    with pool.work(ECHO):
        with db.transaction() as late, db.transaction() as undone:
            first = db.value(add, "late", on=late)
            db.value(add, "undone", on=undone)
            for _ in range(3):
                assert pool.task(enqueue(db)).result(timeout=HANG_SECONDS) == b"x"
            raise psycopg.Rollback
        assert pool.task(first).result(timeout=HANG_SECONDS) == b"late"
    assert pool.info().kinds[0].enqueued_total == 4


def test_a_reader_skips_no_event_whose_transaction_commits_out_of_order(db, client):
    add = "SELECT ponos.publish('events', 'topic', %s::text)"
    stream = client.stream("events")
    stream.publish("topic", b"first")
    with stream.reader(from_="first") as reader:
        with db.transaction() as late:
            db.rows(add, "late", on=late)
            db.rows(add, "early")
            events = [next(reader), next(reader)]
        events.append(next(reader))
    assert [(event.seq, event.payload) for event in events] == [(1, b"first"), (2, b"early"), (3, b"late")]


def test_an_event_has_its_key_and_headers_and_is_published_once(db, client):
    add = """SELECT ponos.publish('events', 'a.b', '[1]', key => 'k', dedup_id => 'd', headers => '{"h": "ü"}', codec => 'json', scope => 'shop')"""
    db.rows(add)
    db.rows(add)
    stream = client.scope("shop").stream("events", codec=ponos.json)
    assert stream.publish("a.b", 0, dedup_id="d").duplicate
    with stream.reader(from_="first") as reader:
        event = next(reader)
    assert (event.topic, event.value, event.key, event.headers) == ("a.b", [1], "k", {"h": "ü".encode()})
    assert stream.info().len == 1


def test_an_event_reaches_the_part_of_its_key(db, client):
    stream = client.stream("events", parts=4)
    for key in ["dan", "bob", "ann", "eve"]:
        db.rows("SELECT ponos.publish('events', 't', 'x', key => %s)", key)
        assert stream.publish("t", b"y", key=key).seq == 2


def test_a_delayed_event_comes_when_it_is_due(db, client):
    stream = client.stream("events")
    stream.publish("topic", b"first")
    db.rows(
        "SELECT ponos.publish('events', 't', 'never', delay => '1 hour'), ponos.publish('events', 't', 'soon', delay => '50 ms')"
    )
    with stream.reader(from_="first") as reader:
        assert [next(reader).payload for _ in range(2)] == [b"first", b"soon"]
    assert stream.info().len == 2


@pytest.mark.parametrize("limit", ["max_len => 10", "max_bytes => 2000"])
def test_the_limits_of_a_stream_drop_old_events_but_none_that_a_group_needs(db, client, limit):
    add = f"SELECT ponos.publish(%s, 't', repeat('x', 100), codec => 'bytes', {limit}) FROM generate_series(1, 300)"
    client.stream("needed").sink("group", from_="first").close()
    db.rows(add, "free")
    db.rows(add, "needed")
    assert refusals(db) == []
    assert client.stream("free").info().len < 300
    assert client.stream("needed").info().len == 300


def test_a_signal_reaches_its_task(db, client):
    pool = client.scope("shop").pool("jobs", codec=ponos.json)
    task = pool.enqueue("order", None)
    with pool.work({"order": lambda job: job.wait("approval")}):
        until(lambda: task.checkpoints(), "the wait")
        db.rows("""SELECT ponos.signal('jobs', %s, 'approval', '{"by": "ann"}', scope => 'shop')""", task.id)
        assert task.result(timeout=HANG_SECONDS) == {"by": "ann"}


WRONG_CALLS = {
    "enqueue('missing', 'k', 'x')": 'no pool "missing"',
    "enqueue('jobs', 'k', 'x', scope => 'other')": 'scope "other"',
    "enqueue('events', 'k', 'x')": "no pool",
    "enqueue(NULL, 'k', 'x')": "pool",
    "enqueue('jobs', '', 'x')": "kind",
    "enqueue('jobs', NULL, 'x')": "kind",
    "enqueue('jobs', 'k', NULL)": "payload",
    "enqueue('jobs', repeat('ü', 101), 'x')": "200 bytes",
    **{
        f"enqueue('jobs', 'k', 'x', {name} => repeat('x', 201))": "200 bytes"
        for name in ("key", "tenant", "task_id", "unique_name")
    },
    **{f"enqueue('jobs', 'k', 'x', {name} => -1)": name for name in ("priority", "retries", "version")},
    "enqueue('jobs', 'k', 'x', expires => '-1 hour')": "expires",
    "enqueue('jobs', 'k', 'x', expires => '100000 years')": "expires",
    "enqueue('jobs', 'k', 'x', priority => 256)": "priority",
    "enqueue('jobs', 'k', 'x', headers => '[]')": "headers",
    """enqueue('jobs', 'k', 'x', headers => '{"": "x"}')""": "headers",
    "enqueue('jobs', 'k', 'x', headers => jsonb_build_object('h', repeat('x', 16384)))": "16 KiB",
    "publish('missing', 't', 'x')": 'no stream "missing"',
    "publish('jobs', 't', 'x')": "no stream",
    "publish(NULL, 't', 'x', codec => 'json')": "stream",
    "publish('events', '', 'x')": "topic",
    "publish('events', 'a..*', 'x')": "topic",
    "publish('events', 't', NULL)": "payload",
    **{
        f"publish('events', 't', 'x', {name} => repeat('x', 1025))": "1024 bytes"
        for name in ("key", "dedup_id")
    },
    **{f"publish('events', 't', 'x', {name} => 0)": name for name in ("max_len", "max_bytes")},
    "signal('missing', 't.a', 'go', 'x')": "no pool",
    "signal('jobs', NULL, 'go', 'x')": "task_id",
    "signal('jobs', 't.a', repeat('x', 201), 'x')": "200 bytes",
    "signal('jobs', 't.a', 'go', NULL)": "payload",
    "submit('{}')": "statement",
    "once(NULL)": "task_id",
    "once('t.a', keep => '0')": "keep",
}


def test_a_wrong_call_fails_in_the_transaction_and_says_why(db, client, pool):
    def error_of(call):
        try:
            db.rows(f"SELECT ponos.{call}")
        except (psycopg.errors.InvalidParameterValue, psycopg.errors.UndefinedObject) as error:
            return error.diag.message_primary
        return "it has succeeded"

    client.stream("events").publish("topic", b"")
    errors = {call: error_of(call) for call in WRONG_CALLS}
    assert {call: error for call, error in errors.items() if WRONG_CALLS[call] not in error} == {}
    assert db.value("SELECT count(*) FROM ponos.requests") == 0


def test_requests_that_cannot_be_done_are_kept_with_the_reason_and_hold_up_no_other(db, client, pool):
    client.stream("events").publish("topic", b"")
    pool.enqueue("other", b"", task_id="own")
    calls = {
        "signal('jobs', 't.missing', 'go', 'x')": "no such task",
        "enqueue('jobs', 'echo', 'x', task_id => 'own')": "another kind",
        "publish('events', 't', 'x', codec => 'json')": "codec",
        """submit('{"operation": "enqueue", "scope": "jobs", "name": "jobs", "packed": 1, "data": "/w=="}')""": "damaged",
        """submit('{"operation": "destroy", "scope": "jobs", "name": "jobs", "data": ""}')""": "later release",
    }
    with db.transaction() as connection:
        for call in calls:
            db.rows(f"SELECT ponos.{call}", on=connection)
        task = db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=connection)
    assert pool.task(task).info().state == "queued"
    for (_, reason), wanted in zip(refusals(db), calls.values(), strict=True):
        assert wanted in reason
    assert finding(client, "requests").severity == "warning"
    for id, _ in refusals(db):
        assert [db.value("SELECT ponos.discard_refused(%s)", id) for _ in range(2)] == [True, False]
    assert finding(client, "requests").severity == "ok"


def test_a_task_whose_pool_was_destroyed_meanwhile_is_refused_and_can_be_retried(db, client, pool):
    with db.transaction() as connection:
        task = db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=connection)
        client.destroy_pool("jobs")
    ((id, reason),) = refusals(db)
    assert "no such pool" in reason
    assert db.rows("SELECT id, state, error FROM ponos.tasks") == [(task, "refused", reason)]
    with ponos.sync.open(db.url()) as other, other.pool("jobs").work(ECHO):
        assert [db.value("SELECT ponos.retry_refused(%s)", id) for _ in range(2)] == [True, False]
        assert other.pool("jobs").task(task).result(timeout=HANG_SECONDS) == b"x"


LOOKS = {
    "task": lambda client, id: client.pool("jobs", inspect=True).task(id).info().state == "queued",
    "why": lambda client, id: client.pool("jobs", inspect=True).task(id).why().cause == "no_worker",
    "metrics": lambda client, id: metric(client.metrics(server=True), "tasks", state="queued") == 1,
}


@pytest.mark.parametrize("look", LOOKS)
def test_a_task_is_seen_at_once_although_no_worker_runs(db, look):
    with ponos.sync.open(db.url()) as client:
        client.pool("jobs")
    with ponos.sync.open(db.url()) as client:
        assert LOOKS[look](client, enqueue(db))


def test_a_task_is_seen_while_an_idle_producer_has_the_turn(db, pool):
    with ponos.sync.open(db.url()) as other:
        for _ in range(5):
            pool.enqueue("echo", b"")
            assert other.pool("jobs", inspect=True).task(enqueue(db)).info().state == "queued"


def test_a_delay_that_has_passed_and_an_empty_unique_name_mean_none(db, client):
    pool = client.pool("jobs")
    tasks = [enqueue(db, "delay => '-1 ms', unique_name => ''") for _ in range(2)]
    assert [pool.task(task).info().state for task in tasks] == ["queued", "queued"]


def test_a_pool_that_is_newer_than_the_snapshot_takes_a_task(db, client):
    client.map("counts").incr("n")
    with db.transaction("repeatable read") as connection:
        connection.execute("SELECT 1")
        statement = client.pool("jobs").enqueue_statement("send", b"")
        db.rows("SELECT ponos.submit(%s)", statement.parameter, on=connection)
    assert client.pool("jobs").task(statement.task_id).info().state == "queued"


def test_a_statement_creates_its_pool_again_after_truncate_or_says_why_not(db, client):
    plain, parted = client.pool("jobs", slots=8, codec=ponos.text), client.pool("many", parts=2)
    db.rows(
        "TRUNCATE "
        + db.value(
            "SELECT string_agg('ponos.' || tablename, ',') FROM pg_tables WHERE schemaname = %s", db.schema
        )
    )
    statement = plain.enqueue_statement("send", "x")
    db.rows("SELECT ponos.submit(%s)", statement.parameter)
    with pytest.raises(psycopg.errors.UndefinedObject, match="TRUNCATE"):
        db.rows("SELECT ponos.submit(%s)", parted.enqueue_statement("send", b"x").parameter)
    db.apply_requests()
    with ponos.sync.open(db.url()) as other:
        assert other.pool("jobs", slots=8, codec=ponos.text).task(statement.task_id).payload() == "x"


def test_no_request_stops_the_schema(db, client):
    client.pool("jobs")
    with pytest.raises(psycopg.errors.InvalidParameterValue):
        db.rows(
            "SELECT ponos.submit(%s)",
            '{"operation":"enqueue","scope":"jobs","name":"jobs","data":"","x":1e100000}',
        )
    for _ in range(2):
        db.rows("ALTER TABLE ponos.inbox ALTER id RESTART")
        db.rows("SELECT ponos.signal('jobs', 't.unknown', 'go', 'x')")
        db.apply_requests()
    assert db.value("SELECT count(DISTINCT id) FROM ponos.requests WHERE refused IS NOT NULL") == 2


def test_a_publish_goes_by_the_stored_settings_and_changes_only_those_that_it_names(db, client):
    def publish(arguments=""):
        db.value(f"SELECT ponos.publish('s', 't', 'x', codec => 'bytes'{arguments})")
        db.apply_requests()
        info = stream.info()
        return info.len, info.max_len, info.ttl

    stream = client.stream("s", max_len=1, ttl=3600)
    assert [publish(), publish()] == [(1, 1, 3600)] * 2
    assert [publish(", max_len => 2"), publish()] == [(2, 2, 3600)] * 2
