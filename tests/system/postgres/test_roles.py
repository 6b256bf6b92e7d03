"""The rights of producers, readers and workers, and of all other roles."""

import json
import urllib.request

import ponos.sync
import psycopg
import pytest
from observed import finding, metric
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")

REQUESTS = [
    "SELECT ponos.enqueue('jobs', 'echo', 'x')",
    "SELECT ponos.publish('events', 'topic', 'x', codec => 'bytes')",
    "SELECT ponos.signal('jobs', 't.first', 'go', 'x')",
    "SELECT ponos.once('t.first')",
    "SELECT ponos.once_per_task('t.first', '1-0123456789abcdef')",
]
VIEWS = [
    *("SELECT * FROM ponos.tasks", "SELECT * FROM ponos.counts", "SELECT * FROM ponos.requests"),
    *("SELECT * FROM ponos.task('jobs', 't.first')", "SELECT * FROM ponos.tasks_in('jobs', 'queued')"),
]
READS = ["SELECT ponos.poll(NULL, NULL, 1, '{}', NULL)", "SELECT ponos.facts()"]
WRITES = ["SELECT ponos.retry_refused(0)", "SELECT ponos.discard_refused(0)", "SELECT ponos.submit_batch('')"]
OWNERS = [
    "SELECT * FROM ponos.rows",
    "SELECT * FROM ponos.inbox",
    "DELETE FROM ponos.commits",
    "INSERT INTO ponos.inbox (fields, data) VALUES ('{}', '')",
    "CREATE TABLE ponos.more ()",
    "SELECT ponos.grant_to(current_user, 'worker')",
]


@pytest.fixture
def login_of(db):
    """Gives rights to a new role. The schema's owner is no superuser, and has left a task."""
    owner, owners_login = db.add_role("owner")
    db.rows(f"GRANT CREATE ON DATABASE postgres TO {owner}")
    with ponos.sync.open(db.url(login=owners_login)) as client:
        client.pool("jobs").enqueue("echo", b"ann", task_id="first")

    def login_of(rights):
        role, login = db.add_role(rights)
        with db.connect(owners_login) as connection:
            if rights == "stranger":
                connection.execute(f"GRANT USAGE ON SCHEMA {db.schema} TO {role}")
            else:
                db.rows("SELECT ponos.grant_to(%s, %s)", role, rights, on=connection)
        return login

    return login_of


@pytest.mark.parametrize(
    ("rights", "wanted"),
    [
        ("stranger", []),
        ("producer", REQUESTS),
        ("reader", VIEWS + READS),
        ("worker", REQUESTS + VIEWS + READS + WRITES),
    ],
)
def test_each_role_may_run_only_its_own_statements(db, login_of, rights, wanted):
    assert allowed_to(db, login_of(rights)) == wanted


def allowed_to(db, login):
    def is_allowed(statement):
        try:
            db.rows(statement, on=connection)
        except psycopg.errors.InsufficientPrivilege:
            return False
        return True

    with db.connect(login) as connection:
        return list(filter(is_allowed, REQUESTS + VIEWS + READS + WRITES + OWNERS))


def test_nothing_is_granted_to_the_public_and_each_function_of_the_owner_has_a_fixed_path(db, client):
    functions = "SELECT proname FROM pg_proc WHERE pronamespace = %s::regnamespace AND "
    assert db.rows(functions + "has_function_privilege('public', oid, 'EXECUTE')", db.schema) == []
    as_owner = db.rows(functions + "prosecdef ORDER BY 1", db.schema)
    assert ("enqueue",) in as_owner
    assert (
        db.rows(
            functions + "prosecdef AND 'search_path=pg_catalog, pg_temp' = ANY (proconfig) ORDER BY 1",
            db.schema,
        )
        == as_owner
    )
    with pytest.raises(psycopg.errors.InvalidParameterValue, match="producer, reader or worker"):
        db.rows("SELECT ponos.grant_to('ponos', 'all')")


def test_a_function_of_a_producer_does_not_run_with_the_rights_of_the_owner(db, login_of):
    with db.connect(login_of("producer")) as connection:
        # The payload may have any type, and the owner of a type says how it becomes text.
        connection.execute("CREATE TYPE pg_temp.mood AS ENUM ('fine')")
        connection.execute(
            "CREATE FUNCTION pg_temp.said(pg_temp.mood) RETURNS text LANGUAGE sql AS 'SELECT current_user::text'"
        )
        connection.execute("CREATE CAST (pg_temp.mood AS text) WITH FUNCTION pg_temp.said")
        task = db.value("SELECT ponos.enqueue('jobs', 'echo', 'fine'::pg_temp.mood)", on=connection)
    with ponos.sync.open(db.url()) as client:
        assert b"owner" not in client.pool("jobs").task(task).payload()


def test_a_worker_runs_the_task_of_a_producer(db, login_of):
    producer = login_of("producer")
    with db.connect(producer) as connection:
        task = db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=connection)
    with ponos.sync.open(db.url(login=login_of("worker"))) as client:
        pool = client.pool("jobs")
        with pool.work({"echo": lambda job: job.payload}):
            assert pool.task(task).result(timeout=HANG_SECONDS) == b"x"
    with pytest.raises(ponos.InvalidError, match="grant_to"):
        ponos.sync.open(db.url(login=producer))


