"""The tutorial, step by step as its page has it, in an empty folder."""

import os
import re
import signal
import socket
import subprocess
import sys
import urllib.request

import pytest
from ponos_testing.paths import ROOT
from ponos_testing.ports import free_port
from ponos_testing.postgres import Postgres
from ponos_testing.programs import search_path
from ponos_testing.waiting import until_passes

pytestmark = pytest.mark.tier("full")

PORTS = ["6379", "8000", "7667"]
PATIENCE = 600
# Here the reader leaves SQLite.
STOP_ALL = "Stop the web app, the worker and the dashboard with Ctrl-C."


@pytest.fixture
def ports():
    return {port: str(free_port()) for port in PORTS}


@pytest.fixture(params=["Postgres", "Redis"])
def server(request, monkeypatch):
    """The page starts Redis itself, and expects a running Postgres."""
    if request.param == "Redis":
        yield request.param
        return
    with Postgres() as postgres:
        monkeypatch.setenv("PGPORT", str(postgres.port))
        monkeypatch.setenv("PGUSER", "ponos")
        monkeypatch.setenv("PATH", f"{os.environ['PATH']}{os.pathsep}{postgres.bin}")
        yield request.param


def page_in(language, server, ports):
    """The page with only the tabs of this language and this server."""

    def own_tab(region):
        parts = re.split(r"(?m)^\*\*(\w+)\*\*$", region[1])
        return parts[parts.index(language if language in parts else server) + 1]

    page = (ROOT / "docs/tutorial.md").read_text()
    page = re.sub(r"(?s)<!-- tabs -->(.*?)<!-- /tabs -->", own_tab, page)
    # `make test-full` tries the installs from git, which compile for minutes.
    page = page.replace('"git+file://$PONOS#subdirectory=bindings-python"', "$PONOS/target/packages/*.whl")
    page = page.replace('"git+file://$PONOS"', "$PONOS/target/packages/*.tgz")
    return re.sub("|".join(PORTS), lambda port: ports[port[0]], page)


class Reader:
    """Does what the blocks of the page say."""

    def __init__(self, folder):
        self.folder = folder
        self.preparation = ""
        self.terminals = {}
        constraints = " ".join(file.as_uri() for file in ROOT.glob("tools/setup/requirements/*.txt"))
        self.environment = os.environ | {
            "PONOS": str(ROOT),
            "PIP_CONSTRAINT": constraints,
            "PATH": search_path(),
        }

    def run(self, command, wanted=""):
        """In the wanted output, an ellipsis stands for any text, and the width of a space does not count."""
        script = ["bash", "-ec", self.preparation + command]
        done = subprocess.run(
            script,
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=PATIENCE,
            check=False,
        )
        assert done.returncode == 0, f"{command}{done.stdout}{done.stderr}"
        pieces = [re.escape(piece.strip()) for piece in " ".join(wanted.split()).split("…")]
        assert not wanted or re.fullmatch(".*".join(pieces), " ".join(done.stdout.split())), done.stdout

    def stop(self, terminal: str) -> None:
        self.terminals[terminal].send_signal(signal.SIGINT)
        self.terminals[terminal].wait(PATIENCE)

    def start(self, terminal, command):
        if terminal in self.terminals:
            self.stop(terminal)
        script = ["bash", "-ec", f"{self.preparation}exec {command}"]
        self.terminals[terminal] = subprocess.Popen(script, cwd=self.folder, env=self.environment)
        if port := re.search(r"--port (\d+)", command):
            until_passes(lambda: socket.create_connection(("127.0.0.1", int(port[1]))).close(), PATIENCE)

    def save(self, text):
        adds, name = re.match(r"(?:#|//) (Add to )?(\S+)\n", text).groups()
        with (self.folder / name).open("a" if adds else "x") as file:
            file.write(text)

    def follow(self, fence, text, wanted):
        if fence != "sh":
            self.save(text)
        elif terminal := re.fullmatch(r"# Terminal (\d)\n(.*\n)", text):
            self.start(*terminal.groups())
        elif "export PONOS_URL" in text:
            self.preparation += text
        elif text.startswith(("curl", "ponos")) and wanted:
            until_passes(lambda: self.run(text, wanted), PATIENCE)
        else:
            self.run(text, wanted)

    def read(self, part: str) -> None:
        for step in re.findall(r"(?s)```(\w+)\n(.*?)```\n(?:\n```text\n(.*?)```)?", part):
            self.follow(*step)

    def busy_terminals(self) -> list[str]:
        return sorted(terminal for terminal, process in self.terminals.items() if process.poll() is None)

    def close(self):
        for process in self.terminals.values():
            process.kill()
            process.wait()


def type_check(language, folder):
    if language == "Python":
        return [sys.executable, "-m", "mypy", "--strict", *folder.glob("*.py")]
    compiler = ROOT / "bindings-node/node_modules/typescript/bin/tsc"
    flags = ["--strict", "--noEmit", "--module", "nodenext", "--lib", "esnext", "--types", "node"]
    return ["node", compiler, *flags, *folder.glob("*.ts")]


@pytest.mark.parametrize("language", ["Python", "TypeScript"])
def test_each_step_does_what_the_page_says(language, server, ports, tmp_path, request):
    page = page_in(language, server, ports)
    reader = Reader(tmp_path)
    request.addfinalizer(reader.close)
    on_sqlite, on_server = page.split(STOP_ALL)

    reader.read(on_sqlite)
    assert reader.busy_terminals() == ["2", "3", "4"]
    dashboard = re.search(r"Open <(.*?)>", page)[1]
    assert b"Ponos" in until_passes(
        lambda: urllib.request.urlopen(dashboard, timeout=PATIENCE).read(), PATIENCE
    )

    for terminal in reader.busy_terminals():
        reader.stop(terminal)
    assert (tmp_path / "signups.db").exists()
    reader.read(on_server)
    assert reader.busy_terminals() == (["2", "3", "4"] if server == "Redis" else ["2", "3"])
    subprocess.run(type_check(language, tmp_path), cwd=tmp_path, check=True)
