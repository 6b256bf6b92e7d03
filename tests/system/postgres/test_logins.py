"""Where a client finds its server and its password, and how many connections it has."""

import asyncio

import ponos.sync
import psycopg
import pytest
from observed import finding
from ponos_testing.postgres import Service
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("home")]


@pytest.fixture
def ann(db):
    """A role with the password `secret` and the rights of a worker."""
    ponos.sync.open(db.url()).close()
    role, _ = db.add_role("ann")
    db.rows("SELECT ponos.grant_to(%s, 'worker')", role)
    return role


def session_of(db, url):
    """The user, the database and the application name of a client. libpq has to find the same."""
    question = "SELECT DISTINCT usename, datname, application_name FROM pg_stat_activity WHERE pid = ANY (%s)"
    with psycopg.connect(url) as connection:
        (wanted,) = db.rows(question, [connection.info.backend_pid])
    with (
        ponos.sync.open(f"{url}{'&' if '?' in url else '?'}schema={db.schema}") as client,
        client.map("polled"),
    ):
        of_schema = f"SELECT pid FROM pg_stat_activity WHERE query LIKE '%{db.schema}\".poll%' AND pid <> pg_backend_pid()"
        pids = until(lambda: [pid for (pid,) in db.rows(of_schema)], "its session")
        assert db.rows(question, pids) == [wanted]
    until(lambda: not db.rows(of_schema), "the end of its session")
    return wanted


def write_private(file, text):
    file.write_text(text)
    file.chmod(0o600)


def test_variables_give_what_the_url_leaves_open(db, ann, monkeypatch):
    variables = {
        "PGHOST": "127.0.0.1",
        "PGPORT": db.server.port,
        "PGDATABASE": "postgres",
        "PGUSER": ann,
        "PGPASSWORD": "secret",
        "PGAPPNAME": "shop",
    }
    for name, value in variables.items():
        monkeypatch.setenv(name, str(value))
    assert session_of(db, "postgres://") == (ann, "postgres", "shop")
    assert session_of(db, "postgresql://ponos@?application_name=own") == ("ponos", "postgres", "own")
    assert session_of(db, "postgres://127.0.0.1/postgres") == (ann, "postgres", "shop")
    monkeypatch.setenv("PGOPTIONS", "-c default_transaction_read_only=on")
    with ponos.sync.open(f"postgres://?schema={db.schema}") as client:
        assert "read-only" in finding(client, "writes").message


def test_a_host_that_is_a_folder_means_its_socket(db):
    url = f"postgres:///postgres?host={db.server.folder}&port={db.server.port}&user=ponos&application_name=local"
    assert session_of(db, url) == ("ponos", "postgres", "local")


def test_a_service_comes_after_the_url_and_before_the_variables(db, ann, home, monkeypatch):
    service = f"host=127.0.0.1\nport={db.server.port}\ndbname=postgres\nuser={ann}\npassword=secret\n"
    (home / ".pg_service.conf").write_text(
        f"# Ours.\n[shop]\n{service}application_name=own\n[next]\nuser=x\n"
    )
    (home / "pg_service.conf").write_text(f"[all]\n{service}application_name=system\n")
    # If the service were not read, these would still name the test's server.
    for name, value in {"PGHOST": "127.0.0.1", "PGPORT": db.server.port, "PGUSER": "nobody"}.items():
        monkeypatch.setenv(name, str(value))
    assert session_of(db, "postgres://?service=shop") == (ann, "postgres", "own")
    assert session_of(db, "postgres://ponos@?service=all") == ("ponos", "postgres", "system")
    monkeypatch.setenv("PGSERVICE", "shop")
    monkeypatch.setenv("PGSERVICEFILE", str((home / ".pg_service.conf").rename(home / "moved")))
    assert session_of(db, "postgres://") == (ann, "postgres", "own")
    with pytest.raises(ponos.InvalidError, match="no service"):
        ponos.sync.open("postgres://?service=missing")


def test_the_password_file_is_read_as_libpq_reads_it(db, ann, home, monkeypatch):
    db.set_password(ann, "a:b\\c")
    lines = f"# Ours.\n127.0.0.1:1:*:*:wrong\n*:*:other:*:wrong\n127.0.0.1:{db.server.port}:postgres:{ann}:a\\:b\\\\c\n*:*:*:*:wrong\n"
    write_private(home / ".pgpass", lines)
    url = f"postgres://{ann}@127.0.0.1:{db.server.port}/postgres?application_name=shop"
    assert session_of(db, url)[0] == ann
    monkeypatch.setenv("PGPASSFILE", str((home / ".pgpass").rename(home / "moved")))
    assert session_of(db, url)[0] == ann
    (home / "moved").chmod(0o644)
    with pytest.raises(ponos.InvalidError, match="without a password"):
        ponos.sync.open(db.url(login=ann))


