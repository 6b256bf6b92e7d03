"""The servers of one measurement, and what they have spent."""

import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import counters
from programs import first_line, running

SCRIPT_COMMANDS = ("evalsha", "eval", "fcall")


@dataclass
class Servers:
    """A Redis server, or the other peers of a ring."""

    url: str
    pids: list[int]
    redis_port: int | None = None

    def totals(self) -> counters.Costs:
        totals = {"the servers' processor time, µs": counters.scheduled(self.pids)[0]}
        if self.redis_port is None:
            return totals
        commands = counters.commands(self.redis_port)
        scripts = [counts for name, counts in commands.items() if name in SCRIPT_COMMANDS]
        others = [counts for name, counts in commands.items() if name not in (*SCRIPT_COMMANDS, "info")]
        return totals | {
            "of that in scripts, µs": sum(microseconds for _, microseconds in scripts),
            "script calls": sum(calls for calls, _ in scripts),
            "other commands, also in scripts": sum(calls for calls, _ in others),
        }


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextmanager
def redis() -> Iterator[Servers]:
    port = free_port()
    with running("redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "") as server:
        while "Ready to accept" not in first_line(server):
            assert server.poll() is None, "redis-server has ended"
        yield Servers(f"redis://127.0.0.1:{port}", [server.pid], port)


@contextmanager
def ring(installed: Path) -> Iterator[Servers]:
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(3)]
    own, *others = (f"ring://{address}?peers={','.join(addresses)}" for address in addresses)
    serve = [str(installed / "python/bin/ponos"), "serve", "--http=off", "--probes=off"]
    with ExitStack() as endings:
        peers = [endings.enter_context(running(*serve, url, f"--resp={free_port()}")) for url in others]
        yield Servers(own, [peer.pid for peer in peers])
