"""The test clock passes the time of what transactions commit, and of no schema but its own."""

import subprocess
import sys
from datetime import timedelta
from typing import Any

import ponos.sync
import psycopg
import pytest
from ponos_testing.waiting import HANG_SECONDS, until
from shop import Shop

pytestmark = pytest.mark.tier("ci")

Job = ponos.sync.Job[Any]
MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


def url_of(shop: Shop) -> str:
    return f"{shop.url}?schema=trial&clock=test"


def open_client(shop: Shop) -> ponos.sync.Client:
    return shop.endings.enter_context(ponos.sync.open(url_of(shop)))


def test_a_committed_task_passes_its_delay_retry_and_sleep(
    shop: Shop, caplog: pytest.LogCaptureFixture
) -> None:
    def invoice(job: Job) -> str:
        if job.attempt == 1:
            raise ConnectionError("the printer is down")
        job.sleep("reminder", 30 * DAY)
        return job.payload

    client = open_client(shop)
    pool = client.pool("shop", codec=ponos.json)
    # The worker has a client of its own, as that of an application has.
    worker = open_client(shop).pool("shop", codec=ponos.json).work({"invoice": invoice})
    with worker, psycopg.connect(shop.url) as connection:
        ponos.sync.submit(connection, pool.enqueue_statement("invoice", "dropped"))
        connection.rollback()
        statement = pool.enqueue_statement("invoice", "kept", delay=DAY, retry_after=HOUR)
        ponos.sync.submit(connection, statement)
        connection.commit()

        client.advance(23 * HOUR)
        assert shop.sql("SELECT state FROM trial.tasks") == ["delayed"]
        client.advance(30 * DAY)
        assert shop.sql("SELECT state FROM trial.tasks") == ["waiting"]
        client.advance(4 * HOUR)
        assert shop.sql("SELECT state FROM trial.tasks") == ["done"]
        assert pool.task(statement.task_id).result() == "kept"
    assert [message for message in caplog.messages if "failed" not in message] == []


def test_a_signal_counts_from_its_commit(shop: Shop) -> None:
    def ship(job: Job) -> Any:
        return job.wait("paid", timeout=DAY)

    client = open_client(shop)
    pool = client.pool("shop", codec=ponos.json)
    with pool.work({"ship": ship}), psycopg.connect(shop.url) as connection:
        unpaid = pool.enqueue("ship", 1)
        paid = pool.enqueue("ship", 2)
        client.advance(23 * HOUR)
        ponos.sync.submit(connection, unpaid.signal_statement("paid", True))
        connection.rollback()
        ponos.sync.submit(connection, paid.signal_statement("paid", True))
        connection.commit()
        client.advance(2 * HOUR)
        assert unpaid.result(timeout=HANG_SECONDS) is None
        assert paid.result(timeout=HANG_SECONDS) is True


def test_a_committed_event_passes_its_delay(shop: Shop, caplog: pytest.LogCaptureFixture) -> None:
    client = open_client(shop)
    stream = client.stream("orders", codec=ponos.json)
    seen: list[str] = []
    with (
        stream.serve("billing", lambda event: seen.append(event.value)),
        psycopg.connect(shop.url) as connection,
    ):
        ponos.sync.submit(connection, stream.publish_statement("created", "dropped"))
        connection.rollback()
        ponos.sync.submit(connection, stream.publish_statement("created", "kept", delay=5 * MINUTE))
        connection.commit()
        client.advance(3 * MINUTE)
        assert seen == []
        client.advance(3 * MINUTE)
        until(lambda: seen)
    assert seen == ["kept"]
    assert caplog.messages == []


def test_what_a_handler_enqueues_in_sql_has_the_moved_time(shop: Shop) -> None:
    def remind(job: Job) -> None:
        shop.sql("SELECT trial.enqueue('shop', 'remind', 0, delay => '1 hour')")

    client = open_client(shop)
    pool = client.pool("shop", codec=ponos.json)
    with pool.work({"remind": remind}):
        pool.enqueue("remind", 0)
        client.advance(3.5 * HOUR)
        assert sorted(shop.sql("SELECT state FROM trial.tasks")) == ["delayed"] + ["done"] * 4
    [other_lead_ms] = shop.sql("SELECT ponos.clock() - date_part('epoch', clock_timestamp()) * 1000")
    assert other_lead_ms <= 1


def test_a_schema_has_the_test_clock_for_all_clients_or_for_none(shop: Shop) -> None:
    with pytest.raises(ponos.InvalidError, match="created without clock=test"):
        ponos.sync.open(f"{shop.url}?clock=test")
    open_client(shop)
    with pytest.raises(ponos.InvalidError, match="has a test clock"):
        ponos.sync.open(f"{shop.url}?schema=trial")


def test_another_process_gets_the_clock_only_after_this_one(shop: Shop) -> None:
    def advance_elsewhere() -> str:
        program = "import sys, ponos.sync; ponos.sync.open(sys.argv[1]).advance(3600)"
        command = [sys.executable, "-c", program, url_of(shop)]
        return subprocess.run(
            command, capture_output=True, text=True, timeout=HANG_SECONDS, check=False
        ).stderr

    with ponos.sync.open(url_of(shop)) as client:
        client.advance(DAY)
        assert "another process has the test clock" in advance_elsewhere()
    assert advance_elsewhere() == ""
    [lead] = shop.sql("SELECT to_timestamp(trial.clock() / 1000) - now()")
    assert round(lead / HOUR) == 25
