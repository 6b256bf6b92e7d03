"""The file is copied, opened or inherited while it is in use."""

import signal

import ponos.sync
import pytest
from disk import assert_sound, url_of
from launch import program
from ponos_testing.processes import ponos_command
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("ci")


def counts_in(file):
    with ponos.sync.open(url_of(file, "create=false")) as client:
        return dict(client.map("counts", codec=ponos.json))


@pytest.mark.parametrize("how", ["copy", "sqlite3"])
def test_no_commit_is_lost_when_a_process_opens_and_closes_its_own_file(start, file, how):
    """That ends SQLite's locks in the process, so a visitor would take itself for the last user and delete the log."""
    owner = start(program("touch_own_file", file, how))
    owner.wait_for("touched")
    index = file.with_name(f"{file.name}-shm")
    header = index.read_bytes()[:48]
    assert_sound(file)
    assert index.read_bytes()[:48] == header, "the visitor has cleared the index that the owner has mapped"
    owner.tell()
    owner.wait_for("touched", 2)
    assert counts_in(file) == {"n": 40}
    owner.tell()
    owner.wait_for("touched", 3)
    owner.kill()
    assert counts_in(file) == {"n": 60}
    assert_sound(file)


def back_up_by_client(url, copy):
    with ponos.sync.open(url) as client:
        client.backup(copy)


def back_up_by_command(url, copy):
    ended = ponos_command("backup", copy, "--url", url)
    assert ended.returncode == 0, ended.stderr


@pytest.mark.parametrize("back_up", [back_up_by_client, back_up_by_command])
def test_a_backup_under_load_is_one_sound_file_of_one_moment(start, disk, url, tmp_path, back_up):
    writer = start(program("count_in_steps", url), disk)
    before = len(writer.wait_for("n", 30))
    copy = tmp_path / "backups/monday.db"
    copy.parent.mkdir()
    back_up(url, copy)
    writer.wait_for_more("n", 3)
    writer.finish()
    assert list(copy.parent.iterdir()) == [copy]
    assert_sound(copy)
    with ponos.sync.open(url_of(copy)) as client:
        counts = client.scope("shop").map("counts", codec=ponos.json)
        stream = client.scope("shop").stream("events")
        assert before <= counts["n"] < len(writer.said("n"))
        assert stream.publish("t", b"").seq == counts["n"] + 1


def test_a_backup_overwrites_no_file(file, url, tmp_path):
    other = tmp_path / "notes.txt"
    other.write_text("precious")
    with ponos.sync.open(url) as client:
        client.map("counts", codec=ponos.json).incr("n")
        for target in (other, file):
            with pytest.raises(ponos.InvalidError, match="exists"):
                client.backup(target)
    assert other.read_text() == "precious"
    assert counts_in(file) == {"n": 1}


@pytest.mark.parametrize("fate", ["closes", "is killed in a commit"])
def test_forked_children_go_on_without_their_parent(start, disk, url, fate):
    children = ["child0", "child1", "child2"]
    server = start(program("prefork", url, len(children)), disk)

    def let_children_write(count):
        wanted = {child: len(server.said(child)) + count for child in children}
        until(lambda: all(len(server.said(child)) >= wanted[child] for child in children), "the children")

    let_children_write(5)
    if fate == "closes":
        server.child.send_signal(signal.SIGUSR1)
        server.wait_for("closed")
    else:
        assert disk.stop_in_flush(server)
        server.kill()
    let_children_write(5)
    # A visitor deletes the log if the children have no locks of their own.
    assert_sound(disk.file)
    let_children_write(5)
    server.end()
    counts = counts_in(disk.file)
    assert sorted(counts) == [*children, "parent"]
    assert len(server.said("refused")) == len(children), "the inherited client is closed"
    for key, count in counts.items():
        acknowledged = [int(value) for value in server.said(key)]
        assert acknowledged == list(range(1, len(acknowledged) + 1))
        assert count - len(acknowledged) in (0, 1), "at most the call that was under way is added"
    assert_sound(disk.file)


def test_a_fork_does_not_wait_for_a_backup(start, file, url):
    folder = file.with_name("backups")
    folder.mkdir()
    start(program("fork_in_a_backup", url, folder)).finish()
    assert_sound(folder / "copy.db")
