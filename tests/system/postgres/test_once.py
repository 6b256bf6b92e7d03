"""The markers by which a handler's own transaction has its effect once."""

import ponos
import psycopg
import pytest
from observed import finding
from ponos_testing.waiting import HANG_SECONDS

pytestmark = pytest.mark.tier("ci")

TOKEN = "1-0123456789abcdef"


def test_each_task_of_each_pool_and_each_round_has_its_effect_once(db, client):
    effects = []

    def weekly(job):
        if db.value("SELECT ponos.once_per_task(%s, %s)", job.id, job.token_of("charge")):
            effects.append(job.payload)
            raise ConnectionError
        if job.payload < 2:
            job.again(job.payload + 1)

    for name in ("billing", "shipping"):
        pool = client.pool(name, codec=ponos.json)
        with pool.work({"weekly": weekly}):
            pool.enqueue("weekly", 1, task_id="order-7", retry_after=0.01).result(timeout=HANG_SECONDS)
    assert effects == [1, 2, 1, 2]
    assert "once" not in [each.subject for each in client.check()]


@pytest.mark.parametrize("order", [1, -1])
def test_both_functions_honour_the_marker_of_the_other_and_warn(db, client, order):
    calls = ["once('t.a', 'charge')", f"once_per_task('t.a', '{TOKEN}', 'charge')"][::order]
    warnings = []
    with db.connect() as connection:
        connection.add_notice_handler(lambda notice: warnings.append(notice.message_hint))
        assert [db.value(f"SELECT ponos.{call}", on=connection) for call in calls] == [True, False]
    assert warnings == ["Use once_per_task, which tells them apart."]
    assert '"t.a"' in finding(client, "once").message


def test_a_name_in_place_of_the_token_is_refused(db, client):
    with pytest.raises(psycopg.errors.InvalidParameterValue, match="token_of"):
        db.rows("SELECT ponos.once_per_task('t.a', 'charge')")
