"""Counters of processes, from Linux, and of Redis."""

import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

Costs = dict[str, float]


def scheduled(pids: list[int]) -> tuple[float, int]:
    """The processor microseconds of all threads of these processes, and how often one of them got a processor."""
    threads = [
        [int(number) for number in file.read_text().split()]
        for pid in pids
        for file in Path(f"/proc/{pid}/task").glob("*/schedstat")
    ]
    return sum(thread[0] for thread in threads) / 1e3, sum(thread[2] for thread in threads)


@contextmanager
def system_calls(pid: int) -> Iterator[list[int]]:
    """The list gets the number of system calls that a process has made meanwhile, if perf may count them."""
    counted: list[int] = []
    command = ["perf", "stat", "--field-separator=,", "--event=raw_syscalls:sys_enter", f"--pid={pid}"]
    try:
        perf = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
    except FileNotFoundError:
        yield counted
        return
    # It does not say when it has begun.
    time.sleep(0.2)
    try:
        yield counted
    finally:
        perf.send_signal(signal.SIGINT)
        numbers = [line.split(",")[0] for line in perf.communicate()[1].splitlines()]
        counted.extend(int(number) for number in numbers if number.isdigit())


def commands(port: int) -> dict[str, tuple[int, int]]:
    """The calls and the microseconds of each command that Redis has run."""
    with socket.create_connection(("127.0.0.1", port)) as connection:
        connection.sendall(b"INFO commandstats\r\nQUIT\r\n")
        lines = connection.makefile().read().splitlines()
    counts = {}
    for line in lines:
        name, _, fields = line.partition(":")
        if name.startswith("cmdstat_"):
            calls, microseconds, *_ = (field.partition("=")[2] for field in fields.split(","))
            counts[name.removeprefix("cmdstat_")] = (int(calls), int(microseconds))
    return counts
