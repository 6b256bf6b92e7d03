"""A ring with disks keeps its data, and a bad disk gives no wrong answer."""

import shutil
import sqlite3
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import ponos
import ponos.sync
import pytest
from disk_peers import Peers
from ponos_testing.paths import PONOS_COMMAND, RECORDS
from ponos_testing.ports import free_port
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("long")

ALONE = "ring://127.0.0.1:0/shop?partitions=16"
CENTURY_SECONDS = 100 * 365 * 86_400


def fill(ring):
    users = ring.store("users", codec=ponos.text)
    users.set("ann", "admin")
    users.set("bob", "guest", ttl=CENTURY_SECONDS)
    users.set("gone", "x")
    users.delete("gone")
    users.incr("visits", 7)
    ring.store("cache", codec=ponos.text, copies=1).set("page", "<p>")
    carts = ring.multistore("carts", codec=ponos.text)
    carts.add("ann", "tea")
    carts.add("ann", "milk")
    carts.incr("sum", 5)


def assert_filled(ring):
    users = {entry.key: entry for entry in ring.store("users", codec=ponos.text)}
    assert {key: entry.value for key, entry in users.items()} == {
        "ann": "admin",
        "bob": "guest",
        "visits": "7",
    }
    assert users["ann"].expires is None and users["bob"].expires is not None
    assert ring.store("cache", codec=ponos.text, copies=1).get("page") == "<p>"
    carts = ring.multistore("carts", codec=ponos.text)
    assert (sorted(carts.get("ann")), carts.count("sum")) == (["milk", "tea"], 5)


def test_peers_that_have_quit_continue_at_other_addresses(tmp_path):
    with Peers(tmp_path) as peers:
        ring = peers.start(0, 1, 2)
        fill(ring)
        began = ring.status().began
        for each in peers.running.values():
            each.quit()
    with peers:
        peers.addresses = [*peers.addresses[1:], f"127.0.0.1:{free_port()}"]
        ring = peers.start(2, 1, 0)
        assert_filled(ring)
        assert ring.status().began == began
        assert sorted(member.address for member in ring.status().members) == sorted(peers.addresses)


def test_a_leave_empties_the_folder_except_for_the_last_member(tmp_path):
    with Peers(tmp_path, 2) as peers:
        fill(peers.start(0, 1))
        for number in (0, 1):
            peers.running.pop(number).leave()
        assert b"admin" not in b"".join(read_rows(peers.folders[0]))
        assert_filled(peers.start(1))


def read_rows(folder):
    with closing(sqlite3.connect(folder / "ring.db")) as file:
        return [row for (row,) in file.execute("SELECT bytes FROM log")]


def test_an_old_copy_waits_for_the_member_that_knows_better_and_is_refused(tmp_path):
    with Peers(tmp_path) as peers:
        peers.start(0, 1, 2)
        peers.kill(0, 2)
        shutil.copytree(peers.folders[0], tmp_path / "copy")
        peers.join(0).store("late").set("key", b"value", timeout=60)
        peers.kill(0)
        peers.running.pop(1).quit()
        shutil.rmtree(peers.folders[0])
        (tmp_path / "copy").rename(peers.folders[0])

        with ThreadPoolExecutor() as threads:
            copy, behind = threads.map(peers.join, (0, 2))
        with pytest.raises(ponos.QuorumError):
            behind.store("late").get("key", timeout=1)
        assert any("is a copy" in problem for problem in copy.status().problems)
        peers.join(1)
        with pytest.raises(ponos.ClosedError, match="is an old copy"):
            copy.events(2**62)
        peers.kill(0)
        with pytest.raises(ponos.ClosedError, match=r"is an old copy.*move its data_dir away"):
            peers.join(0)
        shutil.rmtree(peers.folders[0])
        assert peers.start(0).store("late").get("key", level="one") == b"value"


