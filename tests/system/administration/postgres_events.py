"""What administrators do, by the chapters on administration of the manual of Postgres and by the commands of PgBouncer."""

import os
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import ponos
import psycopg
import pytest
from deployment import table_of_events
from on_postgres import POOLER_SIZE
from ponos_testing.postgres import Postgres
from ponos_testing.waiting import until, until_passes

EVENTS, event = table_of_events()
POOLED = {"pooled": True}
WITH_LISTEN_URL = {"pooled": True, "listens": True}
ALL_TABLES = "SELECT string_agg(schemaname || '.' || tablename, ',') FROM pg_tables WHERE schemaname IN ('ponos', 'public')"


# Backup and restore


@event()
def backups_under_load(site):
    site.back_up("--format=directory", "--jobs=2")
    site.tool("pg_basebackup", "--checkpoint=fast", "--no-sync", "--pgdata=base", "--dbname", site.server.url)


@event(loses="recent", tier="long")
def a_plain_dump_is_restored_slowly(site):
    site.back_up("--clean")
    site.work_a_while()
    site.dump.write_text(
        site.dump.read_text().replace("COPY ponos.rows", "SELECT pg_advisory_lock(7);\nCOPY ponos.rows")
    )
    with ThreadPoolExecutor() as threads, psycopg.connect(site.url_of("shop")) as gate:
        gate.execute("SELECT pg_advisory_lock(7)")
        restore = threads.submit(site.tool, "psql", "--no-psqlrc", "--file", site.dump, site.url_of("shop"))
        site.expect_outage("restored")
        until(
            lambda: site.sql("SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"),
            "the gate",
        )
        with pytest.raises(ponos.UnavailableError, match="half restored"):
            ponos.sync.open(site.url_of("shop"))
    assert "ERROR" not in restore.result()


@event(loses="recent")
def a_dump_is_restored_in_parallel(site):
    site.back_up()
    site.work_a_while()
    site.tool("pg_restore", "--clean", "--if-exists", "--jobs=3", "--dbname", site.url_of("shop"), site.dump)


@event(loses="recent")
def a_dump_is_restored_in_one_transaction(site):
    site.back_up()
    site.work_a_while()
    # It may lose a deadlock against a transaction of the application.
    until_passes(
        lambda: site.tool(
            "pg_restore", "--clean", "--single-transaction", "--dbname", site.url_of("shop"), site.dump
        )
    )


@event(loses="recent")
def the_database_is_dropped_and_restored_without_privileges(site):
    site.back_up()
    site.work_a_while()
    site.server.sql("DROP DATABASE shop WITH (FORCE)")
    site.expect_outage("does not exist")
    site.server.sql("CREATE DATABASE shop OWNER shop")
    site.tool("pg_restore", "--no-acl", "--no-owner", "--dbname", site.url_of("shop"), site.dump)
    site.expect_outage("grant_to")
    site.grant()


@event(loses="recent")
def only_the_data_is_restored(site):
    site.back_up("--data-only")
    site.work_a_while()
    options = [
        "--no-psqlrc",
        "--single-transaction",
        "--set=ON_ERROR_STOP=1",
        "--command",
        f"TRUNCATE {site.sql(ALL_TABLES)}",
    ]
    until_passes(lambda: site.tool("psql", *options, "--file", site.dump, site.url_of("shop")))


@event()
def only_the_data_is_restored_into_tables_in_use(site):
    site.back_up("--data-only", "--schema=ponos")
    site.work_a_while()
    options = ["--no-psqlrc", "--single-transaction", "--set=ON_ERROR_STOP=1"]
    assert "TRUNCATE all its tables" in site.tool(
        "psql", *options, "--file", site.dump, site.url_of("shop"), check=False
    )


@event(loses="recent")
def a_base_backup_is_restored(site):
    site.tool("pg_basebackup", "--checkpoint=fast", "--no-sync", "--pgdata=base", "--dbname", site.server.url)
    site.work_a_while()
    site.server.kill()
    shutil.rmtree(site.server.data)
    (site.server.folder / "base").rename(site.server.data)
    site.server.start()


@event(loses="all")
def all_tables_are_truncated(site):
    until_passes(lambda: site.sql(f"TRUNCATE {site.sql(ALL_TABLES)} RESTART IDENTITY"))


# Upgrades and moves


