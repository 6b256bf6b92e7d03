"""A pool with parts answers as one without them does, on each engine."""

import ponos
import ponos.sync
import pytest
from ponos_testing.postgres import Postgres
from ponos_testing.waiting import until

TENANT_NAMES = ["", "acme", "a.b%2E", *(f"tenant-{number}" for number in range(5))]


def pages(pool, **conditions):
    cursor = None
    while True:
        page = pool.find(max=3, cursor=cursor, **conditions)
        assert len(page.tasks) <= 3
        yield from page.tasks
        if not (cursor := page.cursor):
            return


def answers(pool):
    """Runs one program, and returns all that an operator sees of it."""
    pool.limit_kind("fail", running=1)
    pool.limit_tenant("acme", waiting=50)
    for number, tenant in enumerate(TENANT_NAMES * 2):
        for kind in ("echo", "fail", "unserved"):
            pool.enqueue(kind, b"x", tenant=tenant, task_id=f"{kind}{number}", key=f"{kind}-key{number}")
        pool.schedule(f"report{number}", "echo", b"", cron="0 0 29 2 *", tenant=tenant, key="reports")
    with pool.work({"echo": lambda job: job.payload, "fail": lambda job: job.give_up("no paper")}):
        until(lambda: sum(kind.done + kind.dead for kind in pool.info().kinds) == 32, "the end of the tasks")
        (worker,) = pool.workers()
        assert len(list(pages(pool, worker=worker.id))) == 16
    found = list(pages(pool))
    with pytest.raises(ponos.LimitedError):
        pool.delete_where(state="dead", at_most=15)
    return {
        "states": [task.state for task in found],
        "ids": sorted((task.id, pool.task(task.id).info().state) for task in found),
        "feed": sorted(task.id for task in pool.events(cursor="0").tasks),
        "counts": pool.counts(),
        "limits": pool.limits(),
        "errors": [(group.kind, group.tasks) for group in pool.error_groups()],
        "schedules": [pool.schedule_info(schedule.name) for schedule in pool.schedules()],
        "why": pool.why_key("unserved-key3").cause,
        "deleted": pool.delete_where(state="dead").changed,
        "cancelled": pool.cancel_where(tenant="acme").changed,
    }


def test_an_operator_sees_the_same(engine):
    with ponos.sync.open(engine.url) as client:
        expected = answers(client.pool("single"))
        assert answers(client.pool("by-tenant", parts=4)) == expected
        assert answers(client.pool("by-key", parts=3, spread_tenants=True)) == expected


def test_the_functions_of_sql_reach_the_right_part():
    with Postgres() as server, ponos.sync.open(server.url, timeout=60) as client:
        pool = client.pool("jobs", parts=4, codec=ponos.json)
        for number, tenant in enumerate(TENANT_NAMES[:2] * 3):
            options = {"tenant": tenant, "key": f"key{number}", "task_id": f"id{number}"}
            named = ", ".join(f"{name} => '{value}'" for name, value in options.items())
            task_id = server.sql(f"SELECT ponos.enqueue('jobs', 'wait', '0'::jsonb, {named})").strip()
            server.sql(f"SELECT ponos.signal('jobs', '{task_id}', 'go', '{number}'::jsonb)")
            assert not pool.enqueue("wait", 0, **options).is_new
        with pool.work({"wait": lambda job: job.wait("go")}):
            until(lambda: pool.info().kinds[0].done == 6, "the end of the tasks")


def test_an_app_creates_its_pool_with_parts(tmp_path):
    url = f"sqlite://{tmp_path}/ponos.db?timeout=60s"
    app = ponos.App(url, "mails", parts=4)

    @app.task
    def send(to: str) -> None: ...

    send.enqueue("ann")
    with ponos.sync.open(url) as client:
        info = client.pool("mails", inspect=True).info()
    assert (info.parts, info.kinds[0].queued) == (4, 1)


def test_an_id_that_several_keys_have_finds_no_wrong_task():
    with ponos.sync.open("memory://ambiguous") as client:
        pool = client.pool("jobs", parts=4)
        (task_id,) = {pool.enqueue("send", b"", task_id="same", key=f"key{number}").id for number in range(8)}
        with pytest.raises(ponos.ConflictError, match="several tasks have this id"):
            pool.task(task_id).cancel()
