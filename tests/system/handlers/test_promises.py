"""The promises of docs/guarantees.md about handlers: each for every sort of work, wherever a handler runs."""

import signal
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from itertools import product
from pathlib import Path

import pytest
from deployment import HOSTS, Deployment
from ponos_testing.tiers import IS_FULL
from ponos_testing.waiting import HANG_SECONDS

#: The time limit that the workers give to the kind `timed`.
TIME_LIMIT_SECONDS = 1


def poison_is_given_up_alone(it: Deployment) -> None:
    """A process is killed whenever the poison begins there, as by the kernel for lack of memory."""
    sound = ["before", "after", "last"]
    for name in [sound[0], "poison", *sound[1:]]:
        it.add("hold" if name == "poison" or it.sort == "resident" else "nap", name)
    for life in map(str, range(8)):
        process = it.start(life, children=4)
        it.until(lambda life=life: it.lines(service=life, name="poison") or it.given_up())
        if it.given_up():
            break
        process.kill()
    assert it.given_up() == ["poison"]
    it.open_gate()
    it.wait_for(len(sound), what="ended")
    assert it.given_up() == ["poison"]


def cut_off_handler_stops_before_another_begins(it: Deployment) -> None:
    it.add("hold", "work")
    it.start("old", is_relayed=True)
    it.wait_for(service="old", what="holds")
    it.relay.is_cut = True
    it.start("new")
    # A handler that went on would keep writing between the lines of the new one.
    it.until(lambda: [line.service for line in it.lines()[-25:]] == ["new"] * 25)
    lines = it.lines()
    takeover = [line.service for line in lines].index("new")
    late = [line for line in lines[takeover:] if line.service == "old"]
    if IS_FULL:
        assert late == []
    # A busy machine can freeze the old handler between reading its stop reason and writing that line.
    assert all(line.detail == "fenced" for line in late[1:])


def paused_handler_knows_at_once_of_its_loss(it: Deployment) -> None:
    it.add("block", "work")
    old = it.start("old", is_relayed=True)
    it.wait_for(service="old", what="began")
    old.send_signal(signal.SIGSTOP)
    it.relay.is_cut = True
    it.start("new")
    it.wait_for(service="new", what="began")
    it.open_gate()
    if it.host != "python-children":  # a child has to know it while its worker is still frozen
        old.send_signal(signal.SIGCONT)
    it.wait_for(service="old", what="asked")
    assert {line.detail for line in it.lines(service="old", what="asked")} == {"fenced"}


def deploys_cost_nothing(it: Deployment) -> None:
    it.add("hold", "work")
    for service in ("first", "second", "third"):
        process = it.start(service)
        it.wait_for(service=service, what="holds")
        process.communicate(timeout=HANG_SECONDS)
        assert process.returncode == 0
        assert it.given_up() == []
    assert [line.detail for line in it.lines(what="began")] == ["1"] * 3
    assert it.sort == "event" or not it.pool.task("t.work").info().error


def draining_handler_is_told_and_may_finish(it: Deployment) -> None:
    it.add("hold", "work")
    process = it.start("only", grace=HANG_SECONDS)
    it.wait_for(what="holds", detail="none")
    assert process.stdin is not None
    process.stdin.close()
    it.wait_for(what="holds", detail="draining")
    it.open_gate()
    assert process.wait(HANG_SECONDS) == 0
    assert len(it.lines(what="ended")) == 1


def poller_is_cancelled_when_it_moves_or_stops(it: Deployment) -> None:
    """Its kind has `cancel_on_stop`, and its grace outlasts the test."""
    it.add("hold", "work", kind="poller")
    old = it.start("old", grace=10 * HANG_SECONDS)
    it.wait_for(service="old", what="holds")
    old.communicate(timeout=HANG_SECONDS)
    it.start("new", grace=10 * HANG_SECONDS)
    it.wait_for(service="new", what="holds")
    it.pool.stop("work")
    task = it.pool.task("t.work")
    task.result(timeout=HANG_SECONDS)
    assert not task.info().error


def time_limit_counts_the_handlers_time(it: Deployment) -> None:
    """Each short one takes a third of its limit, and all together take twice as long as that."""
    names = [f"short{number}" for number in range(7)]
    for name in names:
        it.add("nap", name, kind="timed")
    it.start("only", is_narrow=True)
    it.until(lambda: len(it.lines(what="ended")) >= len(names) or "time limit" in it.log())
    # A busy machine can stretch a nap beyond its limit, and slow down the lines of a handler.
    if IS_FULL:
        assert "time limit" not in it.log()
        it.add("hold", "long", kind="timed")
        it.until(lambda: "time limit" in it.log())
        assert len(it.lines(what="holds", name="long")) > 20
    # Residents need no place, and a handler in Kotlin frees its thread while it holds.
    if it.sort == "task" and it.host != "kotlin":
        each_holder_gets_its_whole_limit(it)


