"""A project as `startproject` makes it, with the files of the guide."""

import contextlib
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

from ponos_testing.pages import blocks
from ponos_testing.processes import running

FRAMEWORK = "django.tasks" if find_spec("django.tasks") else "django_tasks"

#: A backend for each way in which the tests run a worker. Only `default` is that of the guide.
SETTINGS = """
DATABASES["default"]["CONN_MAX_AGE"] = None
DATABASES["other"] = DATABASES["default"] | {"NAME": BASE_DIR / "other.sqlite3"}
ALLOWED_HOSTS = ["testserver"]

def backend(pool, **options):
    options = {"url": TASKS["default"]["OPTIONS"]["url"], "pool": pool, **options}
    return TASKS["default"] | {"QUEUES": ["default", "mails"], "OPTIONS": options}

TASKS["default"]["OPTIONS"]["tasks"] |= {
    "shop.tasks.third_time_lucky": {"retries": 2, "retry_after": 0.01},
    "shop.tasks.doomed": {"retries": 20, "retry_after": 0.01, "retry_after_max": 0.01, "on_dead": "shop.tasks.mourn"},
    "shop.tasks.returns_a_set": {"retries": 2},
    "shop.tasks.too_slow": {"time_limit": 0.01},
}
TASKS["threads"] = backend("threads")
TASKS["processes"] = backend("processes", tasks={"shop.tasks.endless": {"time_limit": 0.2}})
TASKS["at once"] = backend("django", enqueue_on_commit=False)
TASKS["any queue"] = backend("any") | {"QUEUES": []}
TASKS["memory"] = backend("memory", url="memory://")
TASKS["misspelt"] = backend("misspelt", tasks={"shop.tasks.ecko": {"retries": 1}})
"""


def append(file, text):
    with open(file, "a") as opened:
        print(text.replace("django.tasks", FRAMEWORK), file=opened)


def create(folder, url):
    """Each Python block of the guide is added to the file that its first line names."""
    subprocess.run([sys.executable, "-m", "django", "startproject", "mysite", folder], check=True)
    (folder / "shop").mkdir()
    (folder / "shop/__init__.py").touch()
    apps = ["shop"] if FRAMEWORK == "django.tasks" else ["shop", "django_tasks"]
    append(folder / "mysite/settings.py", f"INSTALLED_APPS += {apps}")
    for text in blocks("docs/django.md", "python"):
        append(folder / text.split()[1], text.replace("redis://localhost:6379", url))


def extend(folder):
    """Adds the tasks and the settings that only the tests have."""
    append(folder / "mysite/settings.py", SETTINGS)
    append(folder / "shop/tasks.py", Path(__file__).with_name("shop_tasks.py").read_text())


@contextlib.contextmanager
def worker(folder, *options):
    with running([sys.executable, "manage.py", "ponos_worker", *options], folder) as process:
        yield process
