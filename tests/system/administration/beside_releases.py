"""The drill on Postgres, with a third application of an earlier release that shares the work and the turn. It is for `make test-full`."""

import os
from pathlib import Path

import postgres_events
import psycopg
import pytest
from deployment import LEASE_SECONDS
from on_postgres import OnPostgres
from test_drill import each_of, go_through

RELEASES = {"0.3.0": "0ab5575c", "0.4.0": "533c145e"}
#: The release comes from its own environment, and psycopg from that of the tests.
LAUNCHER = "import runpy, sys; sys.path.append(sys.argv.pop(1)); runpy.run_path(sys.argv.pop(1))"


class BesideRelease(OnPostgres):
    """The rules about causes and sessions are those of this release. The rules about work count for all three applications."""

    def __init__(self, release, endings, **layout):
        super().__init__(endings, **layout)
        self.release = release

    def begin(self, start):
        python = Path(os.environ["PONOS_RELEASED"], RELEASES[self.release], "bin/python")
        program = [
            python,
            "-c",
            LAUNCHER,
            Path(psycopg.__file__).parents[1],
            Path(__file__).with_name("application.py"),
        ]
        url = self.url_of_applications().replace("name=application", "name=old")
        self.old = start([*program, url, "old", str(LEASE_SECONDS), self.own_tables])
        self.old.wait_for("ran")
        super().begin(start)

    def said(self, word):
        return super().said(word) | set(self.old.said(word))

    def check_work(self, event, may_be_lost):
        self.old.child.stdin.close()
        super().check_work(event, may_be_lost)

    def check_neighbour_in_outage(self):
        """That rule counts the sessions of two applications, and release 0.3.0 logs in too often during an outage."""


@each_of(postgres_events.EVENTS)
@pytest.mark.parametrize("release", RELEASES)
def test_beside_a_release(event, release, endings, start):
    go_through(event, BesideRelease(release, endings, **event.layout), start)
