"""Measures one system on a Postgres of its own. It prints samples as JSON lines."""

import argparse
import json
import os
import queue
import re
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from pathlib import Path

sys.path += [str(Path(__file__).parents[2] / folder) for folder in ("benches", "tests/support/python")]

from ponos_testing.postgres import Postgres
from ponos_testing.programs import postgres_bin
from programs import first_line, running, tell
from systems import SYSTEMS, proxy

WORKERS = 4
CONCURRENCY = 64
PATIENCE = 120
MANY_CLIENTS = 50
STEADY_TASKS_PER_SECOND = 200
LIGHT_TASKS_PER_SECOND = 4
ENQUEUE_SECONDS = 3
OVERLOAD_SECONDS = 60
OVERLOAD_PRODUCERS = 200
FEW_PRODUCERS = (1, 2, 4, 8)
#: Workers keep up with their producers if they run this share of the tasks meanwhile.
KEPT_UP = 0.9
FLOOD_REPORT_TASKS = 20
ORDINARY_WORKERS = 20
ORDINARY_TASKS_PER_SECOND = (50, 200)
ORDINARY_SECONDS = 10
#: More than a pool keeps by default.
TASKS_TO_FILL_RETENTION = 110_000
PAYLOAD = json.dumps({"sent": 0, "data": "x" * 100})
PLAIN_INSERT = f"INSERT INTO plain (payload) VALUES ('{PAYLOAD}')"
ENQUEUE = f"SELECT ponos.enqueue('bench', 'work', '{PAYLOAD}')"

PARTS = [
    *("backlog", "wait", "steady", "enqueue", "enqueue_alone", "deployment", "idle"),
    *("few_workers", "many_workers", "overload", "sql", "snapshot"),
]

Sample = dict[str, object]
Report = tuple[float, str, int]
Reports = queue.Queue[Report]


def collect(worker: subprocess.Popen[str], reports: Reports) -> None:
    # The process is killed at the end, maybe in the middle of a line.
    with suppress(ValueError):
        for line in worker.stdout or []:
            word, number = line.split()
            reports.put((time.monotonic(), word, int(number)))


def wait_for_silence(reports: Reports) -> None:
    count = -1
    while count < reports.qsize():
        count = reports.qsize()
        time.sleep(1)


def values(reports: Iterable[Report], wanted: str) -> list[int]:
    return [number for _, word, number in reports if word == wanted]