@event(keeps_tasks=False)
def pg_upgrade(site):
    """To the version in `PONOS_NEWER_POSTGRES_BIN`, or else to the same one."""
    server = site.server
    old_bin = server.bin
    has_checksums = site.sql("SHOW data_checksums") == "on"
    server.kill(signal.SIGINT)
    server.bin = Path(os.environ.get("PONOS_NEWER_POSTGRES_BIN", old_bin))
    site.tool(
        "initdb",
        "--username=ponos",
        "--encoding=UTF8",
        "--locale=C",
        "--no-sync",
        "--wal-segsize=1",
        "--data-checksums",
        "new",
    )
    if not has_checksums:
        site.tool("pg_checksums", "--disable", "--no-sync", "new")
    site.tool(
        "pg_upgrade",
        "--link",
        "--username=ponos",
        "--old-bindir",
        old_bin,
        "--old-datadir",
        server.data,
        "--new-datadir=new",
    )
    server.data = server.folder / "new"
    server.start()


def use_up_transactions(site):
    """So that the ids of transactions on the next server are lower."""
    site.sql("DO $$ BEGIN FOR n IN 1 .. 5000 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$")
    site.work_a_while()


def add_waiting_orders(site):
    site.sql("""WITH added AS (INSERT INTO orders SELECT gen_random_uuid() FROM generate_series(1, 5) RETURNING key)
        SELECT ponos.enqueue('jobs', 'invoice', key) FROM added""")


@event(layout=POOLED, keeps_tasks=False, tier="long")
def a_move_by_logical_replication(site):
    new = site.new_server()
    on_new = site.url_of("ponos", new)
    use_up_transactions(site)
    site.back_up("--schema-only")
    site.tool("psql", "--no-psqlrc", "--file", site.dump, on_new)
    site.sql("CREATE PUBLICATION move FOR ALL TABLES")
    new.sql(f"CREATE SUBSCRIPTION move CONNECTION '{site.url_of('ponos')}' PUBLICATION move", on_new)
    until(
        lambda: new.sql("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel", on_new) == "t",
        "the copy",
    )
    site.pooler.command("PAUSE")
    with pytest.raises(AssertionError, match="a subscription writes"):
        new.sql("SELECT ponos.enqueue('jobs', 'note', 'too early')", on_new)
    add_waiting_orders(site)
    orders = "SELECT count(*) FROM orders"
    until(lambda: new.sql(orders, on_new) == site.sql(orders), "the subscriber")
    new.sql("DROP SUBSCRIPTION move", on_new)
    site.server = new
    add_waiting_orders(site)
    site.pooler.move_to(new)
    site.pooler.command("RESUME")


@event(layout=WITH_LISTEN_URL, keeps_tasks=False)
def a_move_by_a_dump_that_listen_url_does_not_follow(site):
    new = site.new_server()
    use_up_transactions(site)
    site.pooler.command("PAUSE")
    site.back_up()
    site.outlast_lease()
    site.server = new
    site.tool("pg_restore", "--dbname", site.url_of("shop"), site.dump)
    add_waiting_orders(site)
    site.pooler.move_to(new)
    site.pooler.command("RESUME")


@event(layout=POOLED, keeps_tasks=False)
def a_switchover_to_a_standby(site):
    standby = site.endings.enter_context(Postgres(*site.server.settings, primary=site.server))
    until(lambda: site.sql("SELECT state FROM pg_stat_replication") == "streaming", "the standby")
    site.pooler.command("PAUSE")
    site.server.kill(signal.SIGINT)
    standby.promote()
    site.server = standby
    site.pooler.move_to(standby)
    site.pooler.command("RESUME")


# Routine maintenance


@event()
def vacuum_full_and_freeze(site):
    site.sql(f"VACUUM (FULL, FREEZE, ANALYZE) {site.sql(ALL_TABLES)}")


@event()
def reindex_and_cluster(site):
    for statement in (
        "REINDEX SCHEMA CONCURRENTLY ponos",
        "REINDEX SCHEMA ponos",
        "CLUSTER ponos.rows USING rows_pkey",
    ):
        site.sql(statement)


@event(tier="long")
def a_migration_holds_a_lock(site):
    with psycopg.connect(site.url_of("shop"), application_name="migration") as connection:
        connection.execute("LOCK ponos.rows")
        site.expect_outage(f"session {connection.info.backend_pid} .*migration")


@event()
def an_index_is_built_without_concurrently(site):
    with psycopg.connect(site.url_of("shop")) as connection:
        connection.execute("CREATE INDEX ON ponos.commits (applier)")
        site.expect_outage(f"session {connection.info.backend_pid} ")
        connection.rollback()


# The server and its settings


@event(keeps_tasks=False)
def the_server_is_stopped(site):
    site.server.kill(signal.SIGINT)
    site.expect_outage("Connection refused")
    site.server.start()


