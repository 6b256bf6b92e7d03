"""Five real peers in whole, partial and one-way splits, also beside 0.3.0. `make test-full` runs it."""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from network import Network, address_of, between
from ponos_testing.waiting import until

PEERS = range(5)
#: The peer that keeps all its links.
BRIDGE = 2
#: The host of a client, or of a peer that joins later.
NEWCOMER = 5

LOST_AFTER_SECONDS = 5
#: Membership has this long to settle, and then has to stay as it is for as long.
SETTLE_SECONDS = 4 * LOST_AFTER_SECONDS

PARTIAL_SPLITS = {
    "bridge": between([0, 1], [3, 4]),
    "two links": between([0], [1]) + between([3], [4]),
    "one way": [(0, 4), (1, 4), (3, 4)],
}


class Cluster:
    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        self.network = Network(stack, NEWCOMER + 1)
        self.processes: dict[int, subprocess.Popen[str]] = {}

    def start(self, host: int, how: str = "join_ring", parameters: str = "", is_old: bool = False) -> None:
        peers = ",".join(f"{address_of(peer)}:7400" for peer in PEERS)
        url = f"ring://{address_of(host)}:7400/shop?peers={peers}&secret=test&partitions=32"
        url += f"&lost_after={LOST_AFTER_SECONDS}s{parameters}"
        python = f"{os.environ['PONOS_RELEASED']}/0ab5575c/bin/python" if is_old else sys.executable
        command = [*self.network.hosts[host].prefix, python, str(Path(__file__).with_name("split_peer.py"))]
        process = subprocess.Popen(
            [*command, how, url], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.processes[host] = self.stack.enter_context(process)
        self.stack.callback(process.kill)

    def start_ring(self, parameters: str = "", old_peers: Sequence[int] = ()) -> None:
        for peer in PEERS:
            self.start(peer, parameters=parameters, is_old=peer in old_peers)
        self.heal()

    def ask(self, host: int, question: str) -> Any:
        process = self.processes[host]
        assert process.stdin and process.stdout
        print(question, file=process.stdin, flush=True)
        return json.loads(process.stdout.readline())

    def of_all(self, field: str) -> list[Any]:
        return [self.ask(peer, "status")[field] for peer in PEERS]

    def heal(self) -> None:
        self.network.break_only([])
        until(
            lambda: set(self.of_all("members")) == {len(PEERS)} and all(self.of_all("ready")),
            "a whole ring",
            poll_seconds=0.5,
        )


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")
    with ExitStack() as stack:
        yield Cluster(stack)


@pytest.mark.parametrize("old_peers", [(), (0, 3), (0, 1, 3, 4)], ids=["no old", "two old", "four old"])
@pytest.mark.parametrize("split", PARTIAL_SPLITS)
def test_membership_settles_and_a_peer_that_reaches_all_answers_every_call(
    cluster: Cluster, split: str, old_peers: Sequence[int]
) -> None:
    cluster.start_ring(old_peers=old_peers)
    cluster.network.break_only(PARTIAL_SPLITS[split])
    time.sleep(SETTLE_SECONDS)
    changes = cluster.of_all("changes")
    end = time.monotonic() + SETTLE_SECONDS
    while time.monotonic() < end:
        # Peers of 0.3.0 have no relays.
        for peer in [BRIDGE] if old_peers else PEERS:
            assert cluster.ask(peer, "majority_calls") == {}, peer
        time.sleep(1)
    assert cluster.of_all("changes") == changes
    if not old_peers:
        assert set(cluster.of_all("members")) == {len(PEERS)}
    cluster.heal()


@pytest.mark.parametrize("how", ["connect_ring", "join_ring"])
def test_a_newcomer_that_reaches_one_member_makes_every_call(cluster: Cluster, how: str) -> None:
    cluster.start_ring()
    cluster.network.break_only(between([NEWCOMER], [0, 1, 3, 4]))
    cluster.start(NEWCOMER, how)
    until(lambda: cluster.ask(NEWCOMER, "status")["ready"], "the newcomer hears all members")
    assert cluster.ask(NEWCOMER, "majority_calls") == {}
    assert any("relays" in problem for problem in cluster.ask(NEWCOMER, "status")["problems"])


def test_each_key_has_a_serving_side_and_multistores_take_writes_on_both(cluster: Cluster) -> None:
    cluster.start_ring()
    assert cluster.ask(0, "sloppy_writes") == {}
    cluster.network.break_only(between([0, 1], [2, 3, 4]))
    assert cluster.ask(1, "sloppy_writes") == {}
    until(lambda: cluster.ask(2, "status")["members"] == 3, "the larger side begins a hand-over")
    for peer in (2, 3, 4):
        assert cluster.ask(peer, "sloppy_writes") == {}
    assert all(cluster.of_all("serving"))
    smaller, larger = (set(cluster.ask(peer, "plain_writes")) for peer in (0, 2))
    assert smaller and larger and smaller.isdisjoint(larger)
    cluster.heal()
    until(lambda: cluster.ask(0, "sloppy_totals") == [len(PEERS)], "the writes of all peers", poll_seconds=1)


def test_a_leave_fails_if_it_takes_writes_away_from_members_that_are_cut_off(cluster: Cluster) -> None:
    cluster.start_ring("&copies=1&lost=silent&leave_timeout=15s")
    cluster.network.break_only(between([0], [1, 2, 3, 4]))
    until(lambda: cluster.ask(0, "status")["members"] == 1, "the peer gives up all others")
    assert cluster.ask(0, "plain_writes") == {}
    assert "may go on without its writes" in cluster.ask(0, "leave")
