"""The project of the Django guide, with no other change of its settings, in gunicorn. `make test-full` runs this."""

import json
import subprocess
import sys

import django_project
import ponos
import ponos.sync
from draining import is_listening
from ponos_testing.ports import free_port
from ponos_testing.processes import running
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.web import request

BEFORE_THE_FORK = """
from django.db import connection, transaction
from shop.views import sign_up

sign_up(None, "first")
with transaction.atomic():
    sign_up(None, "rolled back")
    transaction.set_rollback(True)
connection.close()
"""
CSRF = {"Cookie": f"csrftoken={'a' * 32}", "X-CSRFToken": "a" * 32}


def test_forked_web_servers_add_tasks_and_read_results(own_redis, tmp_path):
    django_project.create(tmp_path, own_redis.patient_url)
    django_project.append(tmp_path / "mysite/wsgi.py", BEFORE_THE_FORK)
    subprocess.run([sys.executable, "manage.py", "migrate"], cwd=tmp_path, check=True)
    port = free_port()
    command = [sys.executable, "-m", "gunicorn", "mysite.wsgi", "--preload", "--workers=2"]
    with running([*command, f"--bind=127.0.0.1:{port}"], tmp_path) as server, django_project.worker(tmp_path):
        try:
            until(lambda: is_listening(server, port))
            for name in ("ann", "bob", "eve", "joe"):
                id = json.loads(request(f"http://127.0.0.1:{port}/sign-up/{name}", "POST", CSRF))["id"]
                until(lambda id=id: "SUCCESSFUL" in request(f"http://127.0.0.1:{port}/status/{id}"))
        finally:
            server.terminate()  # so that it ends its workers
            server.wait(HANG_SECONDS)
    with ponos.sync.open(own_redis.patient_url) as client:
        pool = client.pool("django", codec=ponos.json)
        assert len(pool.find(kind="mails:shop.tasks.welcome").tasks) == 5
