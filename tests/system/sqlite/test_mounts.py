"""Real file systems: one that is remote, and one that is small."""

import json
import shutil
import subprocess
import sys

import pytest
from launch import HERE
from mounts import NOT_PERMITTED
from ponos_testing.waiting import HANG_SECONDS

UNSHARE = ["unshare", "--user", "--map-root-user", "--mount"]


@pytest.fixture
def found_by(start, file):
    if not shutil.which("unshare") or subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
        pytest.skip("this user may not have namespaces")

    def found_by(name):
        process = start([*UNSHARE, sys.executable, HERE / "mounts.py", name, file.parent])
        if process.child.wait(2 * HANG_SECONDS) == NOT_PERMITTED:
            pytest.skip("this user may not mount it")
        return json.loads(process.wait_for("found")[0])

    return found_by


def test_a_network_file_system_is_refused_with_the_reason(found_by):
    refusal = found_by("remote_folder")
    assert refusal["kind"] == "invalid"
    assert "network or shared file system (fuse.sshfs)" in refusal["message"]


def test_a_nearly_full_disk_refuses_new_work_until_workers_have_drained_the_backlog(found_by):
    found = found_by("small_disk")
    assert found["added"] >= 100
    for refusal in found["refusals"]:
        assert (refusal["kind"], refusal["maybe_applied"]) == ("limited", False)
        assert "full disk" in refusal["message"]
    assert found["severity"] == "danger"
    assert (found["done"], found["pending"]) == (found["added"], 0)
    assert found["afterwards"] == [None] * 3, "the pages of the ended tasks are free for new ones"


def test_a_disk_without_a_free_byte_can_be_read_and_takes_writes_again_when_it_has_room(found_by):
    found = found_by("filled_disk")
    for call, refusal in found["refusals"].items():
        assert (refusal["kind"], refusal["maybe_applied"]) == ("limited", False), (call, refusal)
    assert found["read"] == 1
    assert found["afterwards"] == [None] * 4