def test_a_token_in_the_password_file_is_read_for_each_new_connection(db, ann, home):
    write_private(home / ".pgpass", "*:*:*:*:secret\n")
    with ponos.sync.open(db.url(login=ann)) as client:
        db.set_password(ann, "renewed")
        write_private(home / ".pgpass", "*:*:*:*:renewed\n")
        db.end_sessions()
        assert client.map("counts").incr("n").value == 1


def test_authenticate_serves_each_new_connection(db, ann):
    with ponos.sync.open(
        db.url(login=f"{ann}:secret", listen_url=f"postgres://127.0.0.1:{db.server.port}")
    ) as client:
        counts = client.map("counts")
        for number in (1, 2):
            db.set_password(ann, f"token {number}")
            client.authenticate(ann, f"token {number}")
            db.end_sessions()
            assert counts.incr("n").value == number


def test_a_client_whose_token_has_expired_is_refused_until_it_gets_a_new_one(db, ann):
    with ponos.sync.open(db.url(login=f"{ann}:secret")) as client:
        counts = client.map("counts")
        db.set_password(ann, "renewed")
        db.end_sessions()
        until(lambda: client.status == "refused", "the refusal")
        with pytest.raises(ponos.PonosError, match="refuses the login") as raised:
            counts.incr("n")
        assert not raised.value.maybe_applied
        client.authenticate(ann, "renewed")
        assert counts.incr("n").value == 1
        assert client.status == "live"


def test_a_wrong_password_given_to_authenticate_changes_nothing(db, ann):
    with ponos.sync.open(db.url(login=f"{ann}:secret")) as client:
        with pytest.raises(ponos.InvalidError, match="refuses the login"):
            client.authenticate(ann, "wrong")
        db.end_sessions()
        assert client.map("counts").incr("n").value == 1


def test_no_error_has_the_password(db, ann, endings, caplog):
    login = f"{ann}:hunter2"
    down = endings.enter_context(Service())
    urls = {
        "refuses the login": db.url(login=login),
        "cannot connect": db.url(down, login=login, timeout="1s"),
        "does not exist": db.url(login="ponos:hunter2").replace("/postgres?", "/missing?"),
        "sslmode": db.url(login=login, sslmode="sometimes"),
        "unknown parameter": db.url(login=ann, password="hunter2", sslmod="require"),
        "TLS": db.url(login=login, sslmode="require"),
        "listen_url": db.url(listen_url=f"redis://{login}@127.0.0.1:{down.port}"),
    }
    for cause, url in urls.items():
        with pytest.raises(ponos.PonosError, match=cause) as raised:
            ponos.sync.open(url)
        assert "hunter2" not in f"{raised.value} {raised.value!r}"
    with (
        ponos.sync.open(db.url(listen_url=f"postgres://{login}@127.0.0.1:{db.server.port}")) as client,
        client.map("notes"),
    ):
        until(lambda: "listen_url" in caplog.text, "the warning")
    assert "hunter2" not in caplog.text
    ended = ponos_command("ls", "--url", db.url(login=login))
    assert (ended.returncode, "hunter2" in ended.stdout + ended.stderr) == (2, False)


@pytest.mark.parametrize(("has_listen_url", "connections"), [(False, 2), (True, 3)])
def test_a_client_has_a_fixed_number_of_connections(db, has_listen_url, connections):
    async def use(client, number):
        await (await client.map(f"map{number}")).set("key", b"")
        stream = await client.stream(f"stream{number}")
        pool = await client.pool(f"pool{number}")
        async with stream.sink("group") as sink, pool.work({"echo": lambda job: job.payload}):
            await stream.publish("topic", b"")
            await (await anext(sink)).ack()
            await (await pool.enqueue("echo", b"")).result(timeout=HANG_SECONDS)
            await pool.info()
            return tuple(db.sessions())

    async def main():
        async with ponos.open(db.url(listen_url=db.server.url if has_listen_url else None)) as client:
            until(lambda: len(db.sessions()) == 1, "one session")
            await use(client, 10)
            until(lambda: len(db.sessions()) == connections, "the sessions of a listener")
            first = tuple(db.sessions())
            assert set(await asyncio.gather(*(use(client, number) for number in range(10)))) == {first}

    asyncio.run(main())
    until(lambda: not db.sessions(), "the end of its sessions")
