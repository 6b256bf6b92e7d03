"""Saved data: the releases on record, and the data of a Redis server as text."""

import json
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ponos_testing.paths import RECORDS
from ponos_testing.redis import running_redis

HERE = Path(__file__).parent
RELEASES = RECORDS / "data"

# Each key with its type and the elements that restore it. A character stands for one byte.
Keys = dict[str, tuple[str, list[list[str]]]]

WRITE = {"hash": "HSET", "zset": "ZADD", "list": "RPUSH", "stream": "XADD"}


class Server:
    """A connection that sends bytes as they are."""

    def __init__(self, port: int) -> None:
        self.url = f"redis://127.0.0.1:{port}"
        with socket.create_connection(("127.0.0.1", port)) as connection:
            self.connection = connection.makefile("rwb")

    def call(self, *words: str) -> Any:
        parts = "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
        self.connection.write(f"*{len(words)}\r\n{parts}".encode("latin-1"))
        self.connection.flush()
        return self.answer()

    def answer(self) -> Any:
        line = self.connection.readline().decode("latin-1").rstrip()
        kind, text = line[0], line[1:]
        if kind == "-":
            raise RuntimeError(text)
        if kind == "*":
            return [self.answer() for _ in range(int(text))]
        if kind == "$":
            return None if text == "-1" else self.connection.read(int(text) + 2)[:-2].decode("latin-1")
        return text

    def elements(self, key: str, kind: str) -> list[list[str]]:
        if kind == "stream":
            return [[entry, *fields] for entry, fields in self.call("XRANGE", key, "-", "+")]
        if kind == "list":
            return [[item] for item in self.call("LRANGE", key, "0", "-1")]
        if kind == "zset":
            flat = self.call("ZRANGE", key, "0", "-1", "WITHSCORES")
            return [[score, member] for member, score in zip(flat[::2], flat[1::2], strict=True)]
        flat = self.call("HGETALL", key)
        return sorted([field, value] for field, value in zip(flat[::2], flat[1::2], strict=True))

    def dump(self) -> Keys:
        kinds = {key: self.call("TYPE", key) for key in sorted(self.call("KEYS", "*"))}
        return {key: (kind, self.elements(key, kind)) for key, kind in kinds.items()}

    def restore(self, keys: Keys) -> None:
        for key, (kind, elements) in keys.items():
            for element in elements:
                self.call(WRITE[kind], key, *element)


@contextmanager
def running() -> Iterator[Server]:
    """An empty server on loopback, which is killed at the end."""
    with running_redis() as redis:
        yield Server(redis.port)


def fill(url: str, python: str) -> None:
    """Runs `write.py`: as text, so that the stored tracebacks name no folder."""
    subprocess.run([python, "-c", (HERE / "write.py").read_text(), url], check=True, timeout=120)


def written_by(python: str) -> Keys:
    """What `write.py` leaves on a server."""
    with running() as server:
        fill(server.url, python)
        return server.dump()


def numbers_of(release: str) -> list[int]:
    return [int(part) for part in release.split(".")]


def releases(since: str) -> list[str]:
    """The releases that `make record` has saved, from this one on."""
    saved = sorted((file.stem for file in RELEASES.glob("*.json")), key=numbers_of)
    assert since in saved, f"{RELEASES} has no saved data of {since}"
    return saved[saved.index(since) :]


def load(version: int | str) -> Keys:
    """The saved data of a format, such as 2, or of a release, such as "0.2.0"."""
    name = f"formats/format-{version}.json" if isinstance(version, int) else f"data/{version}.json"
    saved = json.loads((RECORDS / name).read_text())
    return {key: (kind, elements) for key, (kind, elements) in saved.items()}


def save(keys: Keys, path: Path) -> None:
    lines = (f"{json.dumps(key)}: {json.dumps(value)}" for key, value in keys.items())
    path.write_text("{\n" + ",\n".join(lines) + "\n}\n")
