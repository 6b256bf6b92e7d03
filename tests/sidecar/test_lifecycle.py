"""Probes, metrics, and the leave on SIGTERM."""

import contextlib
import os
import signal
import subprocess

import manifest
import pytest
from servers import free_port
from sidecars import ALONE, COMMAND, ROOT, Sidecar, request, running, serve, start_ring, until

NPM = f"{os.environ.get('PONOS_INSTALLED', ROOT / 'target/installed')}/node/node_modules/.bin/ponos"


def probes(port):
    with contextlib.suppress(ConnectionRefusedError):
        return [request(port, "GET", path).status for path in ("/livez", "/startedz", "/readyz")]


def test_a_peer_that_waits_for_its_ring_is_only_live(tmp_path):
    port, peers = free_port(), tmp_path / "peers"
    peers.touch()
    with running(serve(f"{ALONE}&peers=file:{peers}&min_members=2", f"--probes={port}")) as process:
        until("the port", lambda: probes(port))
        assert probes(port) == [200, 503, 503]
        process.terminate()
        assert process.wait(60) == 0


def test_readiness_outlasts_changes_of_the_ring_and_ends_with_sigterm():
    with Sidecar(ALONE, "--leave-delay=10m") as sidecar:
        port = sidecar.ports["probes"]
        until("readiness", lambda: probes(port) == [200, 200, 200])
        with Sidecar(sidecar.beside):
            until("the join", lambda: sidecar.states() == ["live"] * 2)
        until("a ring that is not ready", lambda: not sidecar.status()["ready"])
        assert probes(port) == [200, 200, 200]
        sidecar.process.terminate()
        until("the end of readiness", lambda: probes(port) == [200, 200, 503])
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
        leaves.process.terminate()
        until("the leave", lambda: leaves.probe("/readyz").read() == b"leaving the ring\n")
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
    subprocess.run(["promtool", "check", "metrics"], input=text, text=True, check=True)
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
        until("the probes", lambda: all(sidecar.probe(path).status == 200 for path in paths))
