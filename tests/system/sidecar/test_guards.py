"""Passwords, defences against web pages, and bounds."""

import subprocess

import pytest
from ponos_testing.waiting import until
from sidecars import ALONE, Sidecar, serve
from wire import Connection, encode

pytestmark = pytest.mark.tier("ci")


def last_words(connection, sent):
    connection.socket.sendall(sent)
    return connection.input.read().decode()


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ([ALONE, "--resp=0.0.0.0:0"], "--resp needs a password"),
        ([ALONE, "--http=0.0.0.0:0"], "--http needs a password"),
        ([ALONE, "--password=hunter2"], "8 characters"),
        ([ALONE, "--copies=4"], "copies=4"),
        (["memory://?secret=hunter2"], "ring://"),
    ],
)
def test_wrong_options_end_the_command(words, said):
    ran = subprocess.run(serve(*words), capture_output=True, text=True, check=False, timeout=60)
    assert ran.returncode == 2 and said in ran.stderr and "hunter2" not in ran.stderr


def test_data_ports_are_on_loopback_and_apart_from_the_probes(sidecar):
    assert all(address.startswith("127.0.0.1:") for address in sidecar.addresses.values())
    assert sidecar.probe("/v1/status").status == 404
    with Sidecar(ALONE, "--resp=off", "--probes=off") as quiet:
        assert set(quiet.addresses) == {"http", "peer"}


def test_a_password_guards_both_data_ports():
    with Sidecar(PONOS_SIDECAR_PASSWORD="open-sesame") as sidecar:
        replies = sidecar.connect().script(
            "SET a 1; HELLO 3; SUBSCRIBE a; AUTH wrong; AUTH ann open-sesame; AUTH open-sesame; TYPE a; RESET; GET a"
        )
        codes = " ".join(reply.split()[0] for reply in replies)
        assert codes == "NOAUTH NOAUTH NOAUTH WRONGPASS WRONGPASS OK none RESET NOAUTH"
        login = ["HELLO", 3, "AUTH", "default", "open-sesame"]
        assert sidecar.connect().pipeline([login, ["SET", "a", bytes(100_000)]])[1] == "OK"
        assert "before AUTH" in last_words(sidecar.connect(), b"*1\r\n$100000\r\n")
        for header, status in (("", 401), ("Bearer wrong", 401), ("Bearer open-sesame", 200)):
            assert sidecar.http("GET", "stores/default/a", authorization=header, host="shop").status == status
        assert sidecar.probe("/livez").status == 200


def test_a_web_page_reaches_no_data_port(sidecar):
    for header in ({"origin": "null"}, {"sec_fetch_site": "cross-site"}, {"host": "rebound.example"}):
        assert sidecar.http("POST", "stores/default/a?incr=1", **header).status == 403
    for start in (b"POST / HTTP/1.1\r\n", b"GET /a HTTP/1.1\r\n", b"\x16\x03\x01"):
        assert "speaks RESP" in last_words(sidecar.connect(), start + b"\r\nSET a 1\r\n")
    assert last_words(sidecar.connect(), b"\r\nEXISTS a\r\nQUIT\r\nPING\r\n") == ":0\r\n+OK\r\n"


@pytest.mark.parametrize(
    ("sent", "said"),
    [
        (b"*1\r\n" * 1000, "flat array"),
        (b"*1\r\n$-1\r\n", "no number"),
        (b"*" + b"1" * 100, "24 bytes"),
        (b"a" * 20_000, "16384 bytes"),
    ],
    ids=lambda value: value[:14],
)
def test_sizes_and_nesting_are_bounded(ring, sent, said):
    earlier, error = last_words(ring[0].connect(), encode("GET", "none") + sent).splitlines()
    assert earlier == "$-1" and error.startswith("-ERR Protocol error") and said in error


def test_a_command_that_is_too_large_gets_its_error_at_once_and_ends_no_connection(sidecar):
    client = sidecar.connect()
    client.socket.sendall(b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$70000000\r\n")
    assert "max_value" in client.read()
    client.socket.sendall(bytes(70_000_000) + b"\r\n")
    assert "1048576 words" in client.call("DEL", *[b"a"] * 2**20)
    assert "67108864 bytes" in client.call("MSET", *["a", bytes(2**20)] * 65)
    assert "max_value" in client.call("MSET", "a", 1, "b", bytes(2**20 + 1))
    assert client.call("EXISTS", "a", "b") == 0
    assert sidecar.http("PUT", "stores/default/a", bytes(5 * 2**20)).status == 413


def test_values_replies_and_transactions_are_bounded():
    with Sidecar() as sidecar:
        client, largest = sidecar.connect(), bytes(2**20)
        assert client.call("SET", "a", largest, "NX") == "OK"
        assert "max_value" in client.call("SET", "a", largest + b"1")
        assert "max_value" in client.call("APPEND", "a", 1)
        assert "fewer keys" in client.call("MGET", *["a"] * 70)
        assert "split it" in client.script(f"MULTI; {'GET a;' * 70} EXEC")[-1]
        assert "split it" in client.pipeline([["MULTI"], *[["SET", "a", largest]] * 65, ["EXEC"]])[-2]
        # More than the sockets hold in both directions, and nothing is read before all is sent.
        assert client.pipeline([["ECHO", largest]] * 30) == [largest] * 30
        assert client.call("GETDEL", "a") == largest
        assert sidecar.http("PUT", "stores/a/b", content_length="70000000").status == 413


def test_connections_are_bounded():
    with Sidecar(ALONE, "--max-connections=2") as sidecar:
        clients = [sidecar.connect() for _ in range(3)]
        assert clients[2].read() == "ERR max number of clients reached"
        callers = [Connection(sidecar.ports["http"]) for _ in range(3)]
        assert b"--max-connections" in callers[2].input.read()
        clients[0].close()
        until(lambda: b'connections{port="resp"} 1' in sidecar.probe("/metrics").read(), "a free place")
        assert sidecar.connect().call("PING") == "PONG"
