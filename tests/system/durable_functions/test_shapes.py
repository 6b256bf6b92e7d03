"""The shapes of `test_oracle.py`, for the languages in which it generates no programs.

Each step prints "effect", the kind of its task, and what it does. The workers have four places, and these kinds:

    caught    The step "card" fails. The handler catches that type of error, pays by "wallet", and pauses.
    order     Three branches each wait for a signal, note its name, and make a step of that name. A loop pays
              them in the noted order, and pauses after the first.
    race      A short sleep races with the signal "paid". The handler refunds or ships, and pauses.
    enqueue   It adds a task of the kind "mail", and pauses.
    beside    One branch waits for "approval". The other works for half a second, and makes the step "ask".
    stopped   Its step "first" lasts until the job has a reason to stop. The step "second" follows.

To pause, a handler prints "pause" and its kind, and waits for the signal "go".
"""

from contextlib import suppress

import ponos
import ponos.sync
import pytest
from ponos_testing.processes import starter
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.workers import PATIENT, worker_command

pytestmark = pytest.mark.tier("ci")

#: The result and the effects of each kind that pauses.
REPLAYED = {
    "caught": ("wallet", ["card", "wallet"]),
    "order": ("bob eve ann", ["bob", "eve", "ann", "pay bob", "pay eve", "pay ann"]),
    "race": ("refund", ["refund"]),
    "enqueue": ("added", []),
}


class Workers:
    """Worker processes, of which one works at a time."""

    def __init__(self, pool, start):
        self._pool = pool
        self._start = start
        self._processes = []
        self._add()

    def _add(self):
        self.current = self._start()
        self.current.wait_for("ready")
        self._processes.append(self.current)

    def replace(self):
        (worker,) = until(self._pool.workers)
        self._pool.drain(worker.id)
        until(lambda: not self._pool.workers(), "the end of the drain")
        self._add()

    def roll_out(self):
        """As `replace`, but the new worker starts first."""
        (worker,) = until(self._pool.workers)
        self._add()
        self._pool.drain(worker.id)

    def effects(self, kind):
        lines = [line.split(" ", 1) for process in self._processes for line in process.said("effect")]
        return [effect for own_kind, effect in lines if own_kind == kind]


@pytest.fixture
def pool(url):
    with ponos.sync.open(url + PATIENT) as client:
        yield client.pool("tables", codec=ponos.json)


@pytest.fixture(params=["go", "kotlin", "rust"])
def workers(request, url, pool, tmp_path):
    command = [*worker_command(request.param, "durable"), url + PATIENT]
    with starter(tmp_path) as start:
        yield Workers(pool, lambda: start(command))


def let_branch_end(task, name):
    task.signal(f"signal-{name}", name)
    until(lambda: any(each.name == name and each.state == "done" for each in task.checkpoints()), name)


def test_another_process_sees_what_the_first_one_saw(pool, workers):
    tasks = {kind: pool.enqueue(kind, "", retries=0) for kind in REPLAYED}
    for name in ("bob", "eve", "ann"):
        let_branch_end(tasks["order"], name)
    until(lambda: set(workers.current.said("pause")) == set(REPLAYED), "all tasks to pause")
    # A handler that has cancelled the loser may have stopped waiting for it.
    with suppress(ponos.ConflictError):
        tasks["race"].signal("paid", "too late")

    workers.replace()
    for task in tasks.values():
        task.signal("go", "on")

    ends = {kind: (task.result(timeout=HANG_SECONDS), workers.effects(kind)) for kind, task in tasks.items()}
    assert ends == REPLAYED
    # No worker has this kind, so its tasks stay.
    assert len(pool.find(kind="mail").tasks) == 1


def test_a_slow_branch_beside_a_wait_goes_on_while_the_worker_is_full(pool, workers):
    tasks = [pool.enqueue("beside", "", retries=0) for _ in range(12)]
    workers.current.wait_for("effect", len(tasks))
    for task in tasks:
        task.signal("approval", "yes")
    assert {task.result(timeout=HANG_SECONDS) for task in tasks} == {"approved"}
    assert workers.effects("beside") == ["ask"] * len(tasks)


def test_no_step_begins_after_a_cancel_in_the_first_step(pool, workers):
    task = pool.enqueue("stopped", "", retries=0)
    workers.current.wait_for("effect")
    task.cancel()
    until(lambda: task.info().state != "running")
    assert (task.info().state, workers.effects("stopped")) == ("cancelled", ["first"])


def test_a_drain_hands_a_function_over_between_two_steps(pool, workers):
    task = pool.enqueue("stopped", "", retries=0)
    drained = workers.current
    drained.wait_for("effect")
    workers.roll_out()
    assert task.result(timeout=HANG_SECONDS) == "second"
    assert drained.said("effect") == ["stopped first"]
    assert workers.current.said("effect") == ["stopped second"]
