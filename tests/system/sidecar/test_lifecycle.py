"""Probes, metrics, and the leave on SIGTERM."""

import contextlib
import os
import signal
import subprocess

import manifest
import pytest
from ponos_testing.paths import INSTALLED
from ponos_testing.ports import free_port
from ponos_testing.programs import find_program
from ponos_testing.waiting import until
from sidecars import ALONE, COMMAND, Sidecar, request, running, serve, start_ring

NPM = f"{INSTALLED}/node/node_modules/.bin/ponos"


def probes(port):
    with contextlib.suppress(ConnectionRefusedError):
        return [request(port, "GET", path).status for path in ("/livez", "/startedz", "/readyz")]


def test_a_peer_that_waits_for_its_ring_is_only_live(tmp_path):
    port, peers = free_port(), tmp_path / "peers"
    peers.touch()
    with running(serve(f"{ALONE}&peers=file:{peers}&min_members=2", f"--probes={port}")) as process:
        until(lambda: probes(port), "the port")
        assert probes(port) == [200, 503, 503]
        process.terminate()
        assert process.wait(60) == 0


def test_readiness_outlasts_changes_of_the_ring_and_ends_with_sigterm():
    with Sidecar(ALONE, "--leave-delay=10m") as sidecar:
        port = sidecar.ports["probes"]
        until(lambda: probes(port) == [200, 200, 200], "readiness")
        with Sidecar(sidecar.beside):
            until(lambda: sidecar.states() == ["live"] * 2, "the join")
        until(lambda: not sidecar.status()["ready"], "a ring that is not ready")
        assert probes(port) == [200, 200, 200]
        sidecar.process.terminate()
        until(lambda: probes(port) == [200, 200, 503], "the end of readiness")
        assert sidecar.connect().call("PING") == "PONG"
        sidecar.process.send_signal(signal.SIGINT)
        assert sidecar.process.wait(60) == 1


@pytest.mark.parametrize("command", [COMMAND, NPM], ids=["python", "npm"])
def test_sigterm_hands_the_only_copies_over_while_calls_go_on(command):
    with (
        start_ring(["--copies=1"]) as [stays],
        Sidecar(stays.beside, "--copies=1", command=command) as leaves,
    ):
        leaves.settle(2)
        client, stream, sums = leaves.connect(), leaves.http("GET", "topics/news"), [1] * 50
        assert client.pipeline([["INCR", key] for key in range(50)]) == sums
        # The hand-over cannot end before the other peer goes on.
        stays.process.send_signal(signal.SIGSTOP)
        os.waitpid(stays.process.pid, os.WUNTRACED)
        leaves.process.terminate()
        until(lambda: leaves.probe("/readyz").read() == b"leaving the ring\n", "the leave")
        assert leaves.connect().call("PING") == "PONG"
        stays.process.send_signal(signal.SIGCONT)
        with contextlib.suppress(EOFError):
            while isinstance(reply := client.call("INCR", key := sum(sums) % 50), int):
                sums[key] += 1
            assert reply.startswith("TRYAGAIN") and "has left" in reply
        assert leaves.process.wait(60) == 0
        assert stream.read().endswith(b'event: gap\ndata: {"count":null}\n\n')
        assert [int(value) for value in stays.connect().call("MGET", *range(50))] == sums


def test_promtool_accepts_the_metrics():
    with Sidecar(ALONE, "--threads=2") as sidecar:
        sidecar.connect().script("SET a 1; GET b")
        text = sidecar.probe("/metrics").read().decode()
    subprocess.run([find_program("promtool"), "check", "metrics"], input=text, text=True, check=True)
    expected = {"ponos_ring_keys 1", "ponos_calls_total 2", 'ponos_sidecar_requests_total{port="resp"} 2'}
    assert expected <= set(text.splitlines())


def test_the_arguments_and_probes_of_the_manifest_work():
    url, *options = manifest.arguments("shop-0", 0)
    url = url.replace("peers=k8s:ring=shop&", "")
    assert "peers" not in url
    with Sidecar(url, *options, PONOS_SECRET="s" * 32) as sidecar:
        paths = [
            manifest.CONTAINER[f"{kind}Probe"]["httpGet"]["path"]
            for kind in ("startup", "liveness", "readiness")
        ]
        until(lambda: all(sidecar.probe(path).status == 200 for path in paths), "the probes")
