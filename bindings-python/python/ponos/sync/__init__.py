"""Ponos for programs without an event loop: scripts, notebooks, web frameworks and workers that block.

The calls are those of `ponos`, without `await`; a client may be shared between threads. Ctrl-C ends a call that waits.

    import ponos.sync

    with ponos.sync.open("memory://") as client:  # redis://host:6379 runs the same program
        prices = client.map("prices", codec=ponos.json)
        prices.set("btc", 64_000)
        assert prices["btc"] == 64_000

        orders = client.stream("orders", codec=ponos.json)
        with orders.sink("billing") as billing:
            orders.publish("created", {"id": 7})
            for event in billing:
                if event.kind == "event":
                    event.ack()
                    break

What both have in common, such as codecs, errors and `ponos.Message`, is in `ponos` alone.
"""

from .. import blocking as _blocking
from .. import paths as _paths
from .._generated.local import Command
from .._generated.sync import objects as _objects
from .._generated.sync.functions import connect_ring, join_ring, merge
from .._generated.sync.functions import open as open
from .._generated.sync.objects import (
    Channel,
    Client,
    Delivery,
    Job,
    Limiter,
    Map,
    MergedReader,
    Multistore,
    Pool,
    PubSub,
    Reader,
    Ring,
    Scope,
    Serving,
    Sink,
    Step,
    Store,
    Stream,
    Subscription,
    Task,
    Txn,
    Watcher,
    Worker,
)
from ..snapshot import Snapshot

_paths.publish(__name__, "ponos._generated.sync", "feed", "functions")
_paths.alias("ponos.sync.delivery", _objects)
_paths.alias("ponos.sync.runtime", _blocking)

__all__ = [
    "Channel",
    "Client",
    "Command",
    "Delivery",
    "Job",
    "Limiter",
    "Map",
    "MergedReader",
    "Multistore",
    "Pool",
    "PubSub",
    "Reader",
    "Ring",
    "Scope",
    "Serving",
    "Sink",
    "Snapshot",
    "Step",
    "Store",
    "Stream",
    "Subscription",
    "Task",
    "Txn",
    "Watcher",
    "Worker",
    "connect_ring",
    "join_ring",
    "merge",
]