@pytest.mark.parametrize("cure", ["mount", "declare_lost"])
def test_the_ring_waits_for_folders_that_it_needs(tmp_path, cure):
    with Peers(tmp_path) as peers, ThreadPoolExecutor() as threads:
        ring = peers.start(0, 1, 2)
        ring.store("users").set("ann", b"admin", level="all")
        peers.kill(1, 2)

        def join_without_folder(number):
            return ponos.sync.join_ring(
                f"{peers.url(number)}&join_timeout=8s", data_dir=tmp_path / f"empty-{number}"
            )

        for join in [threads.submit(join_without_folder, number) for number in (1, 2)]:
            with pytest.raises(ponos.UnavailableError, match=r"without their data_dir.*mount it"):
                join.result()
        with pytest.raises(ponos.QuorumError):
            ring.store("users").get("ann", timeout=1)
        if cure == "declare_lost":
            until(lambda: sum(member.live for member in ring.status().members) == 1, "both are silent")
            ring.declare_lost(peers.addresses[1:])
            peers.folders[1:] = [tmp_path / "empty-1", tmp_path / "empty-2"]
        assert peers.start(1, 2).store("users").get("ann") == b"admin"


def test_a_member_that_never_returns_can_be_declared_lost_after_a_restart(tmp_path):
    with Peers(tmp_path) as peers:
        peers.start(0, 1, 2).store("users").set("ann", b"admin", level="all")
        peers.kill(0, 1, 2)
        ring = peers.join(0)
        assert not ring.status().serving
        ring.declare_lost(peers.addresses[1:])
        assert ring.store("users").get("ann") == b"admin"


def test_calls_end_in_time_and_a_sidecar_stays_while_most_members_are_not_back(tmp_path):
    with Peers(tmp_path, count=5) as peers:
        peers.start(0, 1, 2, 3, 4).store("users").set("ann", b"admin")
        peers.kill(0, 1, 2, 3, 4)
        options = ["--json", "--resp=0", "--http=off", "--probes=off", "--data-dir", peers.folders[1]]
        command = [PONOS_COMMAND, "serve", f"{peers.url(1)}&timeout=1s", *options]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as sidecar:
            try:
                ring = peers.join(0)
                assert ring.limiter("calls", 2, per=60, when_down="allow", timeout=0.2).take("ann").degraded
                # This takes five seconds, which is longer than the timeout of the sidecar.
                with pytest.raises(ponos.QuorumError):
                    ring.limiter("calls", 2, per=60, mode="exact").take("ann")
                assert sidecar.poll() is None
                peers.start(2, 3, 4)
                assert b"resp" in sidecar.stdout.readline()
            finally:
                sidecar.kill()


def change_file(folder, statement):
    with closing(sqlite3.connect(folder / "ring.db")) as file, file:
        file.execute(statement)


@pytest.mark.parametrize(
    ("statement", "said"),
    [
        (
            "UPDATE log SET bytes = CAST(replace(bytes, 'admin', 'guest') AS BLOB) WHERE instr(bytes, 'admin')",
            "checksum",
        ),
        ("DELETE FROM log WHERE number = 2", "a row is missing"),
        ("DELETE FROM log WHERE number = 1", "its first rows are missing"),
        ("DELETE FROM log WHERE number = (SELECT max(number) FROM log)", "its last writes are missing"),
        ("PRAGMA user_version = 2", "has format 2.*upgrade"),
        ("PRAGMA application_id = 7", "not the file of a ring"),
        ("UPDATE ring SET name = 'bank'", 'belongs to the ring "bank"'),
    ],
)
def test_a_bad_file_is_refused_and_stays_as_it_is(tmp_path, statement, said):
    with ponos.sync.join_ring(ALONE, data_dir=tmp_path) as ring:
        fill(ring)
    change_file(tmp_path, statement)
    rows = read_rows(tmp_path)
    with pytest.raises(ponos.InvalidError, match=said):
        ponos.sync.join_ring(ALONE, data_dir=tmp_path)
    assert read_rows(tmp_path) == rows


def test_a_folder_belongs_to_one_peer(tmp_path):
    with (
        ponos.sync.join_ring(f"{ALONE}&id=a", data_dir=tmp_path),
        pytest.raises(ponos.ConflictError, match="in use"),
    ):
        ponos.sync.join_ring(ALONE, data_dir=tmp_path)
    with pytest.raises(ponos.InvalidError, match="does not belong to id=b"):
        ponos.sync.join_ring(f"{ALONE}&id=b", data_dir=tmp_path)