def each_holder_gets_its_whole_limit(it: Deployment) -> None:
    """They take turns in the only place, so their limits add up. A slow machine only adds to that."""
    names = {f"holder{number}" for number in range(3)}
    began = time.monotonic()
    for name in names:
        it.add("hold", name, kind="timed")
    it.until(lambda: names <= set(it.given_up()))
    assert time.monotonic() - began >= len(names) * TIME_LIMIT_SECONDS
    it.until(lambda: "time limit" in it.log())


def time_limit_begins_after_the_wait_for_a_place(it: Deployment) -> None:
    """Each task keeps the only place until its limit, so the next has waited that long before it begins."""

    def all_begin_within_their_limit(batch: int) -> bool:
        names = {f"work{batch}-{number}" for number in range(3)}
        for name in names:
            it.add("hold", name, kind="timed")
        it.until(lambda: names <= set(it.given_up()))
        return names <= {line.name for line in it.lines(what="holds", detail="none")}

    it.start("only", is_narrow=True)
    # A busy machine can freeze a handler before its first line. A limit that counts the wait spoils every batch.
    assert any(all_begin_within_their_limit(batch) for batch in range(3))
    it.until(lambda: "time limit" in it.log())


def steps_share_round_trips(it: Deployment) -> None:
    count = 16
    for number in range(count):
        it.add("write", f"work{number}")
    it.start("only", children=count, is_relayed=True)
    it.wait_for(count, what="holds")
    it.relay.delay = 0.25
    began = time.monotonic()
    it.open_gate()
    it.wait_for(count, what="ended")
    if IS_FULL:
        assert (time.monotonic() - began) / it.relay.delay < count / 2
    assert 0 < it.relay.round_trips < count / 2
    assert it.scope.map("totals")["n"] == b"%d" % count


def text_stays_text_in_the_log(it: Deployment) -> None:
    it.add("fail", "work", text="mark\rFORGED\u2028FORGED\x1b[2J\nFORGED\n  FORGED")
    process = it.start("only")
    it.until(lambda: "mark" in it.log())
    process.communicate(timeout=HANG_SECONDS)
    assert "\x1b[2J" not in it.log()
    assert [line for line in it.log().splitlines() if line.lstrip().startswith("FORGED")] == []


@dataclass(frozen=True)
class Promise:
    play: Callable[[Deployment], None]
    #: In seconds. It is long where no lease is to end.
    lease: int
    #: The cells that `make ci` runs: at least one, and none that a slow machine can fail.
    diagonal: str
    sorts: tuple[str, ...] = ("event", "task", "resident")

    def __post_init__(self) -> None:
        chosen = set(self.diagonal.split())
        assert chosen, f"{self.play.__name__} has no cell for `make ci`"
        unknown = chosen - set(self.cells())
        assert not unknown, f"{self.play.__name__} has no such cells: {unknown}"

    def cells(self) -> list[str]:
        pairs = [f"{host}:{sort}" for host, sort in product(HOSTS, self.sorts)]
        # Only workers have child processes.
        return [cell for cell in pairs if cell != "python-children:event"]


TABLE = [
    Promise(poison_is_given_up_alone, 2, "go:event"),
    Promise(cut_off_handler_stops_before_another_begins, 2, "python-threads:event node:task go:resident"),
    Promise(paused_handler_knows_at_once_of_its_loss, 2, "python:event node:event go:event rust:resident"),
    Promise(deploys_cost_nothing, 60, "python-threads:event node:task go:resident rust:event"),
    Promise(draining_handler_is_told_and_may_finish, 60, "python-children:task kotlin:event node:resident"),
    Promise(
        poller_is_cancelled_when_it_moves_or_stops,
        60,
        "python:resident node:resident go:resident kotlin:resident",
        ("resident",),
    ),
    # Events have no time limit.
    Promise(time_limit_counts_the_handlers_time, 60, "rust:task python-threads:task", ("task", "resident")),
    Promise(time_limit_begins_after_the_wait_for_a_place, 60, "python-children:task go:task", ("task",)),
    Promise(steps_share_round_trips, 60, "python:event node:task"),
    Promise(
        text_stays_text_in_the_log, 60, "python:task python-children:resident node:task go:task kotlin:task"
    ),
]


def cells() -> Iterator[object]:
    for promise in TABLE:
        for cell in promise.cells():
            host, sort = cell.split(":")
            tier = pytest.mark.tier("ci" if cell in promise.diagonal.split() else "full")
            yield pytest.param(promise, host, sort, id=f"{promise.play.__name__}-{cell}", marks=tier)


@pytest.mark.parametrize(("promise", "host", "sort"), list(cells()))
def test_promise(promise: Promise, host: str, sort: str, url: str, tmp_path: Path) -> None:
    with closing(Deployment(host, sort, promise.lease, url, tmp_path)) as deployment:
        promise.play(deployment)
