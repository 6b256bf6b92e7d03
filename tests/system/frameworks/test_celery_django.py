"""The project of docs/celery.md, on Celery and on `ponos.celery`."""

import shutil
import subprocess
import sys

import pytest
from celery_systems import CELERY, PONOS, PROGRAMS
from ponos_testing.pages import block, blocks
from ponos_testing.processes import ponos_command
from ponos_testing.redis import running_redis
from ponos_testing.waiting import until

PAGE = "docs/celery.md"
SETTINGS = """
INSTALLED_APPS += ["shop"]
TIME_ZONE = "Europe/Berlin"
CELERY_WORKER_CONCURRENCY = 1
"""


def create(system, folder, url):
    """Each Python block of the guide is added to the file that its first line names."""

    def append(name, text):
        with open(folder / name, "a") as file:
            file.write(system.translated(text).replace("redis://localhost:6379", url))

    subprocess.run([sys.executable, "-m", "django", "startproject", "mysite", folder], check=True)
    (folder / "shop").mkdir()
    append("shop/__init__.py", "")
    append("mysite/settings.py", SETTINGS)
    for text in blocks(PAGE, "python"):
        append(text.split()[1], text)
    shutil.copy(PROGRAMS / "django_models.py", folder / "shop/models.py")
    system.copy(folder, "effects.py", "django_stories.py")
    system.run(folder, url, "manage.py", "migrate", "--run-syncdb")


@pytest.fixture(scope="module", params=[CELERY, PONOS], ids=lambda system: system.package)
def project(request, tmp_path_factory):
    """The system, the folder and the URL of a project whose worker runs."""
    system, folder = request.param, tmp_path_factory.mktemp("project")
    command = [sys.executable, "-m", *block(PAGE, "sh", "ponos worker").split()]
    if system is CELERY:
        command = system.worker_command("mysite.celery", ["celery", "mails"], beat=False)
    with running_redis() as redis:
        url = redis.patient_url if system is PONOS else redis.url
        create(system, folder, url)
        with system.working(folder, url, command):
            yield system, folder, url


def test_the_program_of_the_guide_prints_what_it_shows(project):
    system, folder, url = project
    printed = system.run(folder, url, "manage.py", "shell", "--verbosity=0", "--command=import sign_up")
    assert printed == block(PAGE, "text", "welcome")


def test_the_tests_of_the_guide_pass(project):
    system, folder, url = project
    system.run(folder, url, "manage.py", "test", "shop")


def test_tasks_follow_transactions_and_their_ids_fit_a_column(project):
    system, folder, url = project
    assert system.tell(folder, url, "django_stories") == {
        "story_commit": {"effects": [["committed"], ["committed"]]},
        "story_id_in_a_column": {"effects": [True, "SUCCESS"]},
        "story_error_of_a_model": {"effects": True},
        "story_zone": {"effects": "Europe/Berlin"},
    }


@pytest.mark.parametrize("project", [PONOS], indirect=True, ids=["ponos.celery"])
def test_the_command_knows_the_schedules_and_the_queues(project):
    _, _, url = project
    until(lambda: "Europe/Berlin" in ponos_command("--url", url, "schedules", "celery").stdout)
    for change in ("pause", "resume"):
        until(lambda: ponos_command("--url", url, change, "celery", "--queue", "mails").returncode == 0)  # noqa: B023
