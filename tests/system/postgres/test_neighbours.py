"""What a client in trouble costs the server and its other users."""

import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import ponos.sync
import pytest
from observed import finding
from ponos_testing.postgres import PgBouncer
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import until
from relay import Relay


def test_sessions_that_a_client_has_lost_are_ended(db, endings):
    relay = endings.enter_context(closing(Relay(db.server)))
    with ponos.sync.open(db.url(relay)) as client:
        counts = client.map("counts")
        for count in range(1, 4):
            db.wait_for_both_sessions()
            relay.drop_clients()
            assert counts.incr("n").value == count
        assert len(relay.sessions) >= 8
        until(lambda: len(db.sessions()) == 2, "the end of the lost sessions")


def test_a_client_that_is_cut_off_in_a_commit_stops_no_other(db, client):
    with (
        ThreadPoolExecutor() as calls,
        closing(Relay(db.server)) as relay,
        ponos.sync.open(db.url(relay)) as far,
    ):
        notes = far.map("notes")
        notes.set("key", b"")
        relay.cuts_at = b"the last write"
        last_write = calls.submit(notes.set, "key", relay.cuts_at)
        until(lambda: relay.is_silent, "the cut")
        until(lambda: client.map("notes").get_latest("key").value == b"the last write", "its commit")
        assert client.map("counts").incr("n").value == 1
        relay.cuts_at = None
        relay.is_silent = False
        relay.drop_clients()
        last_write.result()


def test_a_serializable_default_is_a_finding_only_behind_a_pooler(own_db, endings):
    db = own_db("default_transaction_isolation=serializable")
    for host, severity in [(db.server, "ok"), (endings.enter_context(PgBouncer(db.server)), "warning")]:
        with ponos.sync.open(db.url(host)) as client:
            assert finding(client, "isolation").severity == severity


def test_a_pooler_gets_one_statement_at_a_time(db, endings):
    relay = endings.enter_context(closing(Relay(endings.enter_context(PgBouncer(db.server, 1)))))
    with ponos.sync.open(db.url(relay)) as client, ThreadPoolExecutor(8) as calls:
        pool = client.pool("jobs")
        assert set(calls.map(lambda _: pool.enqueue("send", b"").info().state, range(40))) == {"queued"}
    assert not relay.has_seen_pipelining


def test_a_write_whose_wait_for_the_replica_is_cancelled_is_not_acknowledged(own_db):
    db = own_db()
    waiting = "SELECT pid, backend_xid FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    with ponos.sync.open(db.url()) as client, ThreadPoolExecutor() as calls:
        counts = client.map("counts")

        def stalled_call():
            """The server begins to wait a moment after the setting has changed."""
            call = calls.submit(counts.incr, "n")
            until(lambda: call.done() or db.rows(waiting), "the commit")
            return None if call.done() else call

        db.server.change("synchronous_standby_names", "missing")
        try:
            call = until(stalled_call, "a commit that waits")
            (first,) = db.rows(waiting)
            db.rows("SELECT pg_cancel_backend(%s)", first[0])
            until(lambda: call.done() or set(db.rows(waiting)) - {first}, "the next attempt")
            assert not call.done()
        finally:
            db.server.change("synchronous_standby_names", "")
        call.result()


def test_no_schema_is_created_that_would_stop_a_subscriber(own_db):
    db = own_db("wal_level=logical")
    subscriber = own_db()
    db.rows("CREATE PUBLICATION reports FOR ALL TABLES")
    subscriber.rows(f"CREATE SUBSCRIPTION reports CONNECTION '{db.server.url}' PUBLICATION reports")
    with pytest.raises(ponos.InvalidError, match='publication "reports"'):
        ponos.sync.open(db.url())
    assert db.value("SELECT to_regnamespace(%s)", db.schema) is None
    for each in (subscriber, db):
        each.server.sql(ponos_command("sql", "--schema", db.schema).stdout)
    until(lambda: db.rows("SELECT FROM pg_stat_replication"), "the subscriber")
    with ponos.sync.open(db.url()) as client:
        assert "no replica can take over" in finding(client, "replicas").message


def test_of_several_hosts_that_take_writes_all_clients_choose_the_first(db, own_db, endings):
    slower = endings.enter_context(closing(Relay(db.server)))
    url = db.url(slower, own_db().server)
    for _ in range(5):
        with ponos.sync.open(url) as client:
            assert finding(client, "version").server.endswith(f":{slower.port}")


def test_a_large_write_waits_for_a_pooler_that_does_not_read(db, endings):
    relay = endings.enter_context(closing(Relay(db.server)))
    relay.door.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
    with ponos.sync.open(db.url(relay, tcp_user_timeout=1000)) as client:
        notes = client.map("notes")
        notes.set("key", b"")
        connections = len(relay.clients)
        relay.stalls_at = b"a long note"
        notes.set("key", relay.stalls_at * 90_000)
        assert (relay.stalls_at, len(relay.clients)) == (None, connections)
