"""Standbys that follow their primary."""

from collections.abc import Callable

from database import Database
from ponos_testing.waiting import until


def standby_of(primary: Database, own_db: Callable[..., Database], *, is_synchronous: bool) -> Database:
    standby = own_db(primary=primary)
    if is_synchronous:
        primary.server.change("synchronous_standby_names", "*")
    state = "sync" if is_synchronous else "async"
    question = (
        f"SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '{state}'"
    )
    until(lambda: primary.value(question) == 1, "the standby")
    return standby


def wait_until_level(standby: Database, primary: Database) -> None:
    position = primary.value("SELECT pg_current_wal_flush_lsn()::text")
    until(lambda: standby.value("SELECT pg_last_wal_replay_lsn() >= %s::pg_lsn", position), "the standby")
