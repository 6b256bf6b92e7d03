"""Processes of three languages share a file while things fail. `PONOS_FAULT_ROUNDS` says for how long."""

import os
import random
import signal
import time

import ponos.sync
from disk import assert_sound
from ponos_testing.ledger import LANGUAGES, Ledger
from ponos_testing.tiers import IS_FULL

ROUNDS = int(os.environ.get("PONOS_FAULT_ROUNDS", "12" if IS_FULL else "1"))
SEED = int(os.environ.get("PONOS_SEED", "1"))
#: Longer than a lease, and than the timeout of a call.
LONG_PAUSES = (1.5, 6.0) if IS_FULL else (1.5,)


def test_nothing_is_lost_or_doubled_under_kills_pauses_and_a_full_disk(start, disk, url):
    print(f"PONOS_SEED={SEED}")
    dice = random.Random(SEED)
    ledger = Ledger(start)
    # They also race to create the file.
    running = {language: ledger.run(language, url, disk) for language in LANGUAGES}

    def kill(language):
        running[language].kill()
        running[language] = ledger.run(language, url, disk)

    def pause(language):
        running[language].child.send_signal(signal.SIGSTOP)
        time.sleep(dice.choice([0.05, 0.3, *LONG_PAUSES]))
        running[language].child.send_signal(signal.SIGCONT)

    def fill_disk(language):
        # A client that has written empties the log when it closes. Otherwise many more writes would fit into it.
        with ponos.sync.open(url, timeout=60) as client:
            client.map("visits").incr("n")
        with disk.full():
            running[language].wait_for_more("refused", 3)

    faults = [(fault, language) for fault in (kill, pause, fill_disk) for language in LANGUAGES]
    for _ in range(ROUNDS):
        for fault, language in dice.sample(faults, len(faults)):
            for process in running.values():
                process.wait_for_more("acknowledged", dice.randint(1, 3))
            # A line is printed between two commits. This moves the fault into one.
            time.sleep(dice.uniform(0, 0.08))
            print(fault.__name__, language)
            fault(language)
    for process in running.values():
        process.wait_for_more("acknowledged", 3)
    ledger.check(url, list(running.values()))
    assert "limited" in {kind for _, kind in ledger.said("refused")}
    assert_sound(disk.file)
