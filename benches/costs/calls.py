"""The costs of one call, from each language."""

import os
import shutil
import subprocess
import sys
import time
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from pathlib import Path

import counters
import servers
from programs import ROOT, Process, build_go, first_line, running, tell

SOURCE_FOLDER = Path(__file__).resolve().parent
BUILD_FOLDER = ROOT / "target/peers/costs"
LANGUAGES = ("Go", "Node", "Python", "Kotlin", "Rust")


def go(name: str, module: Path) -> list[str]:
    program = BUILD_FOLDER / f"{name}-{sha256(bytes(module)).hexdigest()[:8]}"
    return build_go(program, module, [SOURCE_FOLDER / "go/caller.go", SOURCE_FOLDER / f"go/{name}.go"])


def rust() -> list[str]:
    profile = os.environ.get("PONOS_PROFILE", "dist")
    build = ["cargo", "build", "--profile", profile, "--package", "ponos-benches", "--example", "caller"]
    subprocess.run(build, cwd=ROOT, check=True)
    return [str(ROOT / "target" / profile / "examples/caller")]


@cache
def program_of(system: str, installed: Path) -> list[str]:
    match system:
        case "Pulse":
            return go("pulse", ROOT / "benches/peers/pulse")
        case "Go":
            return go("ponos", installed / "go")
        case "Node":
            return [
                "node",
                str(shutil.copy(SOURCE_FOLDER / "caller.mjs", installed / "node/bench-caller.mjs")),
            ]
        case "Python":
            return [str(installed / "python/bin/python"), str(SOURCE_FOLDER / "caller.py")]
        case "Kotlin":
            return ["java", f"@{installed}/kotlin/bench/options", "bench.costs.CostsKt"]
        case _:
            return rust()


@cache
def allocation_counter() -> Path:
    BUILD_FOLDER.mkdir(parents=True, exist_ok=True)
    library = BUILD_FOLDER / "allocations.so"
    subprocess.run(
        ["cc", "-std=gnu23", "-O2", "-shared", "-fPIC", "-o", library, SOURCE_FOLDER / "allocations.c"], check=True
    )
    return library


def make_calls(caller: Process, count: int) -> tuple[float, int]:
    """Returns the median microseconds of a call, and the allocations of Go's own heap."""
    tell(caller, str(count))
    microseconds, allocations = first_line(caller).split()
    return float(microseconds), int(allocations)


def totals(caller: Process, server: servers.Servers) -> counters.Costs:
    """The counters that only grow."""
    client_time, switches = counters.scheduled([caller.pid])
    return {
        "elapsed time, µs": time.perf_counter() * 1e6,
        **server.totals(),
        "the client's processor time, µs": client_time,
        "the client's context switches": switches,
    }


@dataclass
class Calls:
    """Callers that each make one call after the other."""

    title: str
    call: str
    callers: int
    count: int

    @property
    def systems(self) -> tuple[str, ...]:
        return ("Pulse", *LANGUAGES) if self.call in ("set", "publish", "trim") else LANGUAGES

    def measure(self, system: str, installed: Path) -> counters.Costs:
        program = program_of(system, installed)
        shared = BUILD_FOLDER / "allocations"
        preload = {"LD_PRELOAD": str(allocation_counter()), "PONOS_ALLOCATIONS": str(shared)}
        shared.write_bytes(bytes(8))
        with (
            servers.ring(installed) if self.call == "ring" else servers.redis() as server,
            running(*program, server.url, self.call, str(self.callers), environment=preload) as caller,
        ):
            make_calls(caller, 1_000)
            # The JIT compiler shares the cores with the calls.
            warm = time.monotonic() + (4 if system == "Kotlin" else 0.2)
            while time.monotonic() < warm:
                make_calls(caller, 1_000)
            before = totals(caller, server)
            microseconds, _ = make_calls(caller, self.count)
            after = totals(caller, server)
            costs = {name: (after[name] - before[name]) / self.count for name in after}
            return {"median time of a call, µs": microseconds} | costs | self._count(caller, shared)

    def _count(self, caller: Process, shared: Path) -> counters.Costs:
        """Counting slows a program down, so it has calls of its own."""
        calls = self.count // 8
        with shared.open("r+b") as counter:
            counter.write((1).to_bytes(8, sys.byteorder))
        with counters.system_calls(caller.pid) as counted:
            _, on_heap = make_calls(caller, calls)
        counts = {"the client's allocations": int.from_bytes(shared.read_bytes(), sys.byteorder) + on_heap}
        if counted:
            counts["the client's system calls"] = counted[0]
        return {name: count / calls for name, count in counts.items()}
