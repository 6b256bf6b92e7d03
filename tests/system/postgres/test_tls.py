"""TLS and its parameters mean what they mean to libpq, which these tests ask."""

import itertools
import shutil
from contextlib import closing
from urllib.parse import urlencode

import ponos.sync
import psycopg
import pytest
from certificates import give_to_server, issue, issue_by_manual, write_revocations
from database import Database
from ponos_testing.postgres import Postgres, own_folder
from ponos_testing.waiting import until

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("home")]

MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]
ACCESS = """hostssl all only_tls 127.0.0.1/32 trust
hostnossl all only_plain 127.0.0.1/32 trust
hostssl all certified 127.0.0.1/32 cert
host all ann 127.0.0.1/32 scram-sha-256
host all ponos 127.0.0.1/32 trust
"""


@pytest.fixture(scope="module")
def files():
    folder = own_folder()
    for name, authority in [
        ("ours", None),
        ("other", None),
        ("db.test", "ours"),
        ("certified", "ours"),
        ("stranger", "other"),
    ]:
        issue(folder, name, authority)
    give_to_server(folder / "db.test.key")
    (folder / "access").write_text(ACCESS)
    yield folder
    shutil.rmtree(folder)


@pytest.fixture(scope="module")
def secure(files):
    paths = {
        "ssl_cert_file": "db.test.crt",
        "ssl_key_file": "db.test.key",
        "ssl_ca_file": "ours.crt",
        "hba_file": "access",
    }
    settings = [f"{setting}={files / name}" for setting, name in paths.items()]
    with Postgres("ssl=on", "fsync=off", *settings) as server, closing(Database(server)) as db:
        for role in ("only_tls", "only_plain", "certified", "ann"):
            db.rows(f"CREATE ROLE {role} LOGIN SUPERUSER")
        db.set_password("ann", "secret")
        yield db


def outcome(db, user="ponos", host="db.test", **parameters):
    """The connection of Ponos: "encrypted", "plain" or "refused". libpq has to make the same."""
    # With the address, no name is looked up.
    parameters |= {"hostaddr": "127.0.0.1", "application_name": db.schema}
    url = f"postgres://{user}@{host}:{db.server.port}/postgres?{urlencode(parameters)}"
    words = {(True,): "encrypted", (False,): "plain"}
    try:
        with psycopg.connect(url, application_name="libpq", gssencmode="disable") as connection:
            wanted = words[(connection.pgconn.ssl_in_use,)]
    except psycopg.OperationalError:
        wanted = "refused"
    until(lambda: not db.sessions(), "the end of earlier sessions")
    try:
        with ponos.sync.open(f"{url}&schema={db.schema}&timeout=60s"):
            question = "SELECT DISTINCT ssl FROM pg_stat_ssl WHERE pid = ANY (%s)"
            (found,) = (words[row] for row in db.rows(question, db.sessions()))
    except ponos.InvalidError as error:
        assert "secret" not in str(error)
        found = "refused"
    assert found == wanted, url
    return found


@pytest.mark.parametrize("mode", MODES)
def test_each_mode_checks_the_authority_and_the_name_as_libpq_does(secure, files, mode):
    roots = [{}, {"sslrootcert": files / "ours.crt"}, {"sslrootcert": files / "other.crt"}]
    for root, host in itertools.product(roots, ["db.test", "wrong.test"]):
        outcome(secure, host=host, sslmode=mode, **root)


@pytest.mark.parametrize("mode", MODES)
def test_each_mode_meets_a_server_that_has_no_tls_or_insists_as_libpq_does(db, secure, files, mode):
    parameters = {"sslmode": mode, "sslrootcert": files / "ours.crt"}
    assert outcome(db, **parameters) == ("plain" if mode in MODES[:3] else "refused")
    assert outcome(secure, "only_plain", **parameters) == ("plain" if mode in MODES[:3] else "refused")
    assert outcome(secure, "only_tls", **parameters) == ("refused" if mode == "disable" else "encrypted")


