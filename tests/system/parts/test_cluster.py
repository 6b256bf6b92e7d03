"""Services in three languages share a pool and a stream with parts, while a primary is killed and a shard is added."""

from contextlib import ExitStack

import ponos.sync
from cluster import Cluster
from ponos_testing.ledger import LANGUAGES, Ledger, build_services
from ponos_testing.processes import ponos_command, starter
from ponos_testing.waiting import until

PART_COUNT = 8
POOL_PART_KEYS = "*of8~*:w:jobs:t"


def test_nothing_acknowledged_is_lost_or_doubled(tmp_path):
    build_services()
    with ExitStack() as endings:
        cluster = Cluster(tmp_path, endings)
        url = f"{cluster.url}?confirm=replica"
        with ponos.sync.open(url, timeout=60) as client:
            client.scope("shop").stream("events", parts=PART_COUNT)
            client.scope("shop").pool("jobs", parts=PART_COUNT, lease=1).limit_kind("count", running=20)
        ledger = Ledger(endings.enter_context(starter(tmp_path)), "parts")
        running = [ledger.run(language, url) for language in LANGUAGES]

        def wait_for_progress(calls):
            for process in running:
                process.wait_for_more("acknowledged", calls)

        def doctor_names_the_part():
            return "of 8 is missing" in ponos_command("doctor", "--url", cluster.url).stdout

        wait_for_progress(30)
        cluster.primaries[1].kill()
        until(doctor_names_the_part, "a finding of the doctor")
        wait_for_progress(3)
        cluster.replace_dead_primary(1)
        wait_for_progress(15)
        new = cluster.add_shard()
        for old in cluster.primaries[:2]:
            cluster.move_slot(old.slots_in_use(POOL_PART_KEYS)[0], old, new)
        wait_for_progress(30)
        ledger.check(url, running)
        assert len(new.slots_in_use(POOL_PART_KEYS)) == 2


def test_the_command_reaches_a_task_by_its_id_while_another_part_is_down(tmp_path):
    with ExitStack() as endings:
        cluster = Cluster(tmp_path, endings)
        with ponos.sync.open(cluster.url, timeout=60) as client:
            pool = client.pool("jobs", parts=PART_COUNT)
            ids = [pool.enqueue("mail", b"", tenant=f"tenant {number}").id for number in range(PART_COUNT)]
        cluster.primaries[1].kill()
        assert any(ponos_command("task", "jobs", id, "--url", cluster.url).returncode == 0 for id in ids)
