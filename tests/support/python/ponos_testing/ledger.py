"""Services on one engine, and the comparison of what they were told with what the engine has.

A service is a worker in the role `ledger`. In each round it adds a task, publishes an event and counts directly, each with a new
key. Its handlers count the key of a task or event into the map `counts`, in the atomic step that ends it. So every key is to be
counted once. It prints the outcome of each call:

    acknowledged KEY
    refused KEY KIND     an error that says that nothing was written
    unknown KEY KIND     an error with `maybe_applied`

If its name ends with `parts`, the pool and the stream have parts, and so no atomic steps. Its handlers then set their keys to 1, and
a task or event that is stored twice shows in the totals.

At the end of its input it prints `quiet`, and only its handlers go on.
"""

from collections import Counter
from collections.abc import Callable

import ponos.sync

from .processes import Process
from .waiting import until
from .workers import worker_command

#: The languages whose worker has this role.
LANGUAGES = ["python", "node", "go"]


def build_services() -> None:
    """For the start of a test, so that no service works while another is built."""
    for language in LANGUAGES:
        worker_command(language, "ledger")


class Ledger:
    def __init__(self, start: Callable[..., Process], name_suffix: str = "") -> None:
        self.start = start
        self.name_suffix = name_suffix
        self.services: list[Process] = []

    def run(self, language: str, url: str, *place: object) -> Process:
        """Starts a service. `place` is for the function that starts processes."""
        name = f"{language}{len(self.services)}{self.name_suffix}"
        process = self.start([*worker_command(language, "ledger"), url, name], *place)
        self.services.append(process)
        return process

    def said(self, word: str) -> list[list[str]]:
        return [line.split() for process in self.services for line in process.said(word)]

    def keys(self, word: str) -> set[str]:
        return {key for key, *_ in self.said(word)}

    def check(self, url: str, running: list[Process]) -> None:
        """Lets the services finish the stored work, kills them, and compares."""
        for process in running:
            process.child.stdin.close()
        for process in running:
            process.wait_for("quiet")
        counts, tasks, events = drained(url)
        for process in running:
            process.kill()
        assert self.keys("acknowledged") - counts.keys() == set(), "lost"
        assert {key: count for key, count in counts.items() if count != 1} == {}, "doubled"
        assert self.keys("refused") & counts.keys() == set(), "written in spite of its error"
        sorts = Counter(key.partition("-")[0] for key in counts)
        assert (sorts["task"], sorts["event"]) == (tasks, events)
        assert {kind for _, kind in self.said("refused") + self.said("unknown")} <= PASSING


#: The errors after which a caller tries again.
PASSING = {"limited", "timeout", "unavailable"}


def drained(url: str) -> tuple[dict[str, int], int, int]:
    """Waits until no work is left. Returns the counts, and how many tasks and events there were."""
    with ponos.sync.open(url, timeout=60) as client:
        shop = client.scope("shop")
        pool = shop.pool("jobs", inspect=True)
        stream = shop.stream("events", inspect=True)

        def is_drained() -> bool:
            # A task that was in six crashes is given up, and waits for an operator.
            pool.resume_all("dead", 100)
            (kind,) = pool.info().kinds
            (group,) = stream.info().groups
            return kind.done_total >= kind.enqueued_total and group.lag + group.pending == 0

        until(is_drained, "the end of all tasks and events")
        counts = {key: int(count) for key, count in shop.map("counts").items()}
        return counts, pool.info().kinds[0].enqueued_total, stream.info().len
