"""A file store on a ring: `python ring_files.py`.

The ring says which peer owns a file, and carries the calls. The files are in a folder of each peer, and the
application moves them when their owner changes. A file is named by the hash of its content, so it never
changes, and a command that runs twice does no harm.
"""

import asyncio
import hashlib
import logging
import os
import tempfile
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Self

import ponos

log = logging.getLogger(__name__)

RETRY_SECONDS = 0.1
CALL_TIMEOUT_SECONDS = 30.0
HAND_OVER_RETRY_SECONDS = 1.0

#: The owner is not there, is busy, or has no handlers yet.
TRANSIENT_ERRORS = (ponos.QuorumError, ponos.LimitedError, ponos.NotFoundError)
#: The first byte of a command's result.
DONE = b"+"
NOT_HERE = b"-"


class Folder:
    """The storage of one peer. It knows nothing of the ring."""

    def __init__(self, path: Path) -> None:
        path.mkdir(parents=True, exist_ok=True)
        self.path = path

    def names(self) -> list[str]:
        return [file.stem for file in self.path.glob("*.blob")]

    def file(self, name: str) -> Path:
        # The name comes from a caller: it must not lead out of the folder.
        return self.path / f"{bytes.fromhex(name).hex()}.blob"

    def write(self, name: str, content: bytes) -> None:
        """Returns when the file is on disk, because its sender then deletes the only other copy."""
        with tempfile.NamedTemporaryFile(dir=self.path, delete=False) as draft:
            draft.write(content)
            draft.flush()
            os.fsync(draft.fileno())
        Path(draft.name).replace(self.file(name))
        directory = os.open(self.path, os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)


async def call_owner(
    store: ponos.Store[bytes], command: str, name: str, payload: bytes = b""
) -> bytes | None:
    """Runs a command on the owner of a file. Returns None if it has to be tried again."""
    try:
        [result] = await store.execute(command, name, payload)
    except TRANSIENT_ERRORS:
        return None
    return result.removeprefix(DONE) if result.startswith(DONE) else None


async def retry(attempt: Callable[[], Awaitable[bytes | None]]) -> bytes:
    async with asyncio.timeout(CALL_TIMEOUT_SECONDS):
        while (result := await attempt()) is None:
            await asyncio.sleep(RETRY_SECONDS)
    return result


class FileStore:
    def __init__(self, url: str, ring: ponos.Ring, store: ponos.Store[bytes], folder: Folder) -> None:
        self.url = url
        self.ring = ring
        self.store = store
        self.folder = folder
        self.sending: str | None = None
        self.writing = asyncio.Lock()
        self.may_have_strays = asyncio.Event()
        self.tasks = [asyncio.create_task(self.follow_ring()), asyncio.create_task(self.keep_handing_over())]

    @classmethod
    async def join(cls, url: str, peers: list[str], path: Path) -> Self:
        """The URL needs `copies=1`: each file has one owner."""
        ring = await ponos.join_ring(url, peers=peers)
        files = cls(url, ring, await ring.store("files"), Folder(path))
        await files.store.register({"put": files.on_put, "get": files.on_get})
        return files

    async def put(self, content: bytes) -> str:
        """Stores a file, and returns its name."""
        name = hashlib.sha256(content).hexdigest()
        await retry(lambda: call_owner(self.store, "put", name, content))
        return name

    async def get(self, name: str) -> bytes:
        """Waits for a file that is on its way to its owner. Raises TimeoutError if it does not come."""
        return await retry(lambda: call_owner(self.store, "get", name))

    async def on_put(self, call: ponos.Invocation[bytes]) -> bytes:
        async with self.writing:
            # Two peers that disagree about the owner could send each other a file, and both delete it.
            if call.key == self.sending:
                return NOT_HERE
            await asyncio.to_thread(self.folder.write, call.key, call.payload)
        if not (await self.store.owners(call.key)).here:
            self.may_have_strays.set()
        return DONE

    async def on_get(self, call: ponos.Invocation[bytes]) -> bytes:
        try:
            return DONE + await asyncio.to_thread(self.folder.file(call.key).read_bytes)
        except FileNotFoundError:
            return NOT_HERE

    async def follow_ring(self) -> None:
        """The first events come with the join, so a restarted peer also looks through its folder."""
        last = 0
        while events := await self.ring.events(last):
            last = events[-1].number
            self.may_have_strays.set()

    async def keep_handing_over(self) -> None:
        while await self.may_have_strays.wait():
            self.may_have_strays.clear()
            try:
                is_done = await self.hand_over()
            except OSError, ponos.PonosError:
                log.exception("the hand-over has failed, and is tried again")
                is_done = False
            if not is_done:
                await asyncio.sleep(HAND_OVER_RETRY_SECONDS)
                self.may_have_strays.set()

    async def hand_over(self) -> bool:
        """Sends away the files that other peers own. Returns whether none is left."""
        is_done = True
        for name in self.folder.names():
            if not (await self.store.owners(name)).here:
                is_done &= await self.send(name)
        return is_done

    async def send(self, name: str) -> bool:
        file = self.folder.file(name)
        async with self.writing:
            self.sending = name
        try:
            if await call_owner(self.store, "put", name, await asyncio.to_thread(file.read_bytes)) is None:
                return False
            file.unlink()
            return True
        finally:
            self.sending = None

    async def leave(self) -> None:
        """Leaves first, so that the files have new owners, and then sends them as a client.

        If that fails, and on the last peer, the files stay in the folder until a peer starts with it.
        """
        await self.stop_tasks()
        members = (await self.ring.status()).members
        others = [member.address for member in members if member.address != self.ring.address]
        await self.ring.leave()
        if others:
            async with ponos.connect_ring(self.url, peers=others) as client:
                store = await client.store("files")
                for name in self.folder.names():
                    file = self.folder.file(name)
                    content = await asyncio.to_thread(file.read_bytes)
                    await retry(partial(call_owner, store, "put", name, content))
                    file.unlink()

    async def close(self) -> None:
        """Ends at once. The ring waits until a peer starts at this address, which finds the files in its folder."""
        await self.stop_tasks()
        await self.ring.close()

    async def stop_tasks(self) -> None:
        for task in self.tasks:
            task.cancel()
        await asyncio.wait(self.tasks)


async def main(root: Path) -> None:
    url = "ring://127.0.0.1:0/files?copies=1"
    first = await FileStore.join(url, [], root / "first")
    names = [await first.put(f"report {number}".encode()) for number in range(20)]
    second = await FileStore.join(url, [first.ring.address], root / "second")
    await first.leave()
    print(f"{len(first.folder.names())} files on the first peer, {len(second.folder.names())} on the second")
    print((await second.get(names[7])).decode())
    await second.leave()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        asyncio.run(main(Path(scratch)))
