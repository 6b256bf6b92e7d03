"""Writers take turns, and one that cannot have its turn learns why."""

import asyncio
import signal
import time

import ponos
import ponos.sync
import pytest
from disk import url_of
from launch import program
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")

LEASE = 2.0


def refusal_of_a_write(client):
    """The holder is named just before the deadline. If the system delays this process then, it tries again."""

    def attempt():
        with pytest.raises((ponos.UnavailableError, ponos.TimeoutError)) as raised:
            client.map("counts", codec=ponos.json).incr("refused")
        return raised.errisinstance(ponos.UnavailableError) and raised.value

    return until(attempt, "an error that names the holder")


def test_busy_writers_starve_neither_a_light_one_nor_a_heartbeat(start, disk, url):
    async def commits_between_two_calls(counts):
        first = await counts.incr("n")
        second = await counts.incr("n")
        return second.value - first.value - 1

    async def main():
        async with ponos.open(url) as client:
            counts = await client.map("counts", codec=ponos.json)
            pool = await client.pool("jobs", codec=ponos.json, lease=LEASE)

            async def measure(job):
                # Without heartbeats the task would not last this long.
                end = time.monotonic() + 1.5 * LEASE
                waits = []
                while len(waits) < 30 or time.monotonic() < end:
                    waits.append(await commits_between_two_calls(counts))
                    await asyncio.sleep(0.02)
                return sorted(waits)

            async with pool.work({"measure": measure}):
                task = await pool.enqueue("measure", None, retries=0)
                return await task.result(timeout=HANG_SECONDS), await task.info()

    writers = [start(program("count", url), disk) for _ in range(4)]
    for writer in writers:
        writer.wait_for("n")
    waits, task = asyncio.run(main())
    for writer in writers:
        writer.finish()
    print(waits)
    assert (task.starts, task.crashes, task.failures) == (1, 0, 0)
    assert sum(waits) >= len(waits), "the others were not busy"
    # The longest waits are left out: in those, the system may not have run this process.
    assert waits[len(waits) * 9 // 10] <= 10 * len(writers)


@pytest.mark.parametrize("remedy", [signal.SIGCONT, signal.SIGKILL], ids=["resumed", "killed"])
def test_a_writer_that_is_stopped_in_a_commit_is_named_by_the_others(start, disk, url, remedy):
    holder = start(program("count", url), disk)
    holder.wait_for("n")
    with ponos.sync.open(url, timeout=60) as patient, ponos.sync.open(url, timeout=1) as hasty:
        counts = hasty.map("counts", codec=ponos.json)
        assert disk.stop_in_flush(holder)
        refusal = refusal_of_a_write(hasty)
        assert f"held by process {holder.pid}," in str(refusal)
        assert not refusal.maybe_applied
        assert counts.get_latest("n").value >= int(holder.said("n")[-1]), "reads go on"
        holder.child.send_signal(remedy)
        later = patient.map("counts", codec=ponos.json)
        later.incr("later")
        assert sorted(later) == ["later", "n"]


def test_a_file_that_a_stopped_writer_holds_can_be_opened_for_reading(start, disk, url):
    holder = start(program("count", url), disk)
    holder.wait_for("n")
    assert disk.stop_in_flush(holder)
    with ponos.sync.open(url) as client:
        assert client.map("counts", codec=ponos.json)["n"] == int(holder.said("n")[-1])
    # Such a client notes in the file that it does not flush, so it needs a turn.
    with pytest.raises(ponos.UnavailableError, match=f"held by process {holder.pid},"):
        ponos.sync.open(f"{url}?sync=normal", timeout=0.5)


def test_a_transaction_of_another_program_never_shows_as_a_locked_database(start, file):
    def write_hastily():
        with ponos.sync.open(url_of(file, "timeout=1s")) as hasty:
            return refusal_of_a_write(hasty)

    async def main():
        async with ponos.open(url_of(file, f"timeout={HANG_SECONDS}s")) as patient:
            counts = await patient.map("counts", codec=ponos.json)
            await counts.incr("before")
            foreign = start(program("hold_transaction", file))
            foreign.wait_for("holds")
            waiting = asyncio.ensure_future(counts.incr("waiting"))
            refusal = await asyncio.to_thread(write_hastily)
            assert "another program has a transaction" in str(refusal)
            assert "locked" not in str(refusal)
            assert not refusal.maybe_applied
            assert not waiting.done()
            foreign.finish()
            await waiting
            await counts.sync()
            assert dict(counts) == {"before": 1, "waiting": 1}

    asyncio.run(main())
