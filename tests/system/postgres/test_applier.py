"""An applier that is killed, frozen or of an older release holds up nobody."""

import signal
import time

import ponos.sync
import pytest
from ponos_testing.ledger import Ledger
from ponos_testing.postgres import PgBouncer
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import real_time_bound, until

pytestmark = pytest.mark.tier("ci")

WAYS = [
    (signal.SIGKILL, False),
    (signal.SIGSTOP, True),
    pytest.param(signal.SIGKILL, True, marks=pytest.mark.tier("full")),
    pytest.param(signal.SIGSTOP, False, marks=pytest.mark.tier("full")),
]


@pytest.mark.parametrize(("how", "is_pooled"), WAYS)
def test_others_go_on_without_the_applier(db, start, endings, how, is_pooled):
    hosts = [endings.enter_context(PgBouncer(db.server))] if is_pooled else []
    client = endings.enter_context(ponos.sync.open(db.url(*hosts)))
    db.note_appliers()
    counts = client.map("own")
    ledger = Ledger(start)
    rounds = 5 if IS_FULL else 1
    for number in range(rounds):
        name = f"applier{number}"
        process = ledger.run("python", db.url(*hosts, application_name=name))
        process.wait_for("acknowledged", 3)
        until(lambda name=name: db.applier() == name, "it to be the applier")
        process.child.send_signal(how)
        began = time.monotonic()
        assert counts.incr("n").value == number + 1
        taken = time.monotonic() - began
        print(f"a write has taken {taken:.2f} s")
        real_time_bound(taken, 1)
        process.end()


def test_an_applier_that_wakes_up_applies_nothing_twice(db, start, client):
    db.note_appliers()
    ledger = Ledger(start)
    running = {name: ledger.run("python", db.url(application_name=name)) for name in ("one", "other")}
    for _ in range(20 if IS_FULL else 2):
        for process in running.values():
            process.wait_for_more("acknowledged", 2)
        name = until(lambda: (name := db.applier()) in running and name, "an applier")
        running[name].child.send_signal(signal.SIGSTOP)
        until(lambda name=name: db.applier() != name, "another applier")
        running[name].child.send_signal(signal.SIGCONT)
    ledger.check(db.url(timeout=None), list(running.values()))


def test_a_command_that_the_applier_cannot_read_is_applied_by_its_sender(db, client):
    db.note_appliers()
    # To the applier, each batch then ends with a command of a later release.
    db.rows("CREATE SEQUENCE ponos.changed")
    db.rows("""
        CREATE FUNCTION ponos.newer() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN PERFORM nextval('ponos.changed'); NEW.data := NEW.data || '\\xff7f'::bytea; RETURN NEW; END $$""")
    db.rows("CREATE TRIGGER newer BEFORE INSERT ON ponos.batches FOR EACH ROW EXECUTE FUNCTION ponos.newer()")
    with (
        client.pool("jobs", lease=1.0).work({"echo": lambda job: b""}),
        ponos.sync.open(db.url(application_name="newer")) as newer,
    ):
        counts = newer.map("counts")
        for number in range(1, 4):
            until(lambda: db.applier() == db.schema, "the worker to be the applier")
            before = db.value("SELECT max(number) FROM ponos.commits")
            assert counts.incr("n").value == number
            assert ("newer",) in db.rows("SELECT made_by FROM ponos.commits WHERE number > %s", before)
    assert db.value("SELECT last_value FROM ponos.changed") >= 3


def test_a_client_gives_up_a_session_of_the_server_that_hangs(db):
    with ponos.sync.open(db.url(timeout=None)) as client:
        counts = client.map("counts")
        counts.incr("other")
        sessions = db.wait_for_both_sessions()
        # This call waits until the client has set up its second session.
        counts.incr("other")
        with db.frozen(sessions):
            until(lambda: len(db.sessions()) == 4, "new sessions")
            assert counts.incr("n").value == 1
