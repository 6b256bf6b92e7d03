"""Metrics: the name, type and labels of each family that the installed wheel exposes under a small workload."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Iterator
from typing import Any

import installed
from listing import Enumerated, ToolError

YEAR = 365 * 86_400

#: The scope of the first part of the pool "divided".
LOST_PART_SCOPE = "divided#0of2~79"


class Metrics(Enumerated):
    def names(self) -> Iterator[str]:
        ponos = installed.module("ponos.sync")
        with ponos.open("memory://?clock=test") as client:
            text = exposition(client)
        with installed.redis() as server, ponos.open(server.url) as client:
            text += losses(client)
        with installed.sidecar() as addresses:
            text += installed.request(addresses["probes"], "GET", "/metrics").body
        for name, kind in re.findall(r"(?m)^# TYPE (\w+) (\w+)$", text):
            yield f"{name} {kind}"
        for name, labels in re.findall(r"(?m)^(\w+)\{(.*)\}", text):
            yield from (f"{name}{{{label}}}" for label in re.findall(r'(\w+)="', labels))

    def listing(self) -> str:
        """A family without samples is not exposed, and would be left out silently."""
        listing = super().listing()
        declared = re.findall(
            r"(?m)^ +[A-Z_]+: \w+ (\w+);$", next(self.tree.glob("core/**/metrics/names.rs")).read_text()
        )
        if missing := [name for name in declared if f"ponos_{name} " not in listing]:
            raise ToolError(
                f"no sample of {', '.join(missing)}: extend the workload of tools/release/api/metrics_api.py"
            )
        return listing


def exposition(client: Any) -> str:
    """Uses every kind of object, and returns the metrics while they are open."""
    prices = client.map("prices")
    prices.set("key", b"")
    orders = client.stream("orders")
    pool = client.pool("jobs")
    pool.pause(kind="paused")
    pool.pause(tenant="paused")
    pool.enqueue("unhandled", b"", tenant="tenant")
    pool.schedule("yearly", "handled", b"", every=YEAR, catch_up="once")
    client.advance(YEAR)
    client.pool("divided", parts=2)
    client.destroy_pool("divided", in_scope=LOST_PART_SCOPE)
    with pool.work({"handled": lambda _: None}), orders.serve("group", lambda _: None) as serving:
        orders.publish("topic", b"")
        until(lambda: serving.counts().done and pool.tasks("done", 1))
        orders.pause("group")
        orders.publish("blocked", b"")
        return str(client.metrics(server=True, tenants=True))


def losses(client: Any) -> str:
    """Only a server can lose writes, and a client counts losses for the objects that it has written to."""
    client.map("prices").set("key", b"")
    client.stream("orders").publish("topic", b"")
    client.pool("jobs").enqueue("unhandled", b"")
    return str(client.metrics())


def until(holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + installed.PATIENCE
    while not holds():
        if time.monotonic() > deadline:
            raise ToolError("the workload of tools/release/api/metrics_api.py hangs")
        time.sleep(0.01)
