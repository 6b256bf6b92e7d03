"""Measures the costs of one call from each language, and writes benches/results/costs.md."""

import argparse
import os
import shutil
import socket
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from statistics import median

sys.path.append(str(Path(__file__).parents[1]))

import counters
from programs import INSTALLED, ROOT, Process, build_go, first_line, running, tell

HERE = Path(__file__).resolve().parent
BUILT = ROOT / "target/peers/costs"
CALLS = {"set": "`set`", "publish": "`publish`", "enqueue": "`enqueue`", "ring": "a ring's `set`"}
SCRIPTS = ("evalsha", "eval")

Costs = dict[str, float]


def go(name: str, module: Path) -> list[str]:
    return build_go(BUILT / name, module, [HERE / "go/caller.go", HERE / f"go/{name}.go"])


def rust() -> list[str]:
    profile = os.environ.get("PONOS_PROFILE", "dist")
    build = ["cargo", "build", "--profile", profile, "--package", "ponos-benches", "--example", "caller"]
    subprocess.run(build, cwd=ROOT, check=True)
    return [str(ROOT / "target" / profile / "examples/caller")]


SYSTEMS: dict[str, Callable[[], list[str]]] = {
    "Pulse": lambda: go("pulse", ROOT / "benches/peers/pulse"),
    "Go": lambda: go("ponos", INSTALLED / "go"),
    "Node": lambda: ["node", str(shutil.copy(HERE / "caller.mjs", INSTALLED / "node/bench-caller.mjs"))],
    "Python": lambda: [str(INSTALLED / "python/bin/python"), str(HERE / "caller.py")],
    "Kotlin": lambda: ["java", f"@{INSTALLED}/kotlin/bench/options", "bench.costs.CostsKt"],
    "Rust": rust,
}


@dataclass
class Servers:
    """A Redis server, or the other peers of a ring."""

    url: str
    pids: list[int]
    redis_port: int | None = None

    def commands(self) -> dict[str, tuple[int, int]]:
        return counters.commands(self.redis_port) if self.redis_port else {}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextmanager
def servers_for(call: str) -> Iterator[Servers]:
    if call != "ring":
        port = free_port()
        with running("redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "") as redis:
            while "Ready to accept" not in first_line(redis):
                assert redis.poll() is None, "redis-server has ended"
            yield Servers(f"redis://127.0.0.1:{port}", [redis.pid], port)
        return
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(3)]
    own, *others = (f"ring://{address}?peers={','.join(addresses)}" for address in addresses)
    serve = [str(INSTALLED / "python/bin/ponos"), "serve", "--http=off", "--probes=off"]
    with ExitStack() as endings:
        peers = [endings.enter_context(running(*serve, url, f"--resp={free_port()}")) for url in others]
        yield Servers(own, [peer.pid for peer in peers])


def make_calls(caller: Process, count: int) -> tuple[float, int]:
    """Returns the median microseconds of a call, and the allocations of Go's own heap."""
    tell(caller, str(count))
    microseconds, allocations = first_line(caller).split()
    return float(microseconds), int(allocations)


def totals(caller: Process, servers: Servers, allocations: Path) -> Costs:
    """The counters that only grow."""
    client_time, switches = counters.scheduled([caller.pid])
    commands = servers.commands()
    inner = [counts for name, counts in commands.items() if name not in (*SCRIPTS, "info")]
    of_redis = {
        "of that in the script, µs": sum(commands[name][1] for name in SCRIPTS if name in commands),
        "of that in Redis's own commands, µs": sum(microseconds for _, microseconds in inner),
        "those commands": sum(calls for calls, _ in inner),
    }
    return {
        "the servers' processor time, µs": counters.scheduled(servers.pids)[0],
        **(of_redis if servers.redis_port else {}),
        "the client's processor time, µs": client_time,
        "the client's context switches": switches,
        "the client's allocations": int.from_bytes(allocations.read_bytes(), sys.byteorder),
    }


def measure(program: list[str], call: str, count: int, warm_up: float) -> Costs:
    allocations = BUILT / "allocations"
    allocations.write_bytes(bytes(8))
    preload = {"LD_PRELOAD": str(BUILT / "allocations.so"), "PONOS_ALLOCATIONS": str(allocations)}
    with servers_for(call) as servers, running(*program, servers.url, call, environment=preload) as caller:
        make_calls(caller, 1_000)
        warm = time.monotonic() + warm_up
        while time.monotonic() < warm:
            make_calls(caller, 1_000)
        before = totals(caller, servers, allocations)
        microseconds, on_heap = make_calls(caller, count)
        after = totals(caller, servers, allocations)
        after["the client's allocations"] += on_heap
        # Counting slows each system call down, so it has calls of its own.
        with counters.system_calls(caller.pid) as counted:
            make_calls(caller, count // 4)
    costs = {"time, µs": microseconds} | {name: (after[name] - before[name]) / count for name in after}
    if counted:
        costs["the client's system calls"] = counted[0] / (count // 4)
    return costs


def table(title: str, rounds: dict[str, list[Costs]]) -> str:
    lines = [f"| {title} | {' | '.join(rounds)} |", "|---" * (len(rounds) + 1) + "|"]
    for name in next(iter(rounds.values()))[0]:
        figures = (median(costs[name] for costs in of_system) for of_system in rounds.values())
        cells = (f"{figure:.0f}" if name.endswith("µs") else f"{figure:.1f}" for figure in figures)
        lines.append(f"| {name} | {' | '.join(cells)} |")
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, help="only these; the table is only printed")
    parser.add_argument("--calls", nargs="+", choices=CALLS, help="only these; the table is only printed")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--count", type=int, default=6_000, help="the calls of one round")
    arguments = parser.parse_args()
    BUILT.mkdir(parents=True, exist_ok=True)
    subprocess.run(
        ["cc", "-O2", "-shared", "-fPIC", "-o", BUILT / "allocations.so", HERE / "allocations.c"], check=True
    )
    programs = {system: SYSTEMS[system]() for system in arguments.systems or SYSTEMS}
    tables = []
    for call in arguments.calls or CALLS:
        rounds: dict[str, list[Costs]] = defaultdict(list)
        for _ in range(arguments.rounds):
            for system, program in programs.items():
                if system != "Pulse" or call in ("set", "publish"):
                    # The JIT compiler shares the cores with the calls.
                    warm_up = 4 if system == "Kotlin" else 0.2
                    rounds[system].append(measure(program, call, arguments.count, warm_up))
        tables.append(table(CALLS[call], rounds))
        print(tables[-1], end="\n\n", flush=True)
    if not (arguments.systems or arguments.calls):
        method = f"Each figure is for one call, and the median of {arguments.rounds} rounds. See [the method](../costs/README.md)."
        (ROOT / "benches/results/costs.md").write_text("\n\n".join([*tables, method]) + "\n")


if __name__ == "__main__":
    main()
