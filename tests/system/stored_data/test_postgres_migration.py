"""The schema of 0.3.0 takes today's format, and its roles keep their rights."""

import fixture
import ponos.sync
import psycopg
import pytest
import saved_postgres

pytestmark = pytest.mark.tier("ci")

ROUTINES = """
    SELECT proname, proowner::regrole, md5(pg_get_functiondef(oid)), ARRAY(SELECT unnest(proacl)::text ORDER BY 1) FROM pg_proc
    WHERE pronamespace = 'ponos'::regnamespace AND proname NOT IN ('cursor_of', 'payload_of') ORDER BY 1"""
ROLES = ("producer", "reader", "worker")


def test_a_worker_runs_before_and_after_the_migration_which_leaves_a_current_schema():
    server = saved_postgres.server()
    old = saved_postgres.empty_database()
    new = saved_postgres.empty_database()
    saved_postgres.restore(fixture.RELEASES / "0.3.0.dump", old)
    ponos.sync.open(new, timeout=60).close()
    for role in ROLES:
        server.sql(f"CREATE ROLE {role}")
        for url in (old, new):
            server.sql(f"SELECT ponos.grant_to('{role}', '{role}')", url)
    as_worker = f"{old}?timeout=60s&options=-c%20role%3Dworker"
    with ponos.sync.open(as_worker) as earlier:
        assert "older format 1" in earlier.check()[0].message
        assert earlier.map("visits").incr("n").value == 1
        ponos.sync.open(old, timeout=60).close()
        with ponos.sync.open(as_worker) as later:
            assert later.check()[0].severity == "ok"
            assert [client.map("visits").incr("n").value for client in (later, earlier)] == [2, 3]
    assert server.sql(ROUTINES, old).splitlines() == server.sql(ROUTINES, new).splitlines()


def test_the_migration_of_format_2_takes_what_its_grant_to_has_left(caplog):
    server = saved_postgres.server()
    url = saved_postgres.empty_database()
    saved_postgres.restore(fixture.RELEASES / "0.4.0.dump", url)
    server.sql("CREATE ROLE analyst; GRANT ALL ON ALL TABLES IN SCHEMA ponos TO analyst", url)
    server.sql("SELECT ponos.grant_to('analyst', 'worker')", url)
    with ponos.sync.open(f"{url}?timeout=60s&options=-c%20role%3Danalyst") as worker:
        assert worker.map("visits").incr("n").value == 1
    assert "older format" not in caplog.text
    ponos.sync.open(url, timeout=60).close()
    assert server.sql("SELECT ponos.check_format(2)", url) == "3"
    rights = "SELECT privilege_type FROM pg_class, aclexplode(relacl) WHERE oid = 'ponos.commits'::regclass"
    assert server.sql(f"{rights} AND grantee = 'analyst'::regrole", url) == "SELECT"


def test_a_transaction_that_has_read_a_view_puts_off_the_migration_of_format_2(caplog):
    url = saved_postgres.empty_database()
    saved_postgres.restore(fixture.RELEASES / "0.4.0.dump", url)
    with psycopg.connect(url) as reader:
        reader.execute("SELECT FROM ponos.counts")
        # A migration that waits for the reader would hang.
        with ponos.sync.open(url, timeout=3600) as client:
            assert "older format 2" in client.check()[0].message
    assert "an open transaction has read a view" in caplog.text
    with ponos.sync.open(url, timeout=60) as client:
        assert client.check()[0].severity == "ok"