@event(keeps_tasks=False)
def a_session_crashes(site):
    os.kill(int(site.sessions()[0]), signal.SIGKILL)
    until(lambda: site.server.log().count(site.server.ready) == 2, "the recovery")


@event()
def a_session_freezes_in_a_commit(site):
    # The trigger keeps one commit open for long enough to be caught.
    site.sql("""CREATE SEQUENCE public.naps; GRANT USAGE ON public.naps TO PUBLIC;
        CREATE FUNCTION public.nap() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN IF nextval('public.naps') = 1 THEN PERFORM pg_sleep(2); END IF; RETURN NULL; END $$""")
    trigger = "CREATE TRIGGER nap AFTER INSERT ON ponos.commits EXECUTE FUNCTION public.nap()"
    until_passes(lambda: site.sql(trigger))
    pid = int(
        until(lambda: site.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), "a commit")
    )
    os.kill(pid, signal.SIGSTOP)
    try:
        site.expect_outage(f"session {pid} ")
    finally:
        os.kill(pid, signal.SIGCONT)


@event(keeps_tasks=False)
def sessions_are_terminated_again_and_again(site):
    for _ in range(100):
        site.end_sessions()
        time.sleep(0.05)
    site.check_neighbour_in_outage()


@event()
def short_time_limits_for_all_sessions(site):
    for setting in (
        "statement_timeout",
        "lock_timeout",
        "idle_in_transaction_session_timeout",
        "idle_session_timeout",
    ):
        site.server.change(setting, "2s")
    site.outlast_lease()


@event(keeps_tasks=False)
def the_database_is_made_read_only(site):
    site.server.sql("ALTER DATABASE shop SET default_transaction_read_only = on")
    site.end_sessions()
    site.expect_outage("read-only")
    site.server.sql("ALTER DATABASE shop RESET default_transaction_read_only")


@event(keeps_tasks=False)
def the_synchronous_replica_is_away(site):
    site.server.change("synchronous_standby_names", "rebooting")
    site.expect_outage("synchronous replica")
    site.server.change("synchronous_standby_names", "")


# Roles and databases


@event(keeps_tasks=False)
def the_login_is_taken_away(site):
    site.sql("ALTER ROLE worker NOLOGIN")
    site.end_sessions()
    site.expect_outage("not permitted to log in")
    site.sql("ALTER ROLE worker LOGIN")


@event(keeps_tasks=False)
def the_role_has_too_few_connections(site):
    site.sql("ALTER ROLE worker CONNECTION LIMIT 1")
    site.end_sessions()
    site.expect_outage("too many connections")
    site.sql("ALTER ROLE worker CONNECTION LIMIT -1")


@event(keeps_tasks=False)
def the_rights_are_revoked(site):
    site.sql("DROP OWNED BY worker")
    site.expect_outage("permission denied")
    site.grant()


@event()
def the_schema_gets_another_owner(site):
    site.sql("CREATE ROLE heir; GRANT heir TO shop")
    # It may lose a deadlock against a transaction of the application.
    until_passes(lambda: site.sql("REASSIGN OWNED BY shop TO heir"))


@event(keeps_tasks=False)
def a_clone_takes_the_name_of_the_database(site):
    site.server.sql("ALTER DATABASE shop ALLOW_CONNECTIONS false")
    site.end_sessions()
    site.expect_outage("not currently accepting connections")
    site.server.sql("ALTER DATABASE shop RENAME TO former")
    site.server.sql("CREATE DATABASE shop TEMPLATE former OWNER shop")


# PgBouncer


@event(layout=WITH_LISTEN_URL)
def the_pooler_is_paused(site):
    site.pooler.command("PAUSE")
    site.expect_outage("paused")
    site.pooler.command("RESUME")


@event(layout=POOLED, keeps_tasks=False)
def the_pooler_kills_its_connections(site):
    site.pooler.command("KILL shop")
    site.expect_outage("paused")
    site.pooler.command("RESUME shop")


@event(layout=POOLED)
def the_pooler_reconnects_and_takes_no_new_clients(site):
    for command in ("RECONNECT", "WAIT_CLOSE", "DISABLE shop", "RELOAD", "ENABLE shop"):
        site.pooler.command(command)
        site.work_a_while()


@event(layout=WITH_LISTEN_URL)
def the_pooler_is_restarted(site):
    site.pooler.kill()
    site.pooler.start()


@event(layout=WITH_LISTEN_URL, tier="long")
def long_transactions_fill_the_pooler(site):
    with ExitStack() as connections:
        for _ in range(POOLER_SIZE):
            connections.enter_context(psycopg.connect(site.url)).execute("SELECT 1")
        site.outlast_lease()
        site.work_a_while()
