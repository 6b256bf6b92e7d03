"""A real Redis Cluster on loopback, in which each primary has replicas."""

from ponos_testing.ports import free_port
from ponos_testing.processes import run
from ponos_testing.programs import find_program
from ponos_testing.redis import Redis
from ponos_testing.waiting import until

SLOT_COUNT = 16384
FIRST_SHARDS = 3

#: Only the test promotes a replica, however busy the machine is.
NODE_SETTINGS = """--cluster-enabled yes --cluster-node-timeout 3000 --cluster-replica-no-failover yes
    --cluster-require-full-coverage no --cluster-allow-replica-migration no --repl-diskless-sync-delay 0"""


class Node(Redis):
    def __init__(self, folder):
        folder.mkdir()
        super().__init__(folder)
        self.bus = free_port()
        self.command += [*NODE_SETTINGS.split(), "--cluster-port", str(self.bus)]

    def ask(self, *words):
        return run(find_program("redis-cli"), "-p", str(self.port), *map(str, words)).strip()

    def do(self, *words):
        until(lambda: self.ask(*words).startswith(("OK", "NOKEY")), lambda: f"{words}: {self.ask(*words)}")

    def wait_until_synced(self):
        until(lambda: "master_link_status:up" in self.ask("INFO", "replication"), "the sync of a replica")

    def slots_in_use(self, pattern):
        tags = {key[key.index("{") : key.index("}") + 1] for key in self.ask("KEYS", pattern).split()}
        return sorted({int(self.ask("CLUSTER", "KEYSLOT", tag)) for tag in tags})


class Cluster:
    def __init__(self, folder, endings):
        self.folder = folder
        self.endings = endings
        self.nodes = []
        self.primaries = [self.add_node() for _ in range(FIRST_SHARDS)]
        for number, primary in enumerate(self.primaries):
            first, end = (SLOT_COUNT * edge // FIRST_SHARDS for edge in (number, number + 1))
            primary.do("CLUSTER", "ADDSLOTSRANGE", first, end - 1)
        self.replicas = [self.add_replica(primary) for primary in self.primaries]
        self.wait_until_agreed()
        self.url = "redis://" + ",".join(f"127.0.0.1:{node.port}" for node in self.primaries)

    def add_node(self):
        node = self.endings.enter_context(Node(self.folder / f"node{len(self.nodes)}"))
        node.id = node.ask("CLUSTER", "MYID")
        for other in self.nodes:
            node.do("CLUSTER", "MEET", "127.0.0.1", other.port, other.bus)
        self.nodes.append(node)
        return node

    def add_replica(self, primary):
        replica = self.add_node()
        replica.do("CLUSTER", "REPLICATE", primary.id)
        replica.wait_until_synced()
        return replica

    def wait_until_agreed(self):
        """A slot's new owner wins only if it has known the epochs of all others."""

        def view(node):
            lines = [line.split() for line in node.ask("CLUSTER", "NODES").splitlines()]
            return sorted((words[0], words[6], words[8:]) for words in lines if "master" in words[2])

        def is_agreed():
            first, *others = map(view, self.nodes)
            is_whole = len({epoch for _, epoch, _ in first}) == len(first) == len(self.primaries)
            is_up = all("cluster_state:ok" in node.ask("CLUSTER", "INFO") for node in self.primaries)
            return is_whole and is_up and all(other == first for other in others)

        until(is_agreed, "the agreement of the nodes")

    def replace_dead_primary(self, shard):
        """Promotes its replica, and starts it again as the replica of that."""
        old, new = self.primaries[shard], self.replicas[shard]
        new.do("CLUSTER", "FAILOVER", "TAKEOVER")
        self.primaries[shard], self.replicas[shard] = new, old
        for node in self.primaries:
            until(
                lambda node=node: str(old.port) not in node.ask("CLUSTER", "SLOTS").split(),
                "the news of a promotion",
            )
        old.start().wait_until_synced()
        self.wait_until_agreed()

    def add_shard(self):
        self.primaries.append(self.add_node())
        self.replicas.append(self.add_replica(self.primaries[-1]))
        self.wait_until_agreed()
        return self.primaries[-1]

    def move_slot(self, slot, source, target):
        target.do("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source.do("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
        while keys := source.ask("CLUSTER", "GETKEYSINSLOT", slot, 3).split():
            source.do("MIGRATE", "127.0.0.1", target.port, "", 0, 60000, "KEYS", *keys)
        for node in (target, source):
            node.do("CLUSTER", "SETSLOT", slot, "NODE", target.id)
        self.wait_until_agreed()
