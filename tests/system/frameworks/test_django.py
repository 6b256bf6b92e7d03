"""`ponos.django` in the project of the guide, with real workers on a real Redis. This process is its web server."""

import asyncio
import contextlib
import importlib
import os
import signal
import subprocess
import sys
import threading
from datetime import timedelta

import django
import django_project
import ponos
import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import connections, transaction
from django.test import Client, modify_settings
from django.utils import timezone
from django_project import worker
from ponos.django import BackendOptions, PonosBackend
from ponos.django.framework import TaskResultDoesNotExist, signals, task_backends
from ponos_testing.paths import ROOT
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")


@pytest.fixture(scope="module")
def project(redis, tmp_path_factory):
    folder = tmp_path_factory.mktemp("project")
    django_project.create(folder, redis.patient_url)
    django_project.extend(folder)
    sys.path.insert(0, str(folder))
    os.environ["DJANGO_SETTINGS_MODULE"] = "mysite.settings"
    django.setup()
    call_command("migrate", "auth", verbosity=0)
    with worker(folder):
        yield folder
    for backend in task_backends.all():
        backend.app.close_sync()


@pytest.fixture
def tasks(project):
    return importlib.import_module("shop.tasks")


def pool_of(alias):
    return task_backends[alias].app.open_sync().pool


def reaches(result, status):
    until(lambda: result.refresh() or result.is_finished or result.status == status)
    assert result.status == status, result.errors
    return result


def value_of(result):
    return reaches(result, "SUCCESSFUL").return_value


def signals_of(project, result):
    lines = (project / "signals.log").read_text().splitlines()
    return [line.partition(" ")[2] for line in lines if line.startswith(result.id)]


def test_the_views_of_the_guide_add_a_task_and_read_its_result(project):
    id = Client().post("/sign-up/ann").json()["id"]
    until(lambda: Client().get(f"/status/{id}").json() == {"status": "SUCCESSFUL"})
    assert task_backends["default"].get_result(id).return_value == "welcome, ann"


def test_a_result_has_all_that_django_promises(project, tasks):
    task = tasks.echo.using(priority=-7, queue_name="mails")
    added = task.enqueue(1, (2, "ü"), big=2**70, keys={3: None})
    assert (added.status, added.attempts, added.started_at) == ("READY", 0, None)
    assert added.enqueued_at is not None and len(added.id) < 64
    arguments = [[1, [2, "ü"]], {"big": 2**70, "keys": {"3": None}}]
    assert value_of(added) == arguments
    read = tasks.echo.get_result(added.id)
    assert (read.task, read.backend, [read.args, read.kwargs]) == (task, "default", arguments)
    assert (read.errors, read.worker_ids) == ([], [each.id for each in pool_of("default").workers()])
    assert read.enqueued_at <= read.started_at == read.last_attempted_at <= read.finished_at
    assert timezone.is_aware(read.finished_at)
    assert signals_of(project, added) == ["started RUNNING", "finished SUCCESSFUL"]


def test_a_task_may_return_nothing(tasks):
    assert value_of(tasks.nothing.enqueue()) is None


def test_another_program_may_add_a_task_without_a_payload(tasks):
    stored = pool_of("default").enqueue("shop.tasks.echo", None)
    assert value_of(tasks.echo.get_result(stored.id)) == [[], {}]


def test_a_task_and_its_caller_may_be_async(tasks):
    async def story():
        await tasks.Group.objects.acreate(name="async")
        result = await tasks.count_groups.aenqueue("async")
        while not result.is_finished:
            await result.arefresh()
        return (await tasks.count_groups.aget_result(result.id)).return_value

    assert asyncio.run(asyncio.wait_for(story(), HANG_SECONDS)) == 1


def test_a_failure_is_final_by_default_and_has_its_exception(project, tasks):
    result = reaches(tasks.out_of_stock.enqueue(), "FAILED")
    [error] = result.errors
    assert (error.exception_class, result.attempts) == (tasks.OutOfStock, 1)
    assert all(part in error.traceback for part in ("no tea", "in out_of_stock", "KeyError"))
    assert "ponos/django" not in error.traceback
    assert result.finished_at is not None
    assert signals_of(project, result) == ["started RUNNING", "finished FAILED"]


def test_retries_show_in_the_context_and_in_the_result(project, tasks):
    result = tasks.third_time_lucky.enqueue()
    assert value_of(result) == [result.id, "RUNNING", 2]
    assert [each.exception_class for each in result.errors] == [ValueError, ValueError]
    assert (result.attempts, all(result.worker_ids)) == (3, True)
    assert result.started_at < result.last_attempted_at
    assert signals_of(project, result) == ["started RUNNING"] * 3 + ["finished SUCCESSFUL"]


def test_the_task_of_on_dead_gets_the_arguments_of_the_failed_one(tasks, tmp_path):
    file = tmp_path / "mourned"
    tasks.doomed.enqueue(str(file))
    until(file.exists)


