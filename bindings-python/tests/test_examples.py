"""The examples with a worker pool."""

import re
import subprocess
import sys

import ponos
import ponos.sync
import pytest
from ponos_testing.paths import ROOT

ORDER = [sys.executable, ROOT / "examples/python/order.py"]


@pytest.mark.tier("long")
def test_airports_are_counted_exactly_though_workers_are_killed(server: str) -> None:
    program = ROOT / "examples/python/airports.py"
    ran = subprocess.run(
        [sys.executable, program, "--url", server], capture_output=True, text=True, timeout=600, check=False
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert "exact: 20 airports, 90 reports, 3 workers killed" in ran.stdout
    airports = re.split(r"(?m)^[A-Z]{3}: ", ran.stdout)[1:]
    times = [[float(time) for time in re.findall(r"([\d.]+) s\b", owners)] for owners in airports]
    assert any(len(of_one) > 2 for of_one in times), "no airport has changed its owner"
    assert all(of_one == sorted(of_one) for of_one in times), ran.stdout


def test_one_order_is_shipped_and_one_refunded() -> None:
    ran = subprocess.run(ORDER, capture_output=True, text=True, timeout=120, check=False)
    lines = ["charged 500", "shipped: label 1, label 2", "charged 500", "refunded 500", "refunded"]
    assert (ran.stdout.splitlines(), ran.stderr, ran.returncode) == (lines, "", 0)


@pytest.mark.tier("ci")
def test_the_worker_of_orders_runs_until_it_is_terminated(server: str) -> None:
    with subprocess.Popen([*ORDER, "work", server], stdout=subprocess.PIPE, text=True) as worker:
        try:
            assert worker.stdout.readline() == "ready\n"
            with ponos.sync.open(server) as client:
                shop = client.scope("shop")
                task = shop.pool("orders", codec=ponos.json).enqueue("order", {"item": "pen", "cents": 500})
                task.signal("approval", {"approved": True, "boxes": 1})
                assert task.result(timeout=60) == {"status": "shipped", "labels": ["label 1"]}
                assert shop.map("stock", codec=ponos.json)["pen"] == -1
        finally:
            worker.terminate()
    assert worker.returncode == 0
