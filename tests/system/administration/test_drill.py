"""The drill: a checked workload goes through each event of a database's life. `deployment.py` has the rules."""

import postgres_events
import pytest
import sqlite_events
from on_postgres import OnPostgres
from on_sqlite import OnSqlite


def each_of(events):
    cases = [
        pytest.param(event, id=event.happen.__name__, marks=pytest.mark.tier(event.tier)) for event in events
    ]
    return pytest.mark.parametrize("event", cases)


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