def test_a_reader_uses_the_command_and_changes_nothing(db, login_of):
    url = db.url(login=login_of("reader"))
    # A reader cannot apply this, and must not wait for it.
    db.rows("SELECT ponos.enqueue('jobs', 'echo', 'x')")
    last_commit = db.value("SELECT max(number) FROM ponos.commits")
    for command, said in [
        ("tasks jobs", "t.first"),
        ("why jobs t.first", "worker"),
    ]:
        ended = ponos_command(*command.split(), "--url", url)
        assert (ended.returncode, said in ended.stdout) == (0, True), (command, ended.stdout, ended.stderr)
    ended = ponos_command("pause", "jobs", "--url", url)
    assert (ended.returncode, "grant_to" in ended.stderr) == (2, True), ended.stderr
    assert db.value("SELECT max(number) FROM ponos.commits") == last_commit


def test_a_reader_serves_the_dashboard_and_the_metrics(db, login_of):
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def read(path):
        # The dashboard's pages send this header.
        request = urllib.request.Request(f"{address.rstrip('/')}/api/{path}", headers={"x-ponos": "1"})
        with without_proxy.open(request, timeout=HANG_SECONDS) as answer:
            return json.dumps(json.load(answer))

    with ponos.sync.open(db.url(login=login_of("reader"))) as client:
        address = client.dashboard(listen="127.0.0.1:0")
        assert "no_worker" in read("overview")
        assert "ann" in read("pool/task?scope=jobs&name=jobs&id=t.first")
        assert metric(client.metrics(server=True), "tasks", state="queued") == 1


def test_blanket_rights_are_reported_and_grant_to_takes_them_away(db, client):
    client.pool("jobs")
    role, login = db.add_role("web")
    for objects in ("TABLES", "ROUTINES"):
        db.rows(f"GRANT ALL ON ALL {objects} IN SCHEMA {db.schema} TO {role}, PUBLIC")
    assert f"PUBLIC, {role}" in finding(client, "rights").message
    db.rows("SELECT ponos.grant_to(%s, 'producer')", role)
    assert allowed_to(db, login) == REQUESTS
    assert finding(client, "rights").severity == "ok"


@pytest.mark.parametrize("rights", ["producer", "reader", "worker"])
def test_after_grant_to_a_role_can_lock_no_table_and_no_view(db, client, rights):
    client.pool("jobs")
    role, login = db.add_role("analyst")
    db.rows(f"GRANT ALL ON ALL TABLES IN SCHEMA {db.schema} TO {role}")
    db.rows("SELECT ponos.grant_to(%s, %s)", role, rights)
    for relation in ("commits", "tasks"):
        with db.connect(login) as connection, pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute(f"BEGIN; LOCK TABLE {db.schema}.{relation}")


def test_any_right_but_reading_is_reported(db, client):
    client.pool("jobs")
    role, _ = db.add_role("analyst")
    has_maintain = db.rows("SELECT FROM pg_roles WHERE rolname = 'pg_maintain'") != []
    db.rows(f"GRANT {'MAINTAIN' if has_maintain else 'REFERENCES'} ON {db.schema}.commits TO {role}")
    assert role in finding(client, "rights").message


@pytest.mark.parametrize("right", ["CREATE ON SCHEMA {}", "UPDATE (number) ON {}.commits"])
def test_rights_on_the_schema_and_on_columns_are_reported_and_taken_away(db, client, right):
    client.pool("jobs")
    role, _ = db.add_role("analyst")
    db.rows(f"GRANT {right.format(db.schema)} TO {role}")
    assert role in finding(client, "rights").message
    db.rows("SELECT ponos.grant_to(%s, 'reader')", role)
    assert finding(client, "rights").severity == "ok"


def test_default_privileges_give_no_function(db):
    role, login = db.add_role("web")
    db.rows(f"CREATE SCHEMA {db.schema}; GRANT USAGE ON SCHEMA {db.schema} TO {role}")
    db.rows(f"ALTER DEFAULT PRIVILEGES IN SCHEMA {db.schema} GRANT ALL ON FUNCTIONS TO {role}")
    ponos.sync.open(db.url()).close()
    assert allowed_to(db, login) == []


def test_a_role_that_reads_all_data_reads_the_views(db, client):
    role, login = db.add_role("analyst")
    db.rows(f"GRANT pg_read_all_data TO {role}")
    assert allowed_to(db, login) == VIEWS + OWNERS[:2]


@pytest.mark.usefixtures("client")
def test_rights_that_a_restore_has_yet_to_grant_are_not_named_as_the_cause(db):
    role, login = db.add_role("web")
    db.rows("SELECT ponos.grant_to(%s, 'worker')", role)
    with ponos.sync.open(db.url(login=login, timeout="10s")) as web:
        pool = web.pool("jobs")
        db.rows(
            f"REVOKE USAGE ON SCHEMA {db.schema} FROM {role}; ALTER TABLE ponos.eras DROP CONSTRAINT eras_pkey"
        )

        def refusal():
            with pytest.raises(ponos.PonosError) as raised:
                pool.enqueue("send", b"")
            return str(raised.value)

        until(lambda: "half restored" in refusal(), refusal)
