"""Restarts and failovers: clients find the primary, work goes on, and what was lost is reported."""

import signal
import sys
import time
from pathlib import Path

import ponos.sync
import pytest
from observed import finding, metric
from ponos_testing.postgres import PgBouncer, Service
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS, real_time_bound, until
from replicas import standby_of, wait_until_level

ECHO = {"echo": lambda job: job.payload}


def assert_work_goes_on(pool, what):
    began = time.monotonic()
    assert pool.enqueue("echo", b"x").result(timeout=HANG_SECONDS) == b"x"
    taken = time.monotonic() - began
    print(f"work goes on {taken:.2f} s after {what}")
    real_time_bound(taken, 2)


def test_of_several_hosts_the_primary_is_used_and_a_standby_alone_is_refused(own_db, endings):
    db = own_db()
    standby = standby_of(db, own_db, is_synchronous=True)
    down = endings.enter_context(Service())
    with ponos.sync.open(db.url(down, standby.server, db.server)) as client:
        assert client.map("counts").incr("n").value == 1
        assert (finding(client, "replicas").severity, client.durability().confirmed_by) == ("ok", 1)
        until(lambda: not standby.sessions(), "the end of the standby's session")
    with pytest.raises(ponos.UnavailableError, match="standby"):
        ponos.sync.open(standby.url())


def test_a_client_leaves_a_server_that_has_become_read_only(own_db):
    db = own_db()
    standby = standby_of(db, own_db, is_synchronous=False)
    with ponos.sync.open(db.url(db.server, standby.server)) as client:
        counts = client.map("counts")
        counts.incr("n")
        # The old primary keeps its connections, and refuses their writes.
        db.server.change("default_transaction_read_only", "on")
        wait_until_level(standby, db)
        standby.server.promote()
        assert counts.incr("n").value == 2
        standby.wait_for_both_sessions()
        until(lambda: not db.sessions(), "the end of the old sessions")
        assert metric(client.metrics(), "losses_total") == 0


@pytest.mark.parametrize("how", [signal.SIGINT, pytest.param(signal.SIGQUIT, marks=pytest.mark.tier("full"))])
def test_work_goes_on_after_a_restart_and_no_loss_is_reported(own_db, how):
    db = own_db()
    with (
        ponos.sync.open(db.url()) as worker,
        ponos.sync.open(db.url()) as producer,
        worker.pool("jobs").work(ECHO),
    ):
        pool = producer.pool("jobs")
        counts = producer.map("counts")
        # The last outage is longer than a lease.
        for number, outage in enumerate([0, 1, 8] if IS_FULL else [0], 1):
            db.server.kill(how)
            until(lambda: worker.status == "lost", "the worker to notice")
            time.sleep(outage)
            db.server.start()
            assert_work_goes_on(pool, f"an outage of {outage} s")
            assert counts.incr("n").value == number
            assert worker.status == "live"
        assert metric(producer.metrics(), "losses_total") == 0


def test_an_outage_that_is_longer_than_the_lease_starts_a_handler_again(own_db):
    db = own_db()
    runs = []

    def handler(job):
        runs.append(job)
        if len(runs) == 1:
            until(lambda: job.stop_reason, "the order to stop")
            runs.append("stopped")
        return b"%d" % len(runs)

    with ponos.sync.open(db.url()) as client:
        pool = client.pool("jobs", lease=1.0)
        task = pool.enqueue("long", b"")
        with pool.work({"long": handler}):
            until(lambda: runs, "the start")
            db.server.kill()
            until(lambda: "stopped" in runs, "the end of the lease")
            db.server.start()
            assert task.result(timeout=HANG_SECONDS) == b"3"


@pytest.mark.parametrize("is_pooled", [pytest.param(False, marks=pytest.mark.tier("full")), True])
def test_work_goes_on_after_the_promotion_of_a_synchronous_replica(own_db, endings, is_pooled):
    db = own_db()
    standby = standby_of(db, own_db, is_synchronous=True)
    pooler = endings.enter_context(PgBouncer(db.server)) if is_pooled else None
    url = db.url(pooler) if pooler else db.url(db.server, standby.server)
    with ponos.sync.open(url) as worker, ponos.sync.open(url) as producer, worker.pool("jobs").work(ECHO):
        pool = producer.pool("jobs")
        counts = producer.map("counts")
        before = counts.incr("n").revision
        db.server.kill()
        standby.server.promote()
        if pooler:
            pooler.move_to(standby.server)
        assert_work_goes_on(pool, "a promotion")
        after = counts.incr("n")
        # A program cannot know that the replica had everything, so old revisions must never match again.
        assert (after.value, after.revision > before + 1) == (2, True)
        assert metric(producer.metrics(), "losses_total") == 0


@pytest.mark.parametrize("later_commits", [pytest.param(0, marks=pytest.mark.tier("full")), 25])
def test_the_writes_that_a_promoted_replica_lacks_are_reported_as_lost(own_db, start, later_commits):
    db = own_db()
    standby = standby_of(db, own_db, is_synchronous=False)
    url = db.url(db.server, standby.server)
    with ponos.sync.open(url) as client:
        assert "loses" in finding(client, "replicas").message
        notes = client.map("notes")
        notes.set("kept", b"")
        wait_until_level(standby, db)
        standby.close()
        standby.server.kill(signal.SIGINT)
        # A process logs a warning only once a minute, so this one would not do.
        watch = [Path(sys.executable).with_name("ponos"), "map", "watch", "notes", "--url", url]
        watcher = start(["sh", "-c", 'exec "$@" 2>&1', "sh", *watch])
        until(lambda: notes.set("lost", b"") and "lost" in watcher.output.read_text(), "the watcher")
        lost = notes.set("lost", b"")
        # The standby follows nobody any more. Its history may become the longer one before the clients see it.
        standby.server.settings.append("primary_conninfo=")
        standby.server.start()
        standby.server.promote()
        with ponos.sync.open(standby.url()) as other:
            for _ in range(later_commits):
                other.map("notes").set("kept", b"")
        db.server.kill()
        until(lambda: list(notes) == ["kept"], "the state of the new primary")
        until(lambda: "lost acknowledged writes" in watcher.output.read_text(), "the warning")
        assert metric(client.metrics(), "losses_total") >= 1
        assert notes.set("new", b"").revision > lost.revision + later_commits + 1


@pytest.mark.parametrize("is_trimmed", [False, True], ids=["soon", "after its commits are trimmed"])
def test_an_idle_producer_learns_at_its_next_call_that_its_tasks_were_lost(own_db, is_trimmed):
    db = own_db()
    standby = standby_of(db, own_db, is_synchronous=False)
    with ponos.sync.open(db.url(db.server, standby.server)) as client:
        pool = client.pool("jobs")
        wait_until_level(standby, db)
        standby.server.promote()
        pool.enqueue("echo", b"lost")
        with ponos.sync.open(standby.url()) as other:
            counts = other.map("counts")
            for _ in range(70 if is_trimmed else 0):
                counts.incr("n")
                # This stands for the ten seconds for which commits are kept.
                standby.rows(
                    "UPDATE ponos.commits SET stored_time = 0 WHERE number < (SELECT max(number) FROM ponos.commits)"
                )
        db.server.kill()
        pool.enqueue("echo", b"kept")
        assert standby.rows("SELECT payload FROM ponos.tasks") == [(b"kept",)]
        assert metric(client.metrics(), "losses_total") >= 1
