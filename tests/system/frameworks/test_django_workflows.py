"""The workflow of docs/django.md, in Django's own Postgres."""

import sys

import ponos.sync
import pytest
from django_project import append, create, worker
from ponos_testing.paths import ROOT
from ponos_testing.postgres import Postgres
from ponos_testing.processes import run
from ponos_testing.waiting import HANG_SECONDS, until

SETTINGS = """
DATABASES["default"] = dict(
    ENGINE="django.db.backends.postgresql", NAME="postgres", USER="ponos", HOST="127.0.0.1", PORT={port},
    OPTIONS=dict(application_name="orm"),
)
TASKS["default"]["OPTIONS"] = dict(database="default", parameters=dict(application_name="ponos"))
"""
ONLY_FUNCTIONS_OF_THE_APP = """
from django.contrib.auth.models import User
from django.tasks import default_task_backend

@default_task_backend.app.task
def in_thread(job):
    return User.objects.count()

@default_task_backend.app.task
async def on_loop(job):
    return await User.objects.acount()
"""
ENQUEUES = """
import logging, sys
from django.db import connection, transaction
from django.test import TestCase
from shop.tasks import review, welcome

class Case(TestCase):
    def runTest(self, review=review):
        review.enqueue(1)

logging.basicConfig(stream=sys.stdout)
review.enqueue(1)
Case().debug()
with transaction.atomic():
    review.enqueue_in(connection, 1)
    welcome.enqueue(1)
    print("MISTAKE")
    review.enqueue(1)
    welcome.get_backend().app.open_sync().pool.enqueue_many("of_the_pool", [1])
"""
TELLS_A_TASK = """
import logging, sys, ponos.sync
from django.db import connection, transaction
from shop.tasks import app, review

logging.basicConfig(stream=sys.stdout)
pool = app.open_sync().pool
added = review.enqueue(1)
added.task.signal("outside", True)
with transaction.atomic():
    ponos.sync.submit(connection, pool.task(added.id).signal_statement("submitted", True))
    transaction.on_commit(lambda: pool.task(added.id).notify("after_commit", True))
print("MISTAKE")
with transaction.atomic():
    pool.task(added.id).signal("approval", True)
    added.task.notify("inbox", True)
    added.cancel()
    transaction.set_rollback(True)
print("STATE", added.info().state)
"""
ENQUEUES_IN_A_HANDLER = """
import asyncio, logging, sys, ponos.sync
from django.db import transaction
from shop.tasks import app

@app.task
def parent(job: ponos.sync.Job, number: int):
    with transaction.atomic():
        job.enqueue("child", number)

async def main():
    async with app.work():
        await (await parent.enqueue(1)).result()

logging.basicConfig(stream=sys.stdout)
asyncio.run(main())
"""
ASSIGNS_A_URL = """
from shop.tasks import review, welcome

welcome.get_backend().app.url = "memory://"
review.enqueue(1)
"""
WITHOUT_DATABASE = """
from django.core.exceptions import ImproperlyConfigured
from django.test import SimpleTestCase

class Simple(SimpleTestCase):
    def test_it(self):
        with self.assertLogs("ponos") as log:
            welcome.enqueue(1)
        self.assertIn("a test uses the real database", log.output[0])
        self.assertRaises(ImproperlyConfigured, run_tasks)
"""
ORM_SESSIONS = "FROM pg_stat_activity WHERE application_name = 'orm'"


def manage(*arguments):
    return run(sys.executable, "manage.py", *arguments)


@pytest.fixture
def database(tmp_path, monkeypatch):
    monkeypatch.delenv("DJANGO_SETTINGS_MODULE", raising=False)
    monkeypatch.setenv("PYTHONPATH", str(ROOT / ".venv/transactions"))  # psycopg
    monkeypatch.chdir(tmp_path)
    with Postgres("fsync=off") as server:
        create(tmp_path, "memory://")
        append("mysite/settings.py", SETTINGS.format(port=server.port))
        yield server


def test_the_test_of_the_guide_leaves_the_real_database_alone(database):
    manage("test", "shop.tests", "--noinput")
    assert database.sql("SELECT count(*) FROM pg_namespace WHERE nspname = 'ponos'") == "0"


def test_only_an_enqueue_that_misses_the_transaction_is_warned_of(database):
    before, after = manage("shell", "--command", ENQUEUES).split("MISTAKE")
    assert "rollback" not in before
    assert "'review' was added within atomic(), and stays after a rollback" in after
    assert "'of_the_pool' was added within atomic()" in after


def test_only_a_message_to_a_task_that_misses_the_transaction_is_warned_of(database):
    before, after = manage("shell", "--command", TELLS_A_TASK).split("MISTAKE")
    assert "rollback" not in before
    assert "a signal was sent within atomic(), and stays after a rollback" in after
    assert "a message was sent to a task within atomic()" in after
    assert "a cancel was sent to a task within atomic()" in after
    assert "STATE cancelled" in after


CANCELS_ITS_OWN_TASK = """
from django.db import transaction
from shop.tasks import welcome

with transaction.atomic():
    result = welcome.enqueue(1)
    try:
        welcome.get_backend().cancel(result.id)
    except transaction.TransactionManagementError as error:
        print(error)
welcome.get_backend().cancel(result.id)
result.refresh()
print("STATUS", result.status)
"""


def test_a_cancel_is_refused_until_the_transaction_of_its_task_has_committed(database):
    printed = manage("shell", "--command", CANCELS_ITS_OWN_TASK)
    assert "cannot be cancelled within the transaction" in printed
    assert "STATUS FAILED" in printed


def test_a_url_that_the_program_assigns_stays(database):
    manage("shell", "--command", ASSIGNS_A_URL)
    assert database.sql("SELECT count(*) FROM pg_namespace WHERE nspname = 'ponos'") == "0"


def test_djangos_own_tasks_ignore_a_url_that_the_program_assigns(database):
    manage("shell", "--command", ASSIGNS_A_URL.replace("review.enqueue", "welcome.enqueue"))
    assert database.sql("SELECT count(*) FROM pg_namespace WHERE nspname = 'ponos'") == "1"


def test_an_enqueue_of_a_job_is_warned_of_too(database):
    assert "'child' was added within atomic()" in manage("shell", "--command", ENQUEUES_IN_A_HANDLER)


def test_functions_of_the_app_keep_no_idle_or_broken_connection(database, tmp_path):
    (tmp_path / "mysite/urls.py").write_text("urlpatterns = []")
    (tmp_path / "shop/tasks.py").unlink()
    append("shop/tasks.py", ONLY_FUNCTIONS_OF_THE_APP)
    manage("migrate", "auth")
    with worker(tmp_path), ponos.sync.open(database.url) as client:
        pool = client.pool("django", codec=ponos.json)
        assert pool.enqueue("in_thread", 0).result(timeout=HANG_SECONDS) == 0
        until(lambda: database.sql(f"SELECT count(*) {ORM_SESSIONS}") == "0")
        assert pool.enqueue("on_loop", 0).result(timeout=HANG_SECONDS) == 0
        assert database.sql(f"SELECT pg_terminate_backend(pid, 60000) {ORM_SESSIONS}") == "t"
        assert pool.enqueue("on_loop", 0, retries=1, retry_after=0.01).result(timeout=HANG_SECONDS) == 0


def test_a_test_without_a_test_database_is_warned_and_runs_no_real_task(database):
    append("shop/tests.py", WITHOUT_DATABASE)
    manage("test", "shop.tests.Simple", "--noinput")
