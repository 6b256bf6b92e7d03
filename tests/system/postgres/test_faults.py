"""Workers of three languages share a database while things fail. `PONOS_FAULT_ROUNDS` says for how long."""

import itertools
import os
import random
import signal
import time

import ponos.sync
import pytest
from ponos_testing.ledger import LANGUAGES, Ledger, build_services
from ponos_testing.postgres import PgBouncer
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import until
from replicas import standby_of

ROUNDS = int(os.environ.get("PONOS_FAULT_ROUNDS", "4" if IS_FULL else "1"))
SEED = int(os.environ.get("PONOS_SEED", "1"))
#: Some are longer than a lease, and than the timeout of a call.
PAUSES = (0.05, 0.3, 1.5, 6.0) if IS_FULL else (1.5,)


@pytest.mark.parametrize("is_pooled", [False, pytest.param(True, marks=pytest.mark.tier("full"))])
def test_nothing_is_lost_or_doubled_under_kills_pauses_restarts_and_a_promotion(
    own_db, endings, start, is_pooled
):
    print(f"PONOS_SEED={SEED}")
    dice = random.Random(SEED)
    build_services()
    # Ponos has to override this. A crash then loses what was committed without waiting.
    db = own_db("synchronous_commit=off")
    ponos.sync.open(db.url()).close()
    db.note_appliers()
    standby = standby_of(db, own_db, is_synchronous=True)
    pooler = endings.enter_context(PgBouncer(db.server)) if is_pooled else None
    hosts = [pooler] if pooler else [db.server, standby.server]
    primary = db
    ledger = Ledger(start)

    def run(language):
        return ledger.run(language, db.url(*hosts, application_name=language, timeout=None))

    running = {language: run(language) for language in LANGUAGES}

    def kill(language):
        running[language].kill()
        running[language] = run(language)

    def pause(language):
        running[language].child.send_signal(signal.SIGSTOP)
        time.sleep(dice.choice(PAUSES))
        running[language].child.send_signal(signal.SIGCONT)

    def restart(how):
        primary.close()
        primary.server.kill(how)
        primary.server.start()

    def fail_over(_):
        nonlocal primary
        db.server.kill()
        standby.server.promote()
        if pooler:
            pooler.move_to(standby.server)
        primary = standby

    faults = [(kill, "applier"), (pause, "applier"), (restart, signal.SIGQUIT)]
    if IS_FULL:
        faults += [(restart, signal.SIGINT), *itertools.product((kill, pause), LANGUAGES)]
    plan = [each for _ in range(ROUNDS) for each in dice.sample(faults, len(faults))]
    plan.insert(len(plan) * 2 // 3, (fail_over, None))
    for fault, victim in plan:
        for process in running.values():
            process.wait_for_more("acknowledged", dice.randint(1, 3))
        # A line is printed between two commits. This moves the fault into one.
        time.sleep(dice.uniform(0, 0.08))
        print(fault.__name__, victim)
        fault(until(primary.applier, "an applier") if victim == "applier" else victim)
    for process in running.values():
        process.wait_for_more("acknowledged", 3)
    ledger.check(standby.url(timeout=None), list(running.values()))
    print({word: len(ledger.keys(word)) for word in ("acknowledged", "refused", "unknown")})
