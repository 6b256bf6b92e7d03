"""The backend for Django's tasks, in Django's own database."""

import os
import sys
from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import DatabaseError, connection, connections, transaction
from django.utils import timezone
from ponos_testing.processes import running
from ponos_testing.waiting import HANG_SECONDS, until
from shop import Shop

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("django_db")]


class Undo(Exception):
    pass


@pytest.fixture
def count_orders(django_db: None) -> Any:
    from django_shop.tasks import count_orders

    return count_orders


@pytest.fixture
def announced(django_db: None) -> Iterator[list[str]]:
    """The ids for which `task_enqueued` is sent."""
    from django.tasks.signals import task_enqueued

    def receive(task_result: Any, **_: object) -> None:
        ids.append(task_result.id)

    ids: list[str] = []
    task_enqueued.connect(receive)
    yield ids
    task_enqueued.disconnect(receive)


def backend_with(**options: object) -> Any:
    from ponos.django import PonosBackend

    return PonosBackend("default", {"OPTIONS": options})


def place(count_orders: Any, item: str) -> Any:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO orders (item) VALUES (%s)", [item])
    return count_orders.enqueue(item)


def stored(shop: Shop) -> list[str]:
    shop.wait_until_applied()
    return sorted(shop.sql("SELECT id FROM ponos.tasks"))


def test_tasks_commit_and_roll_back_with_the_rows(
    shop: Shop, count_orders: Any, announced: list[str]
) -> None:
    from django.tasks.exceptions import TaskResultDoesNotExist

    with suppress(Undo), transaction.atomic():
        place(count_orders, "rolled back")
        raise Undo
    with transaction.atomic():
        before = place(count_orders, "before")
        with suppress(Undo), transaction.atomic():
            place(count_orders, "undone")
            raise Undo
        with transaction.atomic():
            released = place(count_orders, "released")
        with pytest.raises(TaskResultDoesNotExist):
            before.refresh()
        assert announced == []
    assert count_orders.get_result(before.id).args == ["before"]
    outside = place(count_orders, "outside")
    results = [before, released, outside]
    assert announced == [result.id for result in results]
    assert stored(shop) == sorted(announced)

    worker = [sys.executable, "-m", "django", "ponos_worker"]
    with running(worker, Path(__file__).parent, SHOP_DATABASE=shop.name, PYTHONPATH=":".join(sys.path)):
        for result in results:
            until(lambda result=result: result.refresh() or result.is_finished)
            assert result.return_value == 1


def test_a_task_is_stored_though_nothing_runs_after_the_commit(shop: Shop, count_orders: Any) -> None:
    def die() -> None:
        raise Undo

    later = (timezone.now() + timedelta(days=1)).replace(microsecond=0)
    with suppress(Undo), transaction.atomic():
        transaction.on_commit(die)
        result = count_orders.using(priority=-5, run_after=later).enqueue("pen")
    read = count_orders.get_result(result.id)
    assert (read.status, read.task.priority, read.task.run_after) == ("READY", -5, later)
    assert stored(shop) == [result.id]
    assert shop.sql("SELECT due FROM ponos.tasks WHERE state = 'delayed'") == [later]


def test_a_task_that_cannot_be_inserted_takes_the_rows_with_it(shop: Shop, count_orders: Any) -> None:
    with pytest.raises(DatabaseError, match="read-only"), transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("INSERT INTO orders (item) VALUES ('pen')")
        cursor.execute("SET TRANSACTION READ ONLY")
        count_orders.enqueue("pen")
    assert shop.sql("SELECT item FROM orders") == []


def test_only_a_transaction_of_its_own_database_is_joined(shop: Shop, count_orders: Any) -> None:
    with transaction.atomic(using="other"):
        after_other = count_orders.enqueue("pen")
        assert stored(shop) == []
    transaction.set_autocommit(False)
    count_orders.enqueue("rolled back")
    transaction.rollback()
    manual = count_orders.enqueue("pen")
    transaction.commit()
    transaction.set_autocommit(True)

    at_once, by_url = backend_with(database="default", enqueue_on_commit=False), backend_with(url=shop.url)
    shop.endings.callback(at_once.app.close_sync)
    shop.endings.callback(by_url.app.close_sync)
    with suppress(Undo), transaction.atomic():
        not_waiting = at_once.enqueue(count_orders, ["pen"], {})
        by_url.enqueue(count_orders, ["rolled back"], {})
        raise Undo
    assert stored(shop) == sorted([after_other.id, manual.id, not_waiting.id])


def test_the_url_has_the_login_the_role_and_the_parameters(
    shop: Shop, count_orders: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    password = "p@ss /&?#+%=ä"
    shop.sql(f"""CREATE ROLE "shop owner"; GRANT CREATE ON DATABASE {shop.name} TO "shop owner" """)
    shop.sql(f"""CREATE ROLE clerk LOGIN NOINHERIT PASSWORD '{password}' IN ROLE "shop owner" """)
    options = {"assume_role": "shop owner", "server_side_binding": True, "sslmode": "disable"}
    login = {"USER": "clerk", "PASSWORD": password, "PORT": shop.server.port, "OPTIONS": options}
    for name, value in login.items():
        monkeypatch.setitem(connections["default"].settings_dict, name, value)
    monkeypatch.delenv("PGPORT")
    backend = backend_with(database="default", parameters={"schema": "jobs"})
    shop.endings.callback(backend.app.close_sync)
    with transaction.atomic():
        result = backend.enqueue(count_orders, ["pen"], {})
    assert backend.get_result(result.id).status == "READY"
    assert shop.sql("SELECT id FROM jobs.tasks") == [result.id]
    assert shop.sql("SELECT pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname = 'jobs'") == [
        "shop owner"
    ]


def test_options_that_could_name_another_database_are_refused() -> None:
    for options, message in [
        ({"database": "absent"}, "no PostgreSQL database 'absent'"),
        ({"database": "file"}, "no PostgreSQL database 'file'"),
        ({"database": "default", "url": "postgres://"}, "has a url, so it cannot have database"),
        ({"url": "postgres://", "parameters": {"schema": "jobs"}}, "has a url, so it cannot have"),
        ({"database": "default", "parameters": {"dbname": "other"}}, "cannot have 'dbname'"),
    ]:
        with pytest.raises(ImproperlyConfigured, match=message):
            backend_with(**options)


def test_the_test_runner_can_drop_its_database(shop: Shop) -> None:
    command = [
        sys.executable,
        "-m",
        "django",
        "test",
        "django_shop.cases",
        "--settings=django_shop.settings",
        "--noinput",
    ]
    # The role has the schema's name, so by the default path its transaction would remember that the schema is missing.
    variables = {
        "SHOP_DATABASE": shop.name,
        "PYTHONPATH": os.pathsep.join(sys.path),
        "PGOPTIONS": "-c search_path=public",
    }
    with running(command, Path(__file__).parent, **variables) as runner:
        assert runner.wait(HANG_SECONDS) == 0
