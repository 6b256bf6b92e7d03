"""A call in Django is built and checked where it is made, and its signals tell the stored outcome. Each story has its own process."""

import sys
import textwrap

import ponos.sync
import pytest
from django_project import append, create, extend, worker
from ponos_testing.processes import run
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")

START = """
import asyncio, contextvars, logging, sys, time
import django
django.setup()
import ponos
from django.db import transaction
from ponos.django import get_app
from ponos.django.testing import run_tasks
from shop import tasks

logging.basicConfig(stream=sys.stdout, format="%(message)s")
app = get_app()
pool = app.open_sync().pool
"""
TESTS = """
from django.test import TestCase
from ponos.django import get_app
from .tasks import count_down, nothing

class Isolated(TestCase):
    def test_a_leaves_a_task(self):
        with self.captureOnCommitCallbacks(execute=True):
            nothing.enqueue()
        self.assertEqual(len(get_app().open_sync().pool.find().tasks), 1)

    test_b_does_the_same = test_a_leaves_a_task

    def test_c_runs_a_task_on_its_own_rows(self):
        with self.captureOnCommitCallbacks(execute=True):
            result = welcome.enqueue(User.objects.create(username="bob").id)
        run_tasks()
        result.refresh()
        self.assertEqual(result.return_value, "welcome, bob")

    def test_d_runs_the_tasks_that_a_task_adds(self):
        with self.captureOnCommitCallbacks(execute=True):
            count_down.enqueue(2)
        run_tasks()
        self.assertEqual([info.state for info in get_app().open_sync().pool.find().tasks], ["done"] * 3)
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("project")
    create(folder, "memory://")
    extend(folder)
    append(folder / "shop/tests.py", TESTS)
    return folder


@pytest.fixture
def story(folder, monkeypatch):
    monkeypatch.chdir(folder)
    monkeypatch.setenv("DJANGO_SETTINGS_MODULE", "mysite.settings")

    def story(text):
        (folder / "story.py").write_text(START + textwrap.dedent(text))
        return run(sys.executable, "story.py").splitlines()

    return story


def test_middleware_sees_the_context_of_the_call(story):
    assert story("""
        customer = contextvars.ContextVar("customer", default="public")

        @app.middleware.around_enqueue
        def set_tenant(call):
            call.options["tenant"] = customer.get()

        with transaction.atomic():
            ids = []
            for name in ("acme", "globex"):
                token = customer.set(name)
                ids.append(tasks.nothing.enqueue().id)
                customer.reset(token)
            print(len(pool.find().tasks))
        print(*(pool.task(id).info().tenant for id in ids))
    """) == ["0", "acme globex"]


def test_a_task_that_is_too_large_is_refused_before_the_commit(story):
    assert story("""
        with transaction.atomic():
            try:
                tasks.echo.enqueue("x" * 2**21)
            except ponos.InvalidError:
                print("refused")
    """) == ["refused"]


def test_a_declaration_holds_however_the_task_is_added(story):
    assert story("""
        pool.schedule("hourly", "shop.tasks.welcome", {"args": [1]}, every=3600)
        pool.trigger("hourly")
        added = [tasks.welcome.enqueue(1), pool.enqueue("shop.tasks.welcome", {"args": [1]}), tasks.review.enqueue(1)]
        for info in (pool.task(each.id).info() for each in added):
            print(info.kind, info.priority)
        print(pool.schedules()[0].kind)
        last = pool.task(pool.enqueue_batch("other", [1], "shop.tasks.welcome", {"args": [1]}).last).info()
        print(last.kind, last.priority)
    """) == [
        *["mails:shop.tasks.welcome 110"] * 2,
        "review 100",
        "mails:shop.tasks.welcome",
        "mails:shop.tasks.welcome 110",
    ]


@pytest.mark.parametrize(
    ("choice", "zone", "warns"), [(None, "UTC", True), (False, "UTC", False), (True, "Asia/Tokyo", False)]
)
def test_a_schedule_goes_by_the_time_zone_or_warns(story, choice, zone, warns):
    *warnings, found = story(f"""
        from django.conf import settings
        from ponos.django import PonosBackend

        settings.TIME_ZONE = "Asia/Tokyo"
        pool = PonosBackend("zoned", dict(OPTIONS=dict(url="memory://", use_time_zone={choice}))).app.open_sync().pool
        pool.schedule("nightly", "report", None, cron="0 3 * * *")
        print(pool.schedules()[0].zone or "UTC")
    """)
    assert (found, len(warnings)) == (zone, warns)


def test_each_write_that_a_rollback_leaves_behind_is_reported_with_its_line(story, folder):
    warnings = story("""
        client = app.open_sync().client
        task, notes, events = pool.enqueue("other", 1), client.map("notes"), client.stream("events")

        async def add():
            await tasks.review.enqueue(1)  # stays

        with transaction.atomic():
            tasks.nothing.enqueue()
            task.info()
            tasks.review.enqueue(1)  # stays
            tasks.review.enqueue(2)  # stays
            task.cancel()  # stays
            task.delete()  # stays
            pool.cancel_where(kind="other")  # stays
            pool.schedule("hourly", "other", 1, every=3600)  # stays
            pool.unschedule("hourly")  # stays
            notes.set("key", b"")  # stays
            events.publish("topic", b"")  # stays
            asyncio.run(add())
        with transaction.atomic():
            tasks.nothing.enqueue()
        transaction.set_autocommit(False)
        tasks.nothing.enqueue()  # stays
    """)
    lines = (folder / "story.py").read_text().splitlines()
    expected = [f"{folder}/story.py:{number}" for number, line in enumerate(lines, 1) if "# stays" in line]
    assert sorted(warning.partition(": ")[0] for warning in warnings) == sorted(expected)


@pytest.mark.parametrize("name", ["too_large", "too_slow"])
def test_the_signal_of_a_task_that_returns_and_fails_tells_the_stored_status(story, name):
    printed = story(f"""
        from ponos.django.framework import signals

        finished = []
        signals.task_finished.connect(lambda task_result, **_: finished.append(task_result.status), weak=False)
        result = tasks.{name}.enqueue()
        run_tasks()
        for _ in range({int(HANG_SECONDS) * 100}):
            if not finished:
                time.sleep(0.01)
        result.refresh()
        print(*finished, result.status)
    """)
    assert printed[-1] == "FAILED FAILED"


def test_the_signal_of_a_task_that_finishes_in_spite_of_a_cancel_tells_the_stored_status(story):
    printed = story("""
        from ponos.django.framework import signals

        def cancel(task_result, **_):
            tasks.nothing.get_backend().cancel(task_result.id)

        signals.task_started.connect(cancel)
        signals.task_finished.connect(lambda task_result, **_: print(task_result.status), weak=False)
        result = tasks.slow.enqueue()
        run_tasks()
        result.refresh()
        print(result.status)
    """)
    assert printed[-2:] == ["SUCCESSFUL"] * 2


def test_a_store_that_may_be_in_real_use_is_not_run_by_a_test(story):
    [refusal] = story("""
        app.url = "sqlite://real.db"
        try:
            run_tasks()
        except django.core.exceptions.ImproperlyConfigured as error:
            print(error)
    """)
    assert "memory://" in refusal


def test_a_cancel_fails_a_waiting_task_and_ignores_one_that_is_gone(story):
    assert story("""
        result = tasks.nothing.enqueue()
        for id in (result.id, result.id, "t.gone"):
            tasks.nothing.get_backend().cancel(id)
        result.refresh()
        print(result.status)
    """) == ["FAILED"]


def test_a_cancel_reaches_a_task_that_waits_for_the_commit(story):
    assert story("""
        with app.open_sync().pool.work({"shop.tasks.nothing": lambda job: None}):
            with transaction.atomic():
                cancelled, other = tasks.nothing.enqueue(), tasks.nothing.enqueue()
                tasks.nothing.get_backend().cancel(cancelled.id)
            pool.task(other.id).result()
        cancelled.refresh()
        print(cancelled.status, cancelled.attempts)
    """) == ["FAILED 0"]


def test_a_rollback_undoes_the_cancel_of_a_task_that_waits_for_the_commit(story):
    assert story("""
        with transaction.atomic():
            result = tasks.nothing.enqueue()
            with transaction.atomic():
                tasks.nothing.get_backend().cancel(result.id)
                transaction.set_rollback(True)
        print(pool.task(result.id).info().state)
    """) == ["queued"]


def test_a_task_is_stored_although_an_earlier_callback_of_its_commit_raises(story):
    assert story("""
        try:
            with transaction.atomic():
                tasks.nothing.enqueue()
                transaction.on_commit(lambda: 1 / 0)
                transaction.on_commit(lambda: print("Django drops this"))
                tasks.nothing.enqueue()
        except ZeroDivisionError:
            print(len(pool.find().tasks))
    """) == ["2"]


def test_the_rollback_to_a_manual_savepoint_drops_only_the_tasks_since_then(story):
    assert story("""
        with transaction.atomic():
            for name in ("first", "second"):
                savepoint = transaction.savepoint()
                tasks.echo.enqueue("dropped")
                transaction.savepoint_rollback(savepoint)
                tasks.echo.enqueue(name)
        print(*sorted(pool.task(info.id).payload()["args"][0] for info in pool.find().tasks))
    """) == ["first second"]


def test_each_test_begins_with_an_empty_store_and_can_run_its_tasks(story):
    run(sys.executable, "manage.py", "test", "shop.tests.Isolated", "shop.tests.WelcomeTest")


@pytest.mark.tier("long")
def test_child_processes_run_the_tasks_of_a_module_that_has_models_and_the_app(redis, tmp_path, monkeypatch):
    monkeypatch.delenv("DJANGO_SETTINGS_MODULE", raising=False)
    create(tmp_path, redis.patient_url)
    extend(tmp_path)
    append(tmp_path / "mysite/settings.py", 'TASKS["default"]["OPTIONS"]["pool"] = "children"')
    with ponos.sync.open(redis.patient_url) as client, worker(tmp_path, "--processes=1") as process:
        task = client.pool("children", codec=ponos.json).enqueue("shop.tasks.nothing", None)
        until(lambda: task.info().state == "done" or process.poll() is not None)
        assert process.poll() is None


def test_a_worker_reloads_changed_code(redis, tmp_path, monkeypatch):
    monkeypatch.delenv("DJANGO_SETTINGS_MODULE", raising=False)
    create(tmp_path, redis.patient_url)
    append(tmp_path / "mysite/settings.py", 'TASKS["default"]["OPTIONS"]["pool"] = "reloaded"')
    with ponos.sync.open(redis.patient_url) as client, worker(tmp_path, "--reload") as process:
        pool = client.pool("reloaded", codec=ponos.json)
        until(pool.workers, "the first worker")
        added = pool.enqueue("shop.tasks.later", None)
        file = tmp_path / "shop/tasks.py"
        source = file.read_text()
        file.write_text("def (")
        until(lambda: not pool.workers() or file.touch(), "the end of the first worker", poll_seconds=2)
        file.write_text(f"{source}\n@task\ndef later(): pass")
        # Django notices only the changes after its first look at a file.
        until(
            lambda: added.info().state == "done" or file.touch(),
            "the new task",
            poll_seconds=2,
        )
        process.terminate()
        assert process.wait(HANG_SECONDS) == 0
