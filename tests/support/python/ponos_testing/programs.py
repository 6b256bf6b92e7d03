"""Finds external programs: by their variable, then on the machine, then in target/programs."""

import os
import re
import shutil
from pathlib import Path

from .paths import PROGRAMS

#: The argument of `tools/setup/programs.sh` that provides each program.
SETUP_ARGUMENTS = {
    "etcd": "etcd",
    "etcdctl": "etcd",
    "pgbouncer": "pgbouncer",
    "prometheus": "prometheus",
    "promtool": "prometheus",
    "redis-benchmark": "redis-tools",
    "redis-cli": "redis-tools",
    "redis-server": "redis",
}


def search_path() -> str:
    """A PATH on which a shell finds these programs too."""
    return os.pathsep.join([*os.get_exec_path(), "/usr/sbin", str(PROGRAMS / "bin")])


def find_program(name: str) -> str:
    """The path is absolute, because servers start in folders of their own."""
    override = os.environ.get("PONOS_REDIS_SERVER") if name == "redis-server" else None
    found = shutil.which(override or name, path=search_path())
    if found:
        return os.path.abspath(found)
    if override:
        raise FileNotFoundError(f"PONOS_REDIS_SERVER names no program: {override}")
    raise FileNotFoundError(f"there is no {name}: run `tools/setup/programs.sh {SETUP_ARGUMENTS[name]}`")


def postgres_bin() -> Path:
    """The folder of the server and its tools, which have to be of one version."""
    if override := os.environ.get("PONOS_POSTGRES_BIN"):
        return Path(override).absolute()
    if server := shutil.which("postgres"):
        return Path(server).resolve().parent
    # Debian's client package has such a folder too, without the server.
    if folders := [file.parent for file in Path("/usr/lib/postgresql").glob("*/bin/postgres")]:
        return max(folders, key=_version_of)
    if (PROGRAMS / "bin/postgres").exists():
        return PROGRAMS / "bin"
    raise FileNotFoundError("there is no Postgres: run `tools/setup/programs.sh postgres`")


def _version_of(bin_folder: Path) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", bin_folder.parent.name)]