def test_a_peer_ends_when_its_file_is_removed(tmp_path):
    with ponos.sync.join_ring(ALONE, data_dir=tmp_path / "data") as ring:
        store = ring.store("users")
        shutil.rmtree(tmp_path / "data")
        with pytest.raises(ponos.ClosedError, match="was removed or replaced"):
            store.set("ann", b"admin")


FILL_DISK = """
import itertools, resource, signal, sys, ponos.sync
signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))
store = ponos.sync.join_ring(sys.argv[1], data_dir=sys.argv[2]).store("blobs")
for number in itertools.count():
    store.set(str(number), bytes(50_000))
    print(number, flush=True)
"""


def test_a_peer_that_cannot_write_ends_and_has_all_that_it_has_acknowledged(tmp_path):
    command = [sys.executable, "-c", FILL_DISK, ALONE, tmp_path]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    assert "this peer has ended" in ended.stderr and "free space" in ended.stderr
    with ponos.sync.join_ring(ALONE, data_dir=tmp_path) as ring:
        assert {entry.key for entry in ring.store("blobs")} >= set(ended.stdout.split()) > {"0"}


def test_the_file_of_format_1_opens(tmp_path):
    shutil.copy(RECORDS / "formats/ring-1.db", tmp_path / "ring.db")
    with ponos.sync.join_ring(ALONE, data_dir=tmp_path) as ring:
        assert_filled(ring)


def transfer(action, file, ring):
    return ponos_command("ring", action, file, "--json", "--url", f"ring://{ring.address}/shop")


def test_the_export_of_format_1_opens():
    with ponos.sync.join_ring(ALONE) as ring:
        assert transfer("import", RECORDS / "formats/ring-export-1.ponos", ring).returncode == 0
        assert_filled(ring)


def test_an_import_adds_what_the_ring_lacks_and_keeps_deadlines(tmp_path):
    file = tmp_path / "monday.ponos"
    with ponos.sync.join_ring(ALONE) as old, ponos.sync.join_ring(ALONE) as new:
        fill(old)
        old.store("many").set_many([str(number) for number in range(1_000)], [b""] * 1_000)
        assert '"keys":1006' in transfer("export", file, old).stdout.replace(" ", "")
        assert transfer("export", file, old).returncode == 1, "the file exists"
        for _ in range(2):
            assert transfer("import", file, new).returncode == 0
            assert_filled(new)
        assert new.store("many").count() == 1_000
        before, after = (ring.store("users").entry("bob").expires for ring in (old, new))
        assert abs(after - before) < 60

        new.store("users", codec=ponos.text).set("ann", "owner")
        new.multistore("carts").incr("sum", 1)
        new.multistore("carts").delete("sum")
        new.multistore("carts").incr("sum", 2)
        transfer("import", file, new)
        assert (new.store("users").get("ann"), new.multistore("carts").count("sum")) == (b"owner", 2)


def test_an_import_refuses_to_merge_two_stores_that_differ_only_in_copies(tmp_path):
    with ponos.sync.join_ring(ALONE) as old, ponos.sync.join_ring(f"{ALONE}&copies=1") as new:
        old.store("users").set("ann", b"of three")
        old.store("users", copies=1).set("ann", b"of one")
        transfer("export", tmp_path / "file", old)
        refused = transfer("import", tmp_path / "file", new)
        assert refused.returncode != 0 and "more copies" in refused.stderr


@pytest.mark.parametrize(
    ("spoil", "said"),
    [
        (lambda content: content[:-9], "cut off"),
        (lambda content: content.replace(b"<p>", b"<b>"), "damaged"),
        (lambda content: content * 2, "behind the end"),
        (lambda _: b"", "not from `ponos ring export`"),
    ],
)
def test_a_bad_export_writes_nothing(tmp_path, spoil, said):
    (tmp_path / "bad").write_bytes(spoil((RECORDS / "formats/ring-export-1.ponos").read_bytes()))
    with ponos.sync.join_ring(ALONE) as ring:
        refused = transfer("import", tmp_path / "bad", ring)
        assert refused.returncode != 0 and said in refused.stdout + refused.stderr
        assert ring.status().keys == 0
