"""The schema of 0.3.0 takes today's format, and its roles keep their rights."""

import fixture
import ponos.sync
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
