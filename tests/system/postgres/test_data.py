"""Data that is hard for a table: long keys, large values and text that looks like SQL."""

import random

import ponos.sync
import psycopg
import pytest
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS

pytestmark = pytest.mark.tier("ci")

#: Short enough for the name of a role.
HOSTILE = r"""');DROP TABLE canary;--";DROP TABLE canary;--$$ $1 %s \ {a,}"""


def test_long_keys_with_the_same_front_stay_apart(db, client):
    dice = random.Random(1)
    # Random, so that the server cannot compress it into its index.
    front = dice.randbytes(32 * 1024).hex()
    keys = [front[:length] for length in range(2385, 2405)] + [front[:-1] + last for last in "vwxyz"]
    wanted = {}
    for round in range(3):
        # A new client has nothing in its cache.
        with ponos.sync.open(db.url()) as writer:
            notes = writer.map("notes")
            assert dict(notes) == wanted
            together = notes.txn()
            for key in dice.sample(keys, 18):
                wanted[key] = b"%d %d" % (round, len(wanted))
                together = together.set(key, wanted[key])
            together.commit()
            for key in dice.sample(sorted(wanted), 5):
                notes.delete(key)
                del wanted[key]
    notes = client.map("notes")
    assert dict(notes) == wanted
    assert {key: entry.value for key in keys if (entry := notes.get_latest(key))} == wanted
    paged, cursor = [], None
    while True:
        page = client.map_entries("notes", "notes", max=2, **({"cursor": cursor} if cursor else {}))
        paged += [entry.key for entry in page.entries]
        if not (cursor := page.cursor):
            break
    assert sorted(paged) == sorted(wanted)


def test_large_values_pass_between_clients(db):
    value = random.Random(1).randbytes((64 if IS_FULL else 1) << 20)
    url = db.url(max_value="64MiB")
    with ponos.sync.open(url) as one, ponos.sync.open(url) as other:
        pool = one.pool("jobs")
        with other.pool("jobs").work({"size": lambda job: b"%d" % (job.payload == value)}):
            copy = other.map("notes")
            one.map("notes").set("key", value)
            copy.sync()
            assert copy["key"] == value
            statement = pool.enqueue_statement("size", value)
            by_sql = pool.task(db.value("SELECT ponos.submit(%s)", statement.parameter))
            assert (
                by_sql.result(timeout=HANG_SECONDS)
                == pool.enqueue("size", value).result(timeout=HANG_SECONDS)
                == b"1"
            )


def test_hostile_text_stays_text(db, client, endings):
    text = HOSTILE
    db.rows("CREATE TABLE canary ()")
    endings.callback(db.rows, "DROP TABLE canary")
    notes = client.map("notes", codec=ponos.text)
    notes.set(text + "\0", text + "\0")
    assert notes.get_latest(text + "\0").value == text + "\0"
    pool = client.pool("jobs", codec=ponos.text)
    options = {"key": text, "tenant": text, "headers": {text: text}}
    statement = pool.enqueue_statement(text, text, **options)
    assert text not in statement.sql
    db.connection.execute(statement.sql.replace("$1", "%s"), [statement.parameter])
    by_sql = "SELECT ponos.enqueue('jobs', %s, %s::text, key => %s, tenant => %s, task_id => %s, headers => jsonb_build_object(%s::text, %s::text))"
    ids = [statement.task_id, db.value(by_sql, *[text] * 7), pool.enqueue(text, text, **options).id]
    with pool.work({text: lambda job: job.payload + job.key + job.tenant + job.header(text)}):
        assert [pool.task(id).result(timeout=HANG_SECONDS) for id in ids] == [text * 4] * 3
    db.connection.execute(psycopg.sql.SQL("CREATE ROLE {}").format(psycopg.sql.Identifier(text)))
    db.rows("SELECT ponos.grant_to(%s, 'reader')", text)
    assert db.value("SELECT has_schema_privilege(%s, %s, 'USAGE')", text, db.schema)


def test_a_zero_byte_is_refused_in_a_statement_and_breaks_no_view(db, client):
    with pytest.raises(ponos.InvalidError, match="zero byte"):
        client.pool("jobs").enqueue_statement("a\0b", b"")
    task = client.pool("jobs").enqueue("a\0b", b"")
    assert db.rows("SELECT id, kind FROM ponos.tasks") == [(task.id, "a")]
