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
from ..local import Command
from ..snapshot import Snapshot
from . import calls as _calls
from .calls import (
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
from .drivers import submit
from .functions import connect_ring, join_ring, merge
from .functions import open as open

_paths.publish(__name__)
_paths.alias("ponos.sync.delivery", _calls)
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
    "submit",
]
