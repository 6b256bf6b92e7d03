"""The command that comes with the wheel, and the dashboard of a running program."""

import json
import signal
import subprocess
import sys
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlsplit

import ponos.sync
import pytest

COMMAND = str(Path(sys.executable).with_name("ponos"))


def command(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([COMMAND, *words], capture_output=True, text=True, timeout=30, check=False)


def names_in_dashboard(url: str) -> list[str]:
    with closing(HTTPConnection(urlsplit(url).netloc, timeout=30)) as connection:
        connection.request("GET", "/api/overview", headers={"X-Ponos": "1"})
        return [each["name"] for each in json.load(connection.getresponse())["objects"]]


def test_the_command_finds_a_task_and_has_exit_codes(server: str) -> None:
    with ponos.sync.open(server) as client:
        client.pool("mails").enqueue("send", b"ann", task_id="a")
    assert json.loads(command("task", "mails", "a", "--json", "--url", server).stdout)["payload"] == "ann"
    assert command("tasks", "mials", "--url", server).returncode == 3


def test_the_help_has_the_worker_beside_the_other_commands() -> None:
    assert {"worker", "workers", "dashboard"} <= {
        line[:14].strip() for line in command("--help").stdout.splitlines()
    }
    assert "module:app" in command("worker", "--help").stdout
    assert "module:app" in command("help", "worker").stdout


@pytest.mark.tier("ci")
def test_ctrl_c_ends_the_command(server: str) -> None:
    words = [COMMAND, "dashboard", "--listen", "0", "--json", "--url", server]
    with subprocess.Popen(words, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout and names_in_dashboard(json.loads(process.stdout.readline())["url"]) == []
            process.send_signal(signal.SIGINT)
            assert process.wait(60) == -signal.SIGINT
        finally:
            process.kill()


def test_a_program_shows_its_embedded_engine(url: str) -> None:
    with ponos.sync.open(url) as client:
        client.pool("mails").enqueue("send", b"ann")
        assert names_in_dashboard(client.dashboard(listen="127.0.0.1:0")) == ["mails"]