def test_a_wrong_name_is_refused_with_the_reason(secure, files):
    url = secure.url(
        host="wrong.test", hostaddr="127.0.0.1", sslmode="verify-full", sslrootcert=files / "ours.crt"
    )
    with pytest.raises(ponos.InvalidError, match=r"wrong\.test"):
        ponos.sync.open(url)


def test_a_client_logs_in_with_its_certificate(secure, files):
    def with_certificate(name):
        return outcome(
            secure,
            "certified",
            sslmode="require",
            sslcert=files / f"{name}.crt",
            sslkey=files / f"{name}.key",
        )

    assert with_certificate("certified") == "encrypted"
    assert with_certificate("stranger") == "refused"
    assert outcome(secure, "certified", sslmode="require") == "refused"


def test_the_files_in_the_home_folder_and_the_variables_are_used(secure, files, home, monkeypatch):
    folder = home / ".postgresql"
    folder.mkdir()
    for name, copy in [
        ("ours.crt", "root.crt"),
        ("certified.crt", "postgresql.crt"),
        ("certified.key", "postgresql.key"),
    ]:
        shutil.copy(files / name, folder / copy)
    monkeypatch.setenv("PGSSLMODE", "verify-full")
    assert outcome(secure, "certified") == "encrypted"
    assert outcome(secure, "certified", host="wrong.test") == "refused"
    monkeypatch.setenv("PGSSLROOTCERT", str(files / "other.crt"))
    assert outcome(secure, "certified") == "refused"


def test_channel_binding_can_be_required(secure):
    assert outcome(secure, "ann:secret", channel_binding="require") == "encrypted"
    assert outcome(secure, "ann:secret", channel_binding="require", sslmode="disable") == "refused"
    # This server asks for no password, so it proves nothing.
    assert outcome(secure, "ponos", channel_binding="require") == "refused"


@pytest.mark.parametrize(("curve", "is_authority"), [("P-256", True), ("P-521", True), ("P-256", False)])
def test_the_chain_of_the_manual_means_what_it_means_to_libpq(own_db, files, curve, is_authority):
    issue_by_manual(files, "middle", "ours", curve=curve, is_authority=is_authority)
    issue_by_manual(files, "old.test", "middle", curve=curve)
    (files / "chain").write_text((files / "old.test.crt").read_text() + (files / "middle.crt").read_text())
    give_to_server(files / "old.test.key")
    db = own_db("ssl=on", f"ssl_cert_file={files}/chain", f"ssl_key_file={files}/old.test.key")
    trusted = {"sslmode": "verify-full", "sslrootcert": files / "ours.crt", "connect_timeout": 60}
    assert outcome(db, host="old.test", **trusted) == ("encrypted" if is_authority else "refused")
    assert outcome(db, host="db.test", **trusted) == "refused"
    # It has the name of the true authority, and another key.
    issue(db.server.folder, "ours")
    assert (
        outcome(db, host="old.test", **trusted | {"sslrootcert": db.server.folder / "ours.crt"}) == "refused"
    )


def test_a_revoked_certificate_is_refused(secure, files, home):
    (home / ".postgresql").mkdir()
    for revoked, wanted in [("certified", "encrypted"), ("db.test", "refused")]:
        write_revocations(files, "ours", home / ".postgresql/root.crl", revoked)
        assert outcome(secure, sslmode="verify-full", sslrootcert=files / "ours.crt") == wanted


@pytest.mark.parametrize(
    "slip", [{"sslnegotiation": "direct"}, {"sslmode": ""}, {"ssl_min_protocol_version": "1.3"}]
)
def test_a_slip_never_leads_to_plain_text(secure, slip):
    assert outcome(secure, **slip) == "refused"


def test_no_key_is_read_without_tls(secure, files):
    assert (
        outcome(secure, sslmode="disable", sslcert=files / "certified.crt", sslkey=files / "access")
        == "plain"
    )
