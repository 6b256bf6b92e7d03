"""Power cuts, the flushes that survive them, and a full disk."""

import shutil
import sqlite3
from contextlib import closing

import ponos.sync
import pytest
from disk import assert_sound, url_of
from launch import program
from ponos_testing.ledger import Ledger
from ponos_testing.waiting import until


def keys_after_a_power_cut(start, disk, query):
    """The keys that were acknowledged, and those that are left."""
    flushed = disk.keep_flushed()
    writer = start(program("write_and_wait", url_of(disk.file, query)), disk)
    writer.wait_for("written")
    writer.kill()
    with ponos.sync.open(url_of(flushed, "create=false")) as client:
        values = dict(client.map("values"))
    assert_sound(flushed)
    assert all(set(value) == {int(key)} for key, value in values.items())
    return writer.said("acknowledged"), sorted(values, key=int)


def test_a_power_cut_loses_no_acknowledged_write(start, disk):
    acknowledged, left = keys_after_a_power_cut(start, disk, "")
    assert left == acknowledged


def test_with_sync_normal_a_power_cut_loses_only_the_last_writes(start, disk):
    acknowledged, left = keys_after_a_power_cut(start, disk, "sync=normal")
    assert 0 < len(left) < len(acknowledged)
    assert left == acknowledged[: len(left)]


def test_tasks_and_events_go_on_after_a_power_cut_in_the_middle_of_work(start, disk, url):
    flushed = disk.keep_flushed()
    ledger = Ledger(start)
    services = [ledger.run("python", url, disk) for _ in range(2)]
    for service in services:
        service.wait_for("acknowledged", 20)
    # No process may outlive the cut, and flush what a killed one has written.
    assert disk.stop_in_flush(services[0])
    for service in reversed(services):
        service.kill()
    restarted = ledger.run("python", url_of(flushed, "create=false"))
    ledger.check(url_of(flushed), [restarted])
    assert_sound(flushed)


def test_a_file_opens_after_a_kill_or_a_power_cut_at_each_flush_from_its_creation_on(start, disk, url):
    flushed = disk.keep_flushed()
    process = start(program("short_life", url), disk)
    assert process.wait_until_stopped()
    remains = {}
    while disk.stop_in_flush(process):
        for cause, file in (("kill", disk.file), ("power cut", flushed)):
            copy = shutil.copytree(file.parent, disk.folder / f"{cause} at flush {disk.flushes()}")
            remains[copy / file.name] = len(process.said("n"))
    process.finish()
    assert set(remains.values()) == {0, 1, 2}
    for file, acknowledged in remains.items():
        with ponos.sync.open(url_of(file)) as client:
            count = client.map("counts", codec=ponos.json).incr("n").value - 1
        assert count in (acknowledged, acknowledged + 1), file
        assert_sound(file)


def test_callers_that_wait_together_share_a_flush(start, disk, url):
    callers, calls = 64, 10
    process = start(program("call_together", url, callers, calls), disk)
    process.wait_for("ready")
    before = disk.flushes()
    process.tell()
    process.wait_for("written")
    # A caller waits for each of its calls, so those cannot share one.
    assert calls <= disk.flushes() - before <= callers * calls / 3


def test_heartbeats_of_idle_workers_and_consumers_need_no_flush(start, disk, url):
    start(program("idle", url), disk).wait_for("ready")
    before = disk.flushes()
    versions = set()
    with closing(sqlite3.connect(disk.file)) as observer:

        def commits():
            versions.update(observer.execute("PRAGMA data_version"))
            return len(versions) - 1

        until(lambda: commits() >= 12, "heartbeats")
    assert disk.flushes() - before <= 3


def test_a_write_that_fails_after_its_flush_is_not_called_refused(start, disk, url):
    (disk.folder / "index").touch()
    writer = start(program("outgrow_the_index", url, disk.file, disk.folder / "full"), disk)
    writer.wait_for("failed")
    assert writer.said("failed") == ["True"]


@pytest.mark.parametrize("limit", ["disk", "quota"])
def test_a_full_disk_refuses_writes_whole_and_work_goes_on_when_there_is_room(start, disk, url, limit):
    (disk.folder / limit).touch()
    ledger = Ledger(start)
    service = ledger.run("python", url, disk)
    service.wait_for("acknowledged", 6)
    with disk.full():
        service.wait_for("refused", 9)
    service.wait_for_more("acknowledged", 6)
    ledger.check(url, [service])
    refusals = {(key.partition("-")[0], kind) for key, kind in ledger.said("refused")}
    assert refusals == {("task", "limited"), ("event", "limited"), ("write", "limited")}
    assert ledger.said("unknown") == []
    assert_sound(disk.file)
