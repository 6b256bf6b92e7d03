"""The programs that are measured, and the proxy in front of the server. Each is built or installed when it is needed."""

import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))

from programs import INSTALLED, ROOT, build_go

HERE = Path(__file__).resolve().parent
PEERS = ROOT / "target/peers/postgres"
NODE_PEERS = ["graphile-worker@0.18.1", "bullmq@6.9.14", "pg@8"]


def go(name: str, module: Path, sources: list[str]) -> list[str]:
    return build_go(PEERS / name, module, [HERE / "go" / f"{source}.go" for source in sources])


def node(name: str, folder: Path) -> list[str]:
    """Copies the programs to where their package is found."""
    shutil.copytree(HERE / "node", folder / "bench-postgres", dirs_exist_ok=True)
    return ["node", str(folder / "bench-postgres/roles.mjs"), name]


def node_peer(name: str) -> list[str]:
    if not (PEERS / "node_modules").exists():
        install = ["npm", "install", "--prefix", str(PEERS), "--no-audit", "--no-fund", "--loglevel=error"]
        subprocess.run([*install, *NODE_PEERS], stdout=sys.stderr, check=True)
    return node(name, PEERS)


def proxy() -> list[str]:
    return go("proxy", HERE, ["proxy"])


SYSTEMS: dict[str, Callable[[], list[str]]] = {
    "ponos go": lambda: go("ponos", INSTALLED / "go", ["roles", "ponos"]),
    "river": lambda: go("river", ROOT / "benches/peers/river", ["roles", "river"]),
    "ponos node": lambda: node("ponos", INSTALLED / "node"),
    "graphile-worker": lambda: node_peer("graphile"),
    "bullmq": lambda: node_peer("bullmq"),
}