def test_a_return_value_that_is_not_json_fails_without_a_retry(tasks):
    result = reaches(tasks.returns_a_set.enqueue(), "FAILED")
    assert (result.attempts, [each.exception_class for each in result.errors]) == (1, [TypeError])


@pytest.mark.parametrize("argument", [{1}, float("nan"), "\ud800"], ids=ascii)
def test_an_argument_that_is_not_json_is_refused_before_the_commit(tasks, argument):
    with transaction.atomic(), pytest.raises((TypeError, ValueError)):
        tasks.echo.enqueue(argument)


def test_a_task_does_not_start_before_its_run_after(tasks):
    later = tasks.nothing.using(run_after=timezone.now() + timedelta(hours=1)).enqueue()
    soon = tasks.nothing.using(run_after=timezone.now() + timedelta(seconds=0.3)).enqueue()
    assert reaches(soon, "SUCCESSFUL").started_at > soon.task.run_after - timedelta(milliseconds=1)
    read = tasks.nothing.get_result(later.id)
    assert (read.status, read.task.run_after, read.finished_at) == ("READY", later.task.run_after, None)
    pool_of("default").task(later.id).cancel()
    assert [each.exception_class for each in reaches(later, "FAILED").errors] == [ponos.PonosError]


def is_stored(result):
    with contextlib.suppress(TaskResultDoesNotExist):
        result.refresh()
        return True
    return False


def test_a_task_is_added_at_the_commit_and_sees_its_rows(tasks):
    seen = []

    def note(task_result, **_):
        seen.append(task_result.id)

    signals.task_enqueued.connect(note)
    with transaction.atomic():
        result = tasks.count_groups.enqueue("committed")
        id = result.id
        assert (is_stored(result), result.enqueued_at, seen) == (False, None, [])
        tasks.Group.objects.create(name="committed")
    assert (seen, result.id) == ([id], id)
    assert value_of(result) == 1


def test_a_rollback_drops_the_task(tasks):
    with pytest.raises(ZeroDivisionError), transaction.atomic():
        dropped = tasks.nothing.enqueue()
        at_once = tasks.nothing.using(backend="at once").enqueue()
        raise ZeroDivisionError
    with transaction.atomic():
        kept = tasks.nothing.enqueue()
        with transaction.atomic():
            inner = tasks.nothing.enqueue()
            transaction.set_rollback(True)
    assert [is_stored(each) for each in (dropped, at_once, kept, inner)] == [False, True, True, False]


@pytest.mark.parametrize("rolled_back", ["default", "other", None])
def test_a_task_waits_for_the_transactions_of_all_databases(tasks, rolled_back):
    with transaction.atomic():
        with transaction.atomic(using="other"):
            result = tasks.nothing.enqueue()
            if rolled_back:
                transaction.set_rollback(True, using=rolled_back)
        assert not is_stored(result)
    assert is_stored(result) == (rolled_back is None)


def test_an_enqueue_outside_of_a_transaction_opens_no_database(tasks):
    connections.close_all()
    tasks.nothing.enqueue()
    assert [each.connection for each in connections.all()] == [None, None]


def test_the_connections_of_tasks_are_closed_whatever_conn_max_age_says(tasks):
    results = [tasks.query.enqueue(fails=number % 2 == 1) for number in range(30)]
    until(lambda: all(each.refresh() or each.is_finished for each in results))
    assert value_of(tasks.open_connections.enqueue()) == [False] * 30


@pytest.mark.parametrize("id", ["", "nonsense", "t.unknown", "t.\n", 7])
def test_an_unknown_id_has_no_result(tasks, id):
    with pytest.raises(TaskResultDoesNotExist):
        tasks.echo.get_result(id)


@pytest.mark.parametrize("kind", ["shop.tasks.not_a_task", "this.s"])
def test_a_name_that_is_no_task_is_neither_run_nor_imported(tasks, tmp_path, kind):
    stored = pool_of("default").enqueue(kind, {"args": [str(tmp_path / "ran")]})
    assert value_of(tasks.nothing.enqueue()) is None
    assert (stored.info().unserved, stored.info().starts) == (True, 0)
    with pytest.raises(TaskResultDoesNotExist, match="no task of this project"):
        task_backends["default"].get_result(stored.id)
    assert "this" not in sys.modules


def test_the_schedule_of_the_guide_runs_with_the_priority_of_its_task(tasks):
    pool = pool_of("default")
    until(pool.schedules)
    pool.trigger("nightly")
    stored, *_ = until(lambda: pool.find(kind="shop.tasks.count_users").tasks)
    result = tasks.count_users.get_result(stored.id)
    assert (type(value_of(result)), result.task.priority) == (int, 0)


