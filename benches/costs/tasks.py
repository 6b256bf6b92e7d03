"""The costs of one task in a nearly empty pool, from its enqueue to its end."""

import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import counters
import servers
from programs import ROOT, Process, first_line, running, tell

ROLES_PROGRAM = Path(__file__).with_name("task_roles.py")
WARM_UP_TASKS = 1_200
POLL_SECONDS = 0.01


def count_runs(workers: list[Process]) -> int:
    for worker in workers:
        tell(worker, "")
    return sum(int(first_line(worker)) for worker in workers)


def run_tasks(producer: Process, workers: list[Process], count: int, pause_seconds: float) -> None:
    wanted = count_runs(workers) + count
    tell(producer, f"{count} {pause_seconds}")
    first_line(producer)
    while count_runs(workers) < wanted:
        assert producer.poll() is None, "the producer has ended"
        time.sleep(POLL_SECONDS)


def totals(producer: Process, workers: list[Process], server: servers.Servers) -> counters.Costs:
    producer_time, producer_switches = counters.scheduled([producer.pid])
    worker_time, worker_switches = counters.scheduled([worker.pid for worker in workers])
    return {
        "elapsed time, µs": time.perf_counter() * 1e6,
        **server.totals(),
        "the producer's processor time, µs": producer_time,
        "the producer's context switches": producer_switches,
        "the workers' processor time, µs": worker_time,
        "the workers' context switches": worker_switches,
    }


@dataclass
class Tasks:
    """One producer adds tasks in turn, while worker processes run them."""

    title: str
    workers: int
    count: int
    pause_seconds: float
    systems = ("Dramatiq", "Python")

    def measure(self, system: str, installed: Path) -> counters.Costs:
        environment = {"PYTHONPATH": str(ROOT / "target/peers/dramatiq")}
        with servers.redis() as server, ExitStack() as endings:
            command = installed / "python/bin/python", ROLES_PROGRAM, system, server.url
            producer, *workers = (
                endings.enter_context(running(*command, role, environment=environment))
                for role in ["producer"] + ["worker"] * self.workers
            )
            run_tasks(producer, workers, WARM_UP_TASKS, 0)
            before = totals(producer, workers, server)
            run_tasks(producer, workers, self.count, self.pause_seconds)
            after = totals(producer, workers, server)
        return {name: (after[name] - before[name]) / self.count for name in after}