class Bench:
    """A system's program, and its server."""

    def __init__(self, program: list[str], server: Postgres, url: str, tasks: int, retained: int) -> None:
        self.program = [*program, url]
        self.server = server
        self.url = url
        self.tasks = tasks
        self.retained = retained

    def fill(self, tasks: int) -> None:
        subprocess.run([*self.program, "fill", str(tasks)], check=True)

    @contextmanager
    def started(self, count: int, role: str, number: int) -> Iterator[Reports]:
        """Starts some processes at one moment. Their reports have a time, a word and a number."""
        reports: Reports = queue.Queue()
        with ExitStack() as endings:
            processes = []
            for _ in range(count):
                processes.append(endings.enter_context(running(*self.program, role, str(number))))
                assert first_line(processes[-1]) == "ready"
            for process in processes:
                tell(process, "")
                threading.Thread(target=collect, args=(process, reports), daemon=True).start()
            yield reports

    def workers(self, count: int = WORKERS) -> AbstractContextManager[Reports]:
        return self.started(count, "work", CONCURRENCY)

    def spent(self) -> tuple[float, int]:
        """The processor seconds of the server's processes, and the bytes of its WAL."""
        assert self.server.process
        pid = self.server.process.pid
        ticks = 0
        for process in [pid, *Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]:
            try:
                ticks += sum(
                    map(int, Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[11:15])
                )
            except OSError:
                continue
        return ticks / os.sysconf("SC_CLK_TCK"), int(self.server.sql("SELECT pg_current_wal_lsn() - '0/0'"))

    def drain(self) -> tuple[float, float, float]:
        """Runs a backlog. Returns the rate of its middle 80 %, and the server's microseconds and WAL bytes for a task."""
        self.fill(self.tasks)
        self.server.sql("ANALYZE; CHECKPOINT")
        seconds, wal = self.spent()
        marks = []
        done = 0
        with self.workers() as reports:
            while done < self.tasks:
                at, word, count = reports.get(timeout=PATIENCE)
                done += count if word == "done" else 0
                if 0.1 * self.tasks <= done <= 0.9 * self.tasks:
                    marks.append((at, done))
            # Some systems report the last ends later.
            time.sleep(0.5)
            seconds_after, wal_after = self.spent()
        rate = (marks[-1][1] - marks[0][1]) / (marks[-1][0] - marks[0][0])
        return rate, (seconds_after - seconds) * 1e6 / done, (wal_after - wal) / done

    def fill_retention(self) -> None:
        """From then on, each task of Ponos also deletes an old one."""
        self.fill(self.retained)
        with self.workers() as reports:
            done = 0
            while done < self.retained:
                done += sum(values([reports.get(timeout=PATIENCE)], "done"))
            time.sleep(1)

    def backlog(self) -> Iterator[Sample]:
        self.fill_retention()
        rate, microseconds, wal = self.drain()
        yield {"bench": "backlog", "ops_per_s": rate}
        yield {"bench": "server_time", "mean_us": microseconds}
        yield {"bench": "wal_bytes", "count": wal}

    def send(self, per_second: int, seconds: float, workers: int = WORKERS) -> tuple[float, float]:
        """Another process adds tasks at a rate. Returns their median wait and the server's time for one, in microseconds."""
        with self.workers(workers) as reports:
            time.sleep(1 + workers / 10)
            with running(*self.program, "send", str(per_second)) as caller:
                # The first fifth warms up.
                time.sleep(seconds * 0.2)
                skipped = reports.qsize()
                before, _ = self.spent()
                time.sleep(seconds * 0.8)
                measured = list(reports.queue)[skipped:]
                after, _ = self.spent()
                caller.communicate()
            time.sleep(0.5)
        waits = values(measured, "waited")
        return statistics.median(waits), (after - before) * 1e6 / len(waits)

    def wait(self) -> Iterator[Sample]:
        yield {"bench": "idle_wait", "p50_us": self.send(20, 5)[0]}

    def steady(self) -> Iterator[Sample]:
        wait, server_time = self.send(STEADY_TASKS_PER_SECOND, 5)
        yield {"bench": "steady_wait", "p50_us": wait}
        yield {"bench": "steady_server_time", "mean_us": server_time}

    def enqueues_per_second(self) -> float:
        return int(subprocess.check_output([*self.program, "loop", str(ENQUEUE_SECONDS)])) / ENQUEUE_SECONDS

    def enqueue(self) -> Iterator[Sample]:
        with self.workers():
            time.sleep(1)
            yield {"bench": "lone_enqueue", "ops_per_s": self.enqueues_per_second()}

    def enqueue_alone(self) -> Iterator[Sample]:
        yield {"bench": "enqueue_alone", "ops_per_s": self.enqueues_per_second()}

    def deployment(self) -> Iterator[Sample]:
        with self.workers(ORDINARY_WORKERS) as runs:
            for per_second in ORDINARY_TASKS_PER_SECOND:
                with self.started(MANY_CLIENTS, "trickle", 1000 * MANY_CLIENTS // per_second) as calls:
                    # Each session has to compile the functions that it calls.
                    time.sleep(5)
                    skipped_runs, skipped_calls = runs.qsize(), calls.qsize()
                    before, _ = self.spent()
                    time.sleep(ORDINARY_SECONDS)
                    waits = values(list(runs.queue)[skipped_runs:], "waited")
                    times = values(list(calls.queue)[skipped_calls:], "took")
                    after, _ = self.spent()
                name = f"deployment_{per_second}"
                yield {"bench": f"{name}_server_time", "mean_us": (after - before) * 1e6 / len(waits)}
                yield {"bench": f"{name}_enqueue", "p50_us": statistics.median(times)}
                yield {"bench": f"{name}_wait", "p50_us": statistics.median(waits)}

    def idle(self) -> Iterator[Sample]:
        with self.workers(ORDINARY_WORKERS):
            time.sleep(ORDINARY_SECONDS)
            seconds, wal = self.spent()
            time.sleep(ORDINARY_SECONDS)
            seconds_after, wal_after = self.spent()
        yield {"bench": "idle_server_time", "mean_us": (seconds_after - seconds) * 1e6 / ORDINARY_SECONDS}
        yield {"bench": "idle_wal_bytes", "count": (wal_after - wal) / ORDINARY_SECONDS}

    def few_workers(self) -> Iterator[Sample]:
        yield {"bench": "few_workers", "mean_us": self.send(LIGHT_TASKS_PER_SECOND, 10)[1]}

    def many_workers(self) -> Iterator[Sample]:
        yield {"bench": "many_workers", "mean_us": self.send(LIGHT_TASKS_PER_SECOND, 10, MANY_CLIENTS)[1]}

    def flood(self, runs: Reports, producers: int, seconds: float) -> tuple[float, float, int]:
        """Returns how many tasks are added and run in a second, and the number of failed calls."""
        with self.started(producers, "flood", FLOOD_REPORT_TASKS) as calls:
            time.sleep(1)
            skipped_runs, skipped_calls = runs.qsize(), calls.qsize()
            time.sleep(seconds)
            ran = sum(values(list(runs.queue)[skipped_runs:], "done"))
            added = sum(values(list(calls.queue)[skipped_calls:], "added"))
            failures = len(values(list(calls.queue), "failed"))
        # The next measurement begins without a backlog.
        wait_for_silence(runs)
        return added / seconds, ran / seconds, failures

    def overload(self) -> Iterator[Sample]:
        self.fill_retention()
        with self.workers() as runs:
            steady = [self.flood(runs, producers, 4) for producers in FEW_PRODUCERS]
            best = max(ran for added, ran, _ in steady if ran >= KEPT_UP * added)
            _, rate, failures = self.flood(runs, OVERLOAD_PRODUCERS, OVERLOAD_SECONDS)
        serials = values(runs.queue, "ran")
        yield {"bench": "best_load", "ops_per_s": best}
        yield {"bench": "overload", "ops_per_s": rate}
        yield {"bench": "overload_failed_calls", "count": failures}
        yield {"bench": "overload_repeated_runs", "count": len(serials) - len(set(serials))}

    def statements_per_second(self, statement: str) -> float:
        options = ["--no-vacuum", "--protocol=extended", "--client=8", "--time=5", "--file=-", self.url]
        report = subprocess.check_output([postgres_bin() / "pgbench", *options], input=statement, text=True)
        return float(re.findall(r"tps = ([\d.]+)", report)[0])

    def sql(self) -> Iterator[Sample]:
        self.server.sql("CREATE TABLE plain (id bigserial PRIMARY KEY, payload text)")
        yield {"bench": "plain_insert", "ops_per_s": self.statements_per_second(PLAIN_INSERT)}
        yield {"bench": "sql_enqueue", "ops_per_s": self.statements_per_second(ENQUEUE)}

    def snapshot(self, minutes: float) -> Iterator[Sample]:
        yield {"bench": "before_snapshot", "ops_per_s": self.drain()[0]}
        with running(
            postgres_bin() / "psql", "--no-psqlrc", "--quiet", "--tuples-only", self.server.url
        ) as holder:
            tell(holder, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;")
            first_line(holder)
            yield {
                "bench": "wait_beside_snapshot",
                "p50_us": self.send(300, minutes * 60)[0],
            }
            yield {"bench": "beside_snapshot", "ops_per_s": self.drain()[0]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("system", choices=SYSTEMS)
    parser.add_argument("parts", nargs="+", choices=PARTS)
    parser.add_argument("--loopback", action="store_true", help="without the delay of a millisecond")
    parser.add_argument("--tasks", type=int, default=40_000, help="the size of a backlog")
    parser.add_argument("--retained", type=int, default=TASKS_TO_FILL_RETENTION, help="how many tasks have ended before")
    parser.add_argument("--minutes", type=float, default=10, help="how long the snapshot is held")
    arguments = parser.parse_args()
    program = SYSTEMS[arguments.system]()
    for part in arguments.parts:
        with (
            Postgres("shared_buffers=512MB", "max_wal_size=4GB", "max_connections=400") as server,
            running(*proxy(), str(server.port)) as slow,
        ):
            port = server.port if arguments.loopback else int(first_line(slow))
            url = f"postgres://ponos@127.0.0.1:{port}/postgres?sslmode=disable"
            bench = Bench(program, server, url, arguments.tasks, arguments.retained)
            bench.fill(0)
            for sample in bench.snapshot(arguments.minutes) if part == "snapshot" else getattr(bench, part)():
                print(json.dumps({"params": {}, **sample}), flush=True)


if __name__ == "__main__":
    main()
