"""Programs that mount a file system. Each runs in namespaces of its own, so the mount ends with it."""

import ctypes
import errno
import itertools
import json
import os
import stat
import struct
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import ponos.sync
from disk import url_of
from ponos_testing.waiting import until

NOT_PERMITTED = 77

# The requests of FUSE that an empty folder has to answer.
LOOKUP, GETATTR, INIT = 1, 3, 26


def mount(folder: str, kind: str, options: str) -> None:
    if ctypes.CDLL(None).mount(b"test", folder.encode(), kind.encode(), ctypes.c_ulong(0), options.encode()):
        sys.exit(NOT_PERMITTED)


def refusal(call: Callable[[], object]) -> dict[str, object] | None:
    try:
        call()
    except ponos.PonosError as error:
        return {"kind": error.kind, "maybe_applied": error.maybe_applied, "message": error.message}
    return None


def serve_empty_folder(device: int) -> None:
    answers = {
        INIT: struct.pack("<4I2HI", 7, 22, 0, 0, 0, 0, 4096),
        GETATTR: struct.pack("<16xQ52xII20x", 1, stat.S_IFDIR | 0o755, 2),
    }
    while True:
        request, number = struct.unpack_from("<4xIQ", os.read(device, 1 << 20))
        body = answers.get(request, b"")
        error = 0 if body else errno.ENOENT if request == LOOKUP else errno.ENOSYS
        os.write(device, struct.pack("<IiQ", 16 + len(body), -error, number) + body)


def remote_folder(folder: str) -> object:
    """Opens a file on a mount that looks like one of sshfs."""
    if not os.access("/dev/fuse", os.R_OK | os.W_OK):
        sys.exit(NOT_PERMITTED)
    device = os.open("/dev/fuse", os.O_RDWR)
    mount(folder, "fuse.sshfs", f"fd={device},rootmode=40000,user_id=0,group_id=0")
    if os.fork() == 0:
        serve_empty_folder(device)
    return refusal(lambda: ponos.sync.open(url_of(Path(folder, "app.db"))))


def small_disk(folder: str) -> object:
    """Adds tasks and events until the disk is nearly full, and then works them off."""
    mount(folder, "tmpfs", "size=48m")
    payload = bytes(100_000)
    with ponos.sync.open(url_of(Path(folder, "app.db")), timeout=60) as client:
        pool = client.pool("jobs", slots=1)
        stream = client.stream("events")
        values = client.map("values")
        sink = stream.sink("group")
        stream.publish("t", b"waits")
        added = next(count for count in itertools.count() if refusal(lambda: pool.enqueue("kind", payload)))
        calls = [
            lambda: pool.enqueue("kind", b""),
            lambda: stream.publish("t", b""),
            lambda: values.incr("n"),
        ]
        found = {"added": added, "refusals": [refusal(call) for call in calls]}
        found["severity"] = next(each.severity for each in client.check() if each.subject == "disk")
        next(sink).ack()
        with pool.work({"kind": lambda _: b""}, keep_done=10, concurrency=4):
            until(lambda: pool.info().kinds[0].done_total >= added, "the end of the backlog")
        found["done"] = pool.info().kinds[0].done_total
        found["pending"] = stream.info().groups[0].pending
        found["afterwards"] = [refusal(call) for call in calls]
        return found


def filled_disk(folder: str) -> object:
    """Another program takes the last byte of the disk, and gives it back."""
    mount(folder, "tmpfs", "size=8m")
    url = url_of(Path(folder, "app.db"))
    filler = Path(folder, "filler")
    with ponos.sync.open(url) as client:
        counts = client.map("counts", codec=ponos.json)
        counts.incr("n")
        with suppress(OSError):
            filler.write_bytes(bytes(8 << 20))
        calls = {
            "write": lambda: counts.incr("n"),
            "delete": lambda: counts.delete("n"),
            "backup": lambda: client.backup(Path(folder, "copy.db")),
            "create": lambda: ponos.sync.open(url_of(Path(folder, "new.db"))).close(),
        }
        refusals = {name: refusal(call) for name, call in calls.items()}
        with ponos.sync.open(url) as reader:
            read = reader.map("counts", codec=ponos.json)["n"]
        filler.unlink()
        return {"refusals": refusals, "read": read, "afterwards": [refusal(call) for call in calls.values()]}


if __name__ == "__main__":
    print("found", json.dumps(globals()[sys.argv[1]](sys.argv[2])))
