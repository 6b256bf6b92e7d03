"""Peers in Python, Node and Rust are all killed at once, again and again, while each writes, deletes and counts."""

import itertools
import json
import os
import random
import signal
import socket
import subprocess
import sys
import threading
from collections import defaultdict
from contextlib import suppress

import ponos
import pytest
from disk_peers import Peers
from ponos_testing.paths import INSTALLED, PONOS_COMMAND
from ponos_testing.waiting import IS_FULL, until

pytestmark = pytest.mark.tier("long")

CUTS = 50 if IS_FULL else 3

# Each load reports a call when it is acknowledged, and a delete also before. It ends at its first error.
PYTHON = """
import itertools, sys, ponos, ponos.sync
url, folder, name = sys.argv[1:]
store = ponos.sync.join_ring(url, data_dir=folder).store("default", codec=ponos.text)
for number in itertools.count():
    store.set(f"{name}-{number}", "v")
    print("set", f"{name}-{number}", flush=True)
    print("counted", store.incr("count"), flush=True)
    if number % 2:
        print("deleting", f"{name}-{number}", flush=True)
        store.delete(f"{name}-{number}")
        print("deleted", f"{name}-{number}", flush=True)
"""
NODE = """
import { writeSync } from "node:fs";
import { joinRing, text } from "@ponos/ponos";
const [url, dataDir, name] = process.argv.slice(1);
const store = await (await joinRing(url, { dataDir })).store("default", { codec: text });
for (let number = 0; ; number++) {
  await store.set(`${name}-${number}`, "v");
  writeSync(1, `set ${name}-${number}\\n`);
  writeSync(1, `counted ${await store.incr("count")}\\n`);
  if (number % 2) {
    writeSync(1, `deleting ${name}-${number}\\n`);
    await store.delete(`${name}-${number}`);
    writeSync(1, `deleted ${name}-${number}\\n`);
  }
}
"""


def load_sidecar(sidecar, name, log):
    """The same load through the Redis port of the peer in Rust."""
    host, _, port = json.loads(sidecar.stdout.readline())["resp"].rpartition(":")
    with (
        suppress(OSError),
        socket.create_connection((host, port)) as line,
        log.open("w", buffering=1) as report,
    ):
        replies = line.makefile()

        def call(command):
            line.sendall(f"{command}\r\n".encode())
            reply = replies.readline()
            if not reply.startswith(("+", ":")):
                raise ConnectionError(reply)
            return reply[1:].strip()

        for number in itertools.count():
            call(f"SET {name}-{number} v")
            print("set", f"{name}-{number}", file=report)
            print("counted", call("INCR count"), file=report)
            if number % 2:
                print("deleting", f"{name}-{number}", file=report)
                call(f"DEL {name}-{number}")
                print("deleted", f"{name}-{number}", file=report)


def run_until_cut(peers, folder, cut, chance):
    logs = [folder / f"{language}-{cut}.log" for language in ("python", "node", "rust")]
    for log in logs:
        log.touch()
    python, node, rust = ([f"{peers.url(at)}&timeout=60s", peers.folders[at]] for at in range(3))
    with logs[0].open("w") as python_log, logs[1].open("w") as node_log:
        starts = [
            ([sys.executable, "-c", PYTHON, *python, logs[0].stem], python_log),
            (["node", "--input-type=module", "-e", NODE, *node, logs[1].stem], node_log),
            (
                [
                    PONOS_COMMAND,
                    "serve",
                    rust[0],
                    "--data-dir",
                    rust[1],
                    "--json",
                    "--resp=0",
                    "--http=off",
                    "--probes=off",
                ],
                subprocess.PIPE,
            ),
        ]
        chance.shuffle(starts)
        processes = [
            subprocess.Popen(command, stdout=output, cwd=INSTALLED / "node") for command, output in starts
        ]
    [sidecar] = [process for process in processes if process.stdout]
    load = threading.Thread(target=load_sidecar, args=(sidecar, logs[2].stem, logs[2]))
    load.start()
    try:
        wanted_bytes = chance.randrange(500, 5_000)
        until(lambda: min(log.stat().st_size for log in logs) > wanted_bytes, "each peer has written")
    finally:
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for process in processes:
                os.kill(process.pid, number)
        load.join()
        for process in processes:
            process.communicate()


def test_nothing_acknowledged_is_lost_and_nothing_deleted_returns(tmp_path):
    chance = random.Random(1)
    with Peers(tmp_path) as peers:
        for cut in range(CUTS):
            run_until_cut(peers, tmp_path, cut, chance)
        kept = {entry.key: entry.value for entry in peers.start(0, 1, 2).store("default", codec=ponos.text)}
    reports = defaultdict(list)
    for log in tmp_path.glob("*.log"):
        # The last line may be cut off.
        for line in log.read_text().split("\n")[:-1]:
            event, subject = line.split()
            reports[event].append(subject)
    assert set(reports["set"]) - set(reports["deleting"]) - kept.keys() == set()
    assert set(reports["deleted"]) & kept.keys() == set()
    counts = reports["counted"]
    assert len(set(counts)) == len(counts) > 10 * CUTS, "an increment that was lost would be repeated"
    # Each peer may have had one increment in flight at each cut.
    assert len(counts) <= int(kept["count"]) <= len(counts) + 3 * CUTS
