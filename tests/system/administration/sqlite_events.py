"""What people do to a file in use, by SQLite's page "How To Corrupt An SQLite Database File"."""

import os
import shutil
import signal
import sys

import ponos.sync
import pytest
from deployment import table_of_events
from on_sqlite import connect
from ponos_testing.waiting import until

EVENTS, event = table_of_events()

WRITER = """
import sys, ponos.sync
counts = ponos.sync.open(sys.argv[1], timeout=600).map("counts")
while True:
    print("wrote", counts.incr("n"), flush=True)
"""


@event(loses="all", tier="long")
def all_files_are_deleted(site):
    site.remove("", "-lock", "-shm", "-wal")
    site.expect_outage("was deleted", for_doctor="does not exist")
    site.open().close()


@event()
def the_log_is_deleted(site):
    site.remove("-wal")


@event(loses="recent")
def the_log_is_emptied(site):
    with connect(site.file) as connection:
        connection.execute("BEGIN IMMEDIATE")
        os.truncate(site.beside("-wal"), 0)
        site.wait(lambda: all(each.said("log") for each in site.applications), "the warnings")


@event()
def the_index_is_deleted(site):
    site.remove("-shm")


@event()
def the_lock_file_is_deleted(site):
    site.remove("-lock")


@event(keeps_tasks=False)
def the_file_is_moved_away_and_back(site):
    site.file.rename(site.copy)
    site.expect_outage("moved", for_doctor="does not exist")
    site.copy.rename(site.file)


@event(loses="recent", tier="long")
def a_backup_is_moved_over_the_file(site):
    site.back_up()
    site.work_a_while()
    site.copy.rename(site.file)


@event(loses="recent")
def a_backup_is_copied_over_the_file(site):
    site.back_up()
    site.work_a_while()
    shutil.copyfile(site.copy, site.file)
    site.expect_outage("belong to an earlier file")
    site.remove("-shm", "-wal")


@event(loses="recent")
def a_copy_is_restored_by_the_backup_api(site):
    with connect(site.file) as live, connect(site.copy) as copy:
        live.backup(copy)
        site.work_a_while()
        copy.backup(live)


@event(loses="recent")
def a_dump_in_sql_is_restored(site):
    with connect(site.file) as live, connect(site.copy) as copy:
        live.execute("BEGIN")
        copy.executescript("\n".join(live.iterdump()))
    site.work_a_while()
    site.remove("", "-lock", "-shm", "-wal")
    site.copy.rename(site.file)


@event(loses="all")
def all_tables_are_emptied(site):
    with connect(site.file) as connection:
        tables = connection.execute("SELECT name FROM sqlite_schema WHERE type = 'table'").fetchall()
        connection.executescript(
            "BEGIN IMMEDIATE;" + "".join(f"DELETE FROM {name};" for (name,) in tables) + "COMMIT"
        )


@event()
def another_program_does_maintenance(site):
    with connect(site.file) as connection:
        connection.executescript("VACUUM; ANALYZE; REINDEX; PRAGMA wal_checkpoint(TRUNCATE)")


@event()
def a_hard_link_is_opened(site):
    os.link(site.file, site.copy)
    with pytest.raises(ponos.InvalidError, match="under another name"):
        ponos.sync.open(f"sqlite:///{site.copy}")


@event(tier="long")
def another_program_keeps_a_transaction_open(site):
    with connect(site.file) as connection:
        connection.execute("BEGIN IMMEDIATE")
        site.expect_outage(f"process {os.getpid()}:")


@event()
def a_writer_is_stopped(site):
    writer = site.start([sys.executable, "-c", WRITER, site.url])

    def stops_all():
        writer.child.send_signal(signal.SIGCONT)
        writer.wait_for_more("wrote", 3)
        writer.child.send_signal(signal.SIGSTOP)
        writer.wait_until_stopped()
        return any(each.subject == "writes" for each in client.check())

    with ponos.sync.open(site.url, timeout=2) as client:
        until(stops_all, "a stop in its turn")
        site.expect_outage(f"process {writer.pid},")
        writer.kill()


@event(layout={"shares_file": True}, tier="long")
def a_second_sqlite_library_uses_the_file(site):
    for application in site.applications:
        application.wait_for_more("ordered", 15)
