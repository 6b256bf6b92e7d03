"""The drill: a checked workload goes through each event of a database's life. `deployment.py` has the rules."""

import postgres_events
import pytest
import sqlite_events
from on_postgres import OnPostgres
from on_sqlite import OnSqlite
from ponos_testing.tiers import IS_FULL


def each_of(events):
    return pytest.mark.parametrize(
        "event", [each for each in events if each.in_ci or IS_FULL], ids=lambda event: event.happen.__name__
    )


def go_through(event, site, start):
    site.begin(start)
    event.happen(site)
    site.check(event)


@each_of(postgres_events.EVENTS)
def test_on_postgres(event, endings, start):
    go_through(event, OnPostgres(endings, **event.layout), start)


@each_of(sqlite_events.EVENTS)
def test_on_sqlite(event, tmp_path, start):
    go_through(event, OnSqlite(tmp_path, start, **event.layout), start)
