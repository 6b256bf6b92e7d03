"""Hosts in network namespaces, and a router between them that drops what a test chooses. It needs root.

Nothing is connected to the machine's own network, and each namespace ends with its processes.
"""

import subprocess
from collections.abc import Iterable
from contextlib import ExitStack

#: From one host to another, by their numbers.
Link = tuple[int, int]


class Namespace:
    def __init__(self, stack: ExitStack) -> None:
        command = ["unshare", "--net", "sh", "-c", "echo && exec cat"]
        holder = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        # Until it prints, the process is still in the machine's network.
        assert holder.stdout and holder.stdout.readline(), "no network namespace can be made"
        self.pid = holder.pid
        #: What makes a command run in it.
        self.prefix = ["nsenter", "--target", str(self.pid), "--net"]

    def ip(self, *commands: str) -> None:
        subprocess.run([*self.prefix, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def address_of(host: int) -> str:
    """RFC 2544 reserves these addresses for tests."""
    return f"198.18.{host}.2"


class Network:
    def __init__(self, stack: ExitStack, hosts: int) -> None:
        self.router = Namespace(stack)
        self.hosts = [Namespace(stack) for _ in range(hosts)]
        self.broken: set[Link] = set()
        # A filter on the reverse path would break a link in both directions.
        settings = "cd /proc/sys/net/ipv4 && echo 1 >ip_forward && echo 0 | tee conf/*/rp_filter"
        subprocess.run([*self.router.prefix, "sh", "-c", settings], check=True, stdout=subprocess.DEVNULL)
        for number, host in enumerate(self.hosts):
            gateway = f"198.18.{number}.1"
            self.router.ip(
                f"link add host{number} type veth peer name uplink netns {host.pid}",
                f"address add {gateway}/24 dev host{number}",
                f"link set host{number} up",
            )
            host.ip(
                f"address add {address_of(number)}/24 dev uplink",
                "link set uplink up",
                "link set lo up",
                f"route add default via {gateway}",
            )

    def break_only(self, links: Iterable[Link]) -> None:
        """Drops the packets of these links silently, and heals all others."""
        wanted = set(links)
        for action, changed in (("add", wanted - self.broken), ("delete", self.broken - wanted)):
            for sender, receiver in changed:
                self.router.ip(f"rule {action} from {address_of(sender)} to {address_of(receiver)} blackhole")
        self.broken = wanted


def between(left: list[int], right: list[int]) -> list[Link]:
    """All links between two groups of hosts, in both directions."""
    return [link for one in left for other in right for link in ((one, other), (other, one))]
