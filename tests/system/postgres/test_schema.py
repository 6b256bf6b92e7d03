"""The creation of the schema, and the schemas that are refused."""

import re
import threading
from concurrent.futures import ThreadPoolExecutor

import ponos.sync
import pytest
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")


def assert_works(url):
    with ponos.sync.open(url) as client, client.pool("jobs").work({"echo": lambda job: job.payload}):
        assert client.pool("jobs").enqueue("echo", b"x").result(timeout=HANG_SECONDS) == b"x"


def script(db):
    ended = ponos_command("sql", "--schema", db.schema)
    assert ended.returncode == 0, ended.stderr
    return ended.stdout


def run_script(connection, text):
    connection.execute(text.encode())


def exists(db):
    return db.value("SELECT to_regnamespace(%s) IS NOT NULL", db.schema)


@pytest.mark.parametrize("isolation", ["read\\ committed", "serializable"])
def test_many_clients_create_the_schema_at_once(db, isolation):
    def count():
        with ponos.sync.open(db.url(options=f"-c default_transaction_isolation={isolation}")) as client:
            return client.map("counts").incr("n").value

    waiting = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
    with ThreadPoolExecutor(8) as threads:
        # All have found no schema by the time that the first may create it.
        with db.transaction() as gate:
            gate.execute("SELECT pg_advisory_xact_lock(hashtext('ponos'), hashtext(%s))", [db.schema])
            counts = [threads.submit(count) for _ in range(8)]
            until(lambda: db.value(waiting) == 8, "all clients")
        assert sorted(each.result() for each in counts) == list(range(1, 9))


def test_an_owner_needs_no_superuser_and_no_extension(db):
    owner, login = db.add_role("owner")
    db.rows(f"GRANT CREATE ON DATABASE postgres TO {owner}")
    assert_works(db.url(login=login))
    assert db.value("SELECT nspowner::regrole::text FROM pg_namespace WHERE nspname = %s", db.schema) == owner
    assert db.rows("SELECT extname FROM pg_extension") == [("plpgsql",)]
    with ponos.sync.open(db.url(login=login)) as client:
        assert client.check()


def test_a_role_that_may_create_no_schema_is_told_what_to_do_and_can_use_an_empty_one(db):
    owner, login = db.add_role("owner")
    with pytest.raises(ponos.InvalidError, match=r"cannot be created.*ponos sql"):
        ponos.sync.open(db.url(login=login))
    db.rows(f"CREATE SCHEMA {db.schema} AUTHORIZATION {owner}")
    assert_works(db.url(login=login))


def test_without_migration_the_printed_sql_creates_the_schema(db):
    with pytest.raises(ponos.InvalidError, match="ponos sql"):
        ponos.sync.open(db.url(migrate="false"))
    assert ponos_command("ls", "--url", db.url()).returncode != 0
    text = script(db)
    with db.connect() as connection, connection.transaction(force_rollback=True):
        run_script(connection, text)
    assert not exists(db)
    with db.connect() as connection:
        run_script(connection, text)
    assert_works(db.url(migrate="false"))


def test_the_printed_sql_and_a_new_client_wait_for_no_lock_beside_running_work(db, client):
    text = script(db)
    pool = client.pool("jobs")
    lock = "LOCK ponos.rows, ponos.commits, ponos.messages, ponos.batches IN ROW EXCLUSIVE MODE"
    with pool.work({"echo": lambda job: job.payload}):
        with db.transaction() as user:
            task = db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=user)
            db.rows(lock, on=user)
            with db.connect() as connection:
                connection.execute(f"SET lock_timeout = '{HANG_SECONDS // 3}s'")
                run_script(connection, text)
            assert_works(db.url())
        assert pool.task(task).result(timeout=HANG_SECONDS) == b"x"


@pytest.mark.parametrize("table", ["orders", "format"])
def test_a_schema_with_other_tables_is_refused_and_left_alone(db, table):
    db.rows(f"CREATE SCHEMA {db.schema}")
    db.rows(f"CREATE TABLE ponos.{table} (id integer)")
    with pytest.raises(ponos.InvalidError, match="not those of ponos"):
        ponos.sync.open(db.url())
    assert db.rows("SELECT relname FROM pg_class WHERE relnamespace = %s::regnamespace", db.schema) == [
        (table,)
    ]


def test_a_newer_format_is_used_until_it_shuts_out_this_release(db, client):
    counts = client.map("counts")
    db.rows("INSERT INTO ponos.format VALUES (4, 1)")
    assert_works(db.url())
    assert counts.incr("n").value == 1
    db.rows("INSERT INTO ponos.format VALUES (5, 5)")
    last_commit = db.value("SELECT max(number) FROM ponos.commits")
    with pytest.raises(ponos.InvalidError, match=r"format 5.*upgrade ponos"):
        ponos.sync.open(db.url())
    with pytest.raises(ponos.InvalidError, match=r"format 5.*upgrade ponos"):
        counts.incr("n")
    assert db.value("SELECT max(number) FROM ponos.commits") == last_commit


def test_a_client_whose_schema_was_dropped_says_so(db, client):
    counts = client.map("counts")
    db.rows(f"DROP SCHEMA {db.schema} CASCADE")
    with pytest.raises(ponos.InvalidError, match="dropped"):
        counts.incr("n")


@pytest.mark.parametrize("name", ["select", "1" * 48])
def test_any_name_that_is_allowed_works(db, endings, name):
    endings.callback(db.rows, f'DROP SCHEMA IF EXISTS "{name}" CASCADE')
    assert_works(db.url(schema=name))
    role, _ = db.add_role("reader")
    db.connection.execute(f"""SELECT "{name}".grant_to('{role}', 'reader')""")


def test_clients_work_where_transactions_are_serializable_by_default(db):
    url = db.url(options="-c default_transaction_isolation=serializable")
    ready = threading.Barrier(3)

    def count():
        with ponos.sync.open(url) as client:
            counts = client.map("counts")
            ready.wait(HANG_SECONDS)
            return [counts.incr("n").value for _ in range(30)]

    with ThreadPoolExecutor() as threads:
        results = [threads.submit(count) for _ in range(3)]
        assert sorted(value for each in results for value in each.result()) == list(range(1, 91))
    assert_works(url)


def test_ponos_aborts_no_serializable_transaction_of_the_user(db, client):
    pool = client.pool("jobs")
    with pool.work({"echo": lambda job: job.payload}):
        with db.transaction("serializable") as one, db.transaction("serializable") as other:
            tasks = [
                db.value("SELECT ponos.enqueue('jobs', 'echo', 'x')", on=each) for each in (one, other, one)
            ]
            pool.enqueue("echo", b"x").result(timeout=HANG_SECONDS)
        assert [pool.task(task).result(timeout=HANG_SECONDS) for task in tasks] == [b"x"] * 3


def test_the_printed_sql_has_nothing_that_a_driver_takes_for_a_parameter(db):
    assert re.findall(r"[?%]|(?<![:\w]):\w+", script(db)) == []


def test_a_schema_opens_without_rows_and_not_with_only_some(db):
    assert_works(db.url())
    db.rows("DELETE FROM ponos.rows")
    with pytest.raises(ponos.UnavailableError, match="only some tables have their rows"):
        ponos.sync.open(db.url())
    for (table,) in db.rows("SELECT tablename FROM pg_tables WHERE schemaname = %s", db.schema):
        db.rows(f"DELETE FROM ponos.{table}")
    assert_works(db.url())
