"""A deployment on Postgres: the role `shop` owns the database, and the applications are a `worker`."""

import subprocess
import time

import ponos.sync
import psycopg
import pytest
from deployment import NAMES, Deployment
from ponos_testing.postgres import NOBODY, PgBouncer, Postgres
from ponos_testing.waiting import until

ROLES = ("worker", "reader", "producer")
POOLER_SIZE = 4
#: An attempt has two logins, and its pause can be a quarter shorter than a second.
MAX_LOGINS_PER_SECOND = 3


class OnPostgres(Deployment):
    def __init__(self, endings, *, pooled=False, listens=False):
        self.endings = endings
        self.began = time.monotonic()
        self.server = self.new_server()
        self.pooler = endings.enter_context(PgBouncer(self.server, POOLER_SIZE)) if pooled else None
        self.listens = listens
        self.url = self.url_of("worker", self.pooler)
        self.own_tables = self.url_of("shop")
        self.dump = self.server.folder / "shop.dump"
        ponos.sync.open(self.own_tables, timeout=60).close()
        self.sql("CREATE TABLE orders (key text PRIMARY KEY); CREATE TABLE invoices (key text)", "shop")
        self.grant()
        if pooled:
            self.own_tables = self.url_of("ponos", self.pooler)

    def new_server(self):
        server = self.endings.enter_context(
            Postgres(
                "fsync=off", "wal_level=logical", "log_connections=on", "max_logical_replication_workers=8"
            )
        )
        (server.data / "pg_hba.conf").write_text(
            "local all all trust\nhost all,replication all 127.0.0.1/32 trust\n"
        )
        server.sql(
            "SELECT pg_reload_conf();" + "".join(f"CREATE ROLE {role} LOGIN;" for role in ("shop", *ROLES))
        )
        server.sql("CREATE DATABASE shop OWNER shop")
        return server

    def url_of(self, role, service=None):
        return f"postgres://{role}@127.0.0.1:{(service or self.server).port}/shop"

    def url_of_applications(self):
        direct = f"&listen_url=postgres://127.0.0.1:{self.server.port}" if self.listens else ""
        return f"{self.url}?application_name=application{direct}"

    def sql(self, text, role="ponos"):
        return self.server.sql(text, self.url_of(role))

    def grant(self):
        for role in ROLES:
            self.sql(f"SELECT ponos.grant_to('{role}', '{role}')", "shop")

    def tool(self, name, *arguments, check=True):
        """Runs a program of Postgres, and returns what it has said about errors."""
        ended = subprocess.run(
            [self.server.bin / name, *arguments],
            user=NOBODY,
            cwd=self.server.folder,
            capture_output=True,
            text=True,
            check=False,
        )
        assert not check or ended.returncode == 0, ended.stdout + ended.stderr
        return ended.stderr

    def back_up(self, *options):
        self.tool("pg_dump", *(options or ["--format=custom"]), "--file", self.dump, self.url_of("shop"))

    def sessions(self):
        return self.server.sql(
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'application'"
        ).split()

    def end_sessions(self):
        self.server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'worker'")

    def check_neighbour_in_outage(self):
        """Rule 3. One more session may wait for a replica, and those of one link may be ending."""
        if not self.server.process:
            return
        usual = POOLER_SIZE + len(NAMES) if self.pooler else 2 * len(NAMES)
        assert len(self.sessions()) <= usual + 3
        logins = (
            (self.pooler or self.server)
            .log()
            .count("login attempt: db=shop user=worker" if self.pooler else "authorized: user=worker")
        )
        assert logins <= 30 + len(NAMES) * MAX_LOGINS_PER_SECOND * (time.monotonic() - self.began)

    def check_neighbour(self):
        """Rule 3, and rule 1 for transactions: each order that the database has now gets one invoice."""
        self.check_neighbour_in_outage()
        if not self.pooler:
            until(lambda: len(self.sessions()) == 2 * len(NAMES), "two sessions for each application")
        unbilled = "SELECT key FROM orders EXCEPT SELECT key FROM invoices"
        until(lambda: not self.sql(unbilled), lambda: self.sql(unbilled))
        assert self.sql("SELECT key FROM invoices GROUP BY key HAVING count(*) > 1") == ""
        assert self.sql("SELECT count(*) > 0 FROM orders") == "t"

    def check_rights(self):
        """Rule 5."""
        for role, statement in [
            ("producer", "SELECT * FROM ponos.tasks"),
            ("producer", "SELECT ponos.poll(NULL, NULL, 1, '{}', NULL)"),
            ("reader", "SELECT ponos.submit_batch('')"),
            ("worker", "DELETE FROM ponos.rows"),
        ]:
            with (
                psycopg.connect(self.url_of(role)) as connection,
                pytest.raises(psycopg.errors.InsufficientPrivilege),
            ):
                connection.execute(statement)
        with ponos.sync.open(self.url_of("reader"), timeout=60) as client:
            assert [each.severity for each in client.check() if each.subject == "rights"] == ["ok"]
