"""Unchanged clients and libraries.

Each program checks its clients in rounds until it is killed, and prints a line after each round.
"""

import contextlib
import os
import subprocess
import sys
from pathlib import Path

import clients
from ponos_testing.paths import SUPPORT
from ponos_testing.waiting import until
from sidecars import LIBRARIES, running, start_ring

HERE = Path(__file__).parent


def test_clients_see_no_error_while_a_peer_is_killed(tmp_path):
    # With optimisation and debug information, go-redis takes longer to compile than all these tests to run.
    unoptimised = "-gcflags=github.com/redis/...=-N -l -dwarf=false"
    build = ["go", "build", "-buildvcs=false", unoptimised, "-o", tmp_path / "client"]
    subprocess.run(build, cwd=HERE / "go", check=True)
    python = [sys.executable, HERE / "clients.py"]
    programs = {
        "python": [*python, "libraries"],
        "tools": [*python, "tools"],
        "node": ["node", HERE / "clients.mjs"],
        "go": [tmp_path / "client"],
    }
    with (
        start_ring(["--non-atomic-multi"], [], []) as (sidecar, other, victim),
        contextlib.ExitStack() as stack,
    ):
        variables = os.environ | {"PYTHONPATH": f"{LIBRARIES}{os.pathsep}{SUPPORT}"}
        processes = {}
        for name, words in programs.items():
            output = stack.enter_context((tmp_path / name).open("w"))
            processes[name] = stack.enter_context(
                running([*words, str(sidecar.ports["resp"])], stdout=output, env=variables)
            )

        def rounds(name):
            assert processes[name].poll() is None, f"{name} has failed"
            return (tmp_path / name).read_text().count("\n")

        until(lambda: all(rounds(name) for name in programs), "a round of each")
        victim.process.kill()
        until(lambda: "silent" in sidecar.states(), "the suspicion")
        wanted = {name: rounds(name) + 2 for name in programs}
        until(lambda: all(rounds(name) >= wanted[name] for name in programs), "two more rounds")
        assert int(other.connect().call("GET", "go:count")) >= wanted["go"]
        assert b'gaps_total{port="resp"} 0' in sidecar.probe("/metrics").read(), (
            "the victim has published nothing"
        )


def test_subscribers_of_node_and_socket_io_hear_another_sidecar(ring):
    ports = [str(sidecar.ports["resp"]) for sidecar in ring[:2]]
    subprocess.run(["node", HERE / "subscribers.mjs", *ports], check=True, timeout=90)


def test_django_clears_its_cache(sidecar):
    cache = clients.django_cache(f"redis://{sidecar.addresses['resp']}")
    assert cache.add("a", 1) and cache.clear() and cache.get("a") is None
