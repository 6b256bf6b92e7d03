"""The programs that are measured, and the proxy in front of the server. Each is built or installed when it is needed."""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
INSTALLED = Path(os.environ.get("PONOS_INSTALLED", ROOT / "target/installed"))
PEERS = ROOT / "target/peers/postgres"
NODE_PEERS = ["graphile-worker@0.17.3", "bullmq@6.9.0", "pg@8"]


def go(name: str, module: Path, sources: list[str], environment: dict[str, str] | None = None) -> list[str]:
    """Builds a program in a module that has its packages."""
    program = str(PEERS / name)
    files = [str(HERE / "go" / f"{source}.go") for source in sources]
    subprocess.run(["go", "build", "-o", program, *files], cwd=module, env=environment, check=True)
    return [program]


def ponos_go() -> list[str]:
    # These would override the file.
    kept = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    return go("ponos", INSTALLED / "go", ["roles", "ponos"], {**kept, "GOENV": str(INSTALLED / "go/goenv")})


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
    "ponos go": ponos_go,
    "river": lambda: go("river", ROOT / "benches/peers/river", ["roles", "river"]),
    "ponos node": lambda: node("ponos", INSTALLED / "node"),
    "graphile-worker": lambda: node_peer("graphile"),
    "bullmq": lambda: node_peer("bullmq"),
}
