"""examples/python/ring_files.py: each file ends up on its owner alone, and can be read all the time."""

import asyncio
import runpy
from pathlib import Path
from typing import Any

import pytest
from ponos_testing.paths import ROOT
from ponos_testing.ports import free_port
from ponos_testing.waiting import until_async

EXAMPLE = runpy.run_path(str(ROOT / "examples/python/ring_files.py"))


def test_the_example_prints_what_its_guide_says(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    asyncio.run(EXAMPLE["main"](tmp_path))
    assert f"```text\n{capsys.readouterr().out}```" in (ROOT / "docs/ring-storage.md").read_text()


def test_files_follow_their_owners_through_joins_a_crash_and_a_leave(tmp_path: Path) -> None:
    ports = [free_port() for _ in range(3)]
    peers: dict[int, Any] = {}
    written: dict[str, bytes] = {}

    async def start(index: int) -> None:
        url = f"ring://127.0.0.1:{ports[index]}/files?copies=1&partitions=32"
        others = [peer.ring.address for peer in peers.values()]
        peers[index] = await EXAMPLE["FileStore"].join(url, others, tmp_path / str(index))

    async def write_and_read() -> None:
        content = f"file {len(written)}".encode()
        written[await peers[0].put(content)] = content
        older = list(written)[len(written) // 2]
        assert await peers[0].get(older) == written[older]

    async def are_with_owners() -> bool:
        for peer in peers.values():
            owned = {name for name in written if (await peer.store.owners(name)).here}
            if not owned or set(peer.folder.names()) != owned:
                return False
        return True

    async def crash_and_restart() -> None:
        await peers.pop(1).close()
        await start(1)

    async def main() -> None:
        await start(0)
        for _ in range(100):
            await write_and_read()
        for change in (lambda: start(1), lambda: start(2), crash_and_restart, lambda: peers.pop(2).leave()):
            changing = asyncio.create_task(change())
            while not changing.done():
                await write_and_read()
                await asyncio.sleep(0.02)
            await changing
            await until_async(are_with_owners, "each file is on its owner alone")
            assert {name: await peers[1].get(name) for name in written} == written
        assert list((tmp_path / "2").glob("*.blob")) == []
        for peer in peers.values():
            await peer.close()

    asyncio.run(main())
