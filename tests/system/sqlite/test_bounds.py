"""The file, its log and the memory of a process do not grow with the work that has passed, or that waits."""

import bisect
import time
from pathlib import Path

import ponos.sync
import pytest
from disk import url_of
from launch import program
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS

MIB = 1 << 20


def log_size(file):
    return file.with_name(f"{file.name}-wal").stat().st_size


def test_the_file_and_its_log_stay_bounded_under_steady_work(file):
    payload = bytes(100_000)
    rounds = 1000 if IS_FULL else 100
    sizes = []
    times = []
    with ponos.sync.open(url_of(file, "sync=normal&log_len=100&timeout=60s")) as client:
        values = client.map("values")
        stream = client.stream("events", max_len=10)
        pool = client.pool("jobs", slots=1)
        with pool.work({"echo": lambda job: job.payload}, keep_done=10), stream.sink("group") as sink:
            for _ in range(rounds):
                for key in range(4):
                    values.set(f"key {key}", payload[:25_000])
                stream.publish("t", payload)
                next(sink).ack()
                pool.enqueue("echo", payload).result(timeout=HANG_SECONDS)
                sizes.append((file.stat().st_size, log_size(file)))
                times.append(time.monotonic())
    print([(size // MIB, log // MIB) for size, log in sizes[:: rounds // 20]])
    # The changes of maps are also kept for two seconds, for other processes.
    recent = max(bisect.bisect(times, began + 2) - number for number, began in enumerate(times))
    # Each round stores its payload at least four times: 40 MB in 100 rounds.
    assert max(size for size, _ in sizes) <= 12 * MIB + 1.2 * recent * len(payload)
    assert max(log for _, log in sizes) <= 20 * MIB


def test_the_log_stays_bounded_while_reads_of_another_program_overlap(start, file):
    payload = bytes(500_000)
    sizes = []
    with ponos.sync.open(url_of(file, "sync=normal&timeout=60s")) as client:
        stream = client.stream("events", max_len=2)
        reader = start(program("read_overlapping", file))
        reader.wait_for("read")
        for _ in range(1000 if IS_FULL else 300):
            stream.publish("t", payload)
            sizes.append(log_size(file))
        reader.finish()
    print([size // MIB for size in sizes[:: len(sizes) // 20]])
    assert max(sizes) > 20 * MIB, "the reader did not hinder the checkpoints"
    assert max(sizes) <= 100 * MIB


# The size of a payload, how many are in a batch, and the number of batches.
BACKLOGS = [(50_000, 10, 80), pytest.param((100, 500, 400), marks=pytest.mark.tier("full"))]


@pytest.mark.skipif(not Path("/proc/self/status").exists(), reason="it reads /proc")
@pytest.mark.parametrize("backlog", BACKLOGS, ids=str)
def test_memory_does_not_grow_with_a_backlog(start, file, backlog):
    url = url_of(file, "sync=normal")
    producer = start(program("add_backlog", url, *backlog))
    producer.finish()
    assert file.stat().st_size > 70 * MIB
    memory = [int(size) for size in producer.said("memory")]
    print([size // MIB for size in memory[:: len(memory) // 20]])
    # SQLite's cache is full after the first quarter.
    assert memory[-1] - memory[len(memory) // 4] <= 12 * MIB
    worker = start(program("begin_backlog", url))
    worker.finish()
    before, working = map(int, worker.said("memory"))
    print(before // MIB, working // MIB)
    assert working - before <= 25 * MIB
