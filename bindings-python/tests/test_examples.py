"""The example with a worker pool: workers are killed, and the totals are exact."""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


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