def test_threads_share_a_client_and_a_forked_process_opens_its_own(tasks):
    apps = []
    thread = threading.Thread(target=lambda: apps.append(task_backends["default"].app))
    thread.start()
    thread.join()
    assert apps == [task_backends["default"].app]
    program = """
import os, django
django.setup()
from shop.tasks import echo
first = echo.enqueue("parent")
if os.fork() == 0:
    print(echo.get_result(first.id).id, echo.enqueue("child").id, flush=True)
    os._exit(0)
os.wait()
print(echo.enqueue("parent again").id)
"""
    folder = os.path.dirname(tasks.__file__) + "/.."
    ids = subprocess.check_output(
        [sys.executable, "-c", program], cwd=folder, text=True, timeout=HANG_SECONDS
    ).split()
    values = [value_of(tasks.echo.get_result(id))[0] for id in ids]
    assert values == [["parent"], ["child"], ["parent again"]]


def test_a_worker_runs_its_queue_by_priority_and_drains_on_sigterm(project, tasks, tmp_path):
    now = tasks.now.using(backend="threads", queue_name="mails")
    ordered = {priority: now.using(priority=priority).enqueue() for priority in (-100, 0, 100, 50)}
    other_queue = now.using(queue_name="default", priority=100).enqueue()
    with worker(project, "--backend=threads", "--queue=mails", "--concurrency=1") as process:
        assert sorted(ordered, key=lambda priority: value_of(ordered[priority])) == [100, 50, 0, -100]
        held = tasks.held.using(backend="threads", queue_name="mails").enqueue(str(tmp_path / "release"))
        reaches(held, "RUNNING")
        # A worker gives back a task that it has claimed, and not started yet.
        until((tmp_path / "release.started").exists)
        process.send_signal(signal.SIGTERM)
        until(lambda: pool_of("threads").workers()[0].leaving)
        (tmp_path / "release").touch()
        assert process.wait(HANG_SECONDS) == 0
    assert (value_of(held), held.attempts) == (process.pid, 1)
    assert reaches(other_queue, "READY").attempts == 0


def test_child_processes_run_tasks_and_are_killed_at_the_time_limit(project, tasks):
    with worker(project, "--backend=processes", "--processes=1") as process:
        assert value_of(tasks.held.using(backend="processes").enqueue(str(project))) != process.pid
        failed = reaches(tasks.out_of_stock.using(backend="processes").enqueue(), "FAILED")
        late = reaches(tasks.endless.using(backend="processes").enqueue(), "FAILED")
    assert [each.exception_class for each in failed.errors + late.errors] == [
        tasks.OutOfStock,
        ponos.PonosError,
    ]
    assert "time limit" in late.errors[0].traceback


@pytest.mark.parametrize(
    ("params", "message"),
    [
        ({}, r"TASKS\['x'\]\['OPTIONS'\]: .*missing required field `url`"),
        ({"OPTIONS": {"url": None}}, r"Expected `str`, got `null` - at `\$.url`"),
        ({"OPTIONS": {"url": "redis://", "retry": 3}}, "unknown key 'retry'; use url, pool"),
        ({"OPTIONS": {"url": "redis://", "retries": -1}}, r">= 0 - at `\$.retries`"),
        (
            {"OPTIONS": {"url": "redis://", "tasks": {"a.b": {"pool": "c"}}}},
            r"\['a.b'\] has the unknown key 'pool'",
        ),
        ({"OPTIONS": {"url": "redis://"}, "QUEUES": "mails"}, r"\['QUEUES'\]: Expected `array`"),
    ],
)
def test_wrong_settings_are_named(params, message):
    with pytest.raises(ImproperlyConfigured, match=message):
        PonosBackend("x", params)


@pytest.mark.parametrize(
    ("option", "message"),
    [
        ("--backend=missing", "'missing' doesn't exist"),
        ("--queue=males", "does not have males"),
        ("--backend=any queue", "name some with --queue"),
        ("--backend=memory", "cannot reach the memory://"),
        ("--backend=misspelt", "no task: shop.tasks.ecko"),
    ],
)
def test_a_worker_says_why_it_cannot_start(project, option, message):
    with pytest.raises(CommandError, match=message):
        call_command("ponos_worker", option)


def test_a_check_warns_if_the_command_is_not_installed(project):
    assert task_backends["default"].check() == []
    with modify_settings(INSTALLED_APPS={"remove": ["ponos.django"]}):
        assert [each.id for each in task_backends["default"].check()] == ["ponos.W001"]


def test_the_guide_has_each_option():
    guide = (ROOT / "docs/django.md").read_text()
    assert [name for name in BackendOptions.__annotations__ if f"| `{name}` |" not in guide] == []


def test_ponos_alone_does_not_import_django():
    program = "import sys, ponos, ponos.sync, ponos.cli; sys.exit('django' in sys.modules)"
    subprocess.run([sys.executable, "-c", program], check=True, timeout=HANG_SECONDS)
