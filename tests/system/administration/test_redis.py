"""A Redis that answers reads and takes no writes."""

import ponos.sync
import pytest
from ponos_testing.processes import ponos_command, run
from ponos_testing.programs import find_program
from ponos_testing.redis import running_redis
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("ci")


def test_a_client_is_not_live_and_all_name_the_cause(caplog):
    with running_redis() as server, ponos.sync.open(server.patient_url) as client:
        require_replicas = [
            find_program("redis-cli"),
            "-u",
            server.url,
            "CONFIG",
            "SET",
            "min-replicas-to-write",
        ]
        pool = client.pool("jobs")
        pool.enqueue("send", b"")
        run(*require_replicas, "1")
        with pytest.raises(ponos.UnavailableError, match="lacks replicas"):
            pool.enqueue("send", b"")
        assert client.status == "lost"
        until(lambda: "lacks replicas" in caplog.text, "the log")
        said = ponos_command("doctor", "--url", server.patient_url).stdout
        assert "min-replicas-to-write" in said and "no_worker" not in said, said
        run(*require_replicas, "0")
        until(lambda: client.status == "live", "the end of the outage")
