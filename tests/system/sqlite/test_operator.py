"""The command and the dashboard on a file."""

import json
import urllib.request

import ponos.sync
import pytest
from disk import url_of
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import HANG_SECONDS

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def client(url):
    """It has a task that no worker serves."""
    with ponos.sync.open(url) as client:
        client.scope("shop").pool("mails", codec=ponos.json).enqueue("send", {"to": "ann"}, task_id="welcome")
        yield client


def test_doctor_finds_a_task_without_a_worker(client, url):
    ended = ponos_command("doctor", "--json", "--url", url)
    assert ended.returncode == 1, ended.stderr
    assert "no_worker" in ended.stdout


def test_why_names_the_pause_that_the_command_has_set(client, url):
    pool = client.scope("shop").pool("mails", codec=ponos.json)
    assert ponos_command("pause", "mails", "--url", url).returncode == 0
    with pool.work({"send": lambda job: job.payload["to"]}):
        ended = ponos_command("why", "mails", "welcome", "--url", url)
        assert "paused" in ended.stdout, ended.stderr
        assert ponos_command("resume", "mails", "--url", url).returncode == 0
        assert pool.task("t.welcome").result(timeout=HANG_SECONDS) == "ann"


@pytest.mark.parametrize(("sync", "said"), [("full", "is flushed"), ("normal", "a power cut loses")])
def test_check_says_what_a_power_cut_loses_and_how_much_room_is_left(client, file, sync, said):
    ended = ponos_command("check", "--url", url_of(file, f"sync={sync}"))
    assert said in ended.stdout, ended.stderr
    assert "there is room for" in ended.stdout


def test_the_dashboard_shows_the_tasks_of_a_file(client):
    address = client.dashboard(listen="127.0.0.1:0")
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def read(path):
        # The dashboard's pages send this header.
        request = urllib.request.Request(f"{address.rstrip('/')}/api/{path}", headers={"x-ponos": "1"})
        with without_proxy.open(request, timeout=HANG_SECONDS) as answer:
            return json.load(answer)

    assert "no_worker" in json.dumps(read("overview"))
    assert "ann" in json.dumps(read("pool/task?scope=shop&name=mails&id=t.welcome"))
