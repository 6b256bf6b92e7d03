"""Programs for Windows share files, servers and rings with those for Linux."""

import random
import shutil
import signal
import socket
import sqlite3
import subprocess
import time
from contextlib import closing
from pathlib import Path

import ponos.sync
import pytest
from ponos_testing.ledger import Ledger
from ponos_testing.ports import free_port
from ponos_testing.processes import run, starter
from ponos_testing.waiting import HANG_SECONDS, until_passes
from ponos_testing.workers import WORKER_SOURCES
from wine_place import WINDOWS_COMMAND, WINDOWS_PYTHON, WINE_PLACE

KILL_COUNT = 100


@pytest.fixture
def start(tmp_path):
    with starter(tmp_path) as start:
        yield start


def test_the_tests_that_run_on_windows_itself():
    command = [WINDOWS_PYTHON, "-m", "pytest", "-p", "no:cacheprovider"]
    subprocess.run(command, cwd=Path(__file__).parent / "native", check=True)


def test_a_shared_file_loses_nothing_in_kills_and_opens_on_linux(start, tmp_path):
    def start_on(command, system):
        interpreter, program, *arguments = command
        if system == "linux":
            return start(command)
        if interpreter == "node":
            return start([interpreter, WINE_PLACE / "node/worker/main.mjs", *arguments])
        return start([WINDOWS_PYTHON, program, *arguments])

    shutil.copytree(WORKER_SOURCES / "node", WINE_PLACE / "node/worker", dirs_exist_ok=True)
    url = f"sqlite://{tmp_path}/shared.db"
    dice = random.Random(1)
    ledger = Ledger(start_on)
    # They also race to create the file.
    running = [ledger.run(language, url, "windows") for language in ("python", "node", "python", "node")]
    for _ in range(KILL_COUNT):
        victim = running.pop(0)
        victim.wait_for_more("acknowledged", dice.randint(1, 3))
        # A line is printed between two commits. This moves the kill into one.
        time.sleep(dice.uniform(0, 0.02))
        victim.kill()
        running.append(ledger.run(dice.choice(["python", "node"]), url, "windows"))
    for process in running:
        process.wait_for("acknowledged")
        process.kill()
    ledger.check(url, [ledger.run("python", url, "linux")])
    with closing(sqlite3.connect(tmp_path / "shared.db")) as file:
        assert file.execute("PRAGMA integrity_check").fetchall() == [("ok",)]


def test_a_file_of_linux_opens_on_windows(tmp_path):
    with ponos.sync.open(f"sqlite://{tmp_path}/app.db") as client:
        client.pool("mails").enqueue("send", b"", task_id="first")
    assert "queued" in run(
        WINDOWS_COMMAND, "task", "mails", "first", "--url", "sqlite://app.db", cwd=tmp_path
    )


def test_a_ring_has_peers_of_both_systems(start):
    program = """if True:
        import sys, ponos.sync
        with ponos.sync.join_ring("ring://127.0.0.1:0/shop", peers=[sys.argv[1]]) as ring:
            users = ring.store("users", codec=ponos.text)
            users.set("bob", "guest")
            print("joined", flush=True)
            input()
            print("found", users.get("ann"), flush=True)
    """
    with ponos.sync.join_ring("ring://127.0.0.1:0/shop") as ring:
        users = ring.store("users", codec=ponos.text)
        users.set("ann", "admin")
        peer = start([WINDOWS_PYTHON, "-c", program, ring.address])
        peer.wait_for("joined")
        assert users.get("bob") == "guest"
        ring.leave()
    peer.tell()
    assert peer.wait_for("found") == ["admin"]


def test_ctrl_c_ends_a_sidecar_well(start):
    port = free_port()
    sidecar = start(
        [
            WINDOWS_COMMAND,
            "serve",
            "--url",
            "ring://127.0.0.1:0/shop",
            "--resp",
            f"127.0.0.1:{port}",
            "--http=off",
            "--probes=off",
        ]
    )
    with until_passes(lambda: socket.create_connection(("127.0.0.1", port))) as connection:
        connection.sendall(b"PING\r\n")
        assert connection.recv(64) == b"+PONG\r\n"
    sidecar.child.send_signal(signal.SIGINT)
    assert sidecar.child.wait(HANG_SECONDS) == 0
