"""Peers with disks in the test's own process."""

from concurrent.futures import ThreadPoolExecutor

import ponos.sync
from ponos_testing.ports import free_port
from ponos_testing.waiting import until


class Peers:
    """They know each other, and have their folders below one."""

    def __init__(self, folder, count=3):
        self.addresses = [f"127.0.0.1:{free_port()}" for _ in range(count)]
        self.folders = [folder / str(number) for number in range(count)]
        self.running = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill(*self.running)

    def url(self, number):
        query = f"peers={','.join(self.addresses)}&partitions=16&id=peer-{number}"
        return f"ring://{self.addresses[number]}/shop?{query}"

    def join(self, number):
        self.running[number] = ponos.sync.join_ring(self.url(number), data_dir=self.folders[number])
        return self.running[number]

    def start(self, *numbers):
        """Starts these peers together, and returns the first one when all members are there."""
        with ThreadPoolExecutor() as threads:
            first, *_ = threads.map(self.join, numbers)
        until(lambda: all(ring.status().ready for ring in self.running.values()), "all peers are ready")
        return first

    def kill(self, *numbers):
        for number in numbers:
            self.running.pop(number).close()
