"""Ponos: replicated maps, streams, worker pools and rings for asyncio, shared with Rust, Node and Go.

Every node reads its own copy with no round trip; writes are atomic; changes arrive in order, with data, without gaps.

    import asyncio
    import ponos

    async def main() -> None:
        async with ponos.open("memory://") as client:  # redis://host:6379 runs the same program
            prices = await client.map("prices", codec=ponos.json)
            with prices.watch("btc*") as changes:
                await prices.set("btc", 64_000)
                assert prices["btc"] == 64_000  # the local copy: no await
                async for change in changes:
                    match change:
                        case ponos.Event("set", key, value):
                            print(key, value, change.revision)
                            break

    asyncio.run(main())

A stream is an ordered log of events: readers each see all of it, the sinks of a group share the work. See `Stream`.
"""

import typing as _typing

from . import paths as _paths
from ._ponos import Handle as _Handle
from .app import App, Connection, Enqueue, Enqueued, Middleware, TaskFunction, TypedTask
from .calls import (
    Channel,
    Client,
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
from .codec import Codec, raw, text

# These have names of builtins or of the standard library: `from ponos import *` leaves them out.
from .codec import json as json
from .drivers import submit
from .error import PonosError
from .errors import *
from .errors import TimeoutError as TimeoutError
from .events import Delivery, Event, Merged, StreamEvent
from .functions import connect_ring, join_ring, merge
from .functions import open as open
from .handling import cancellation
from .invocation import Invocation
from .local import Command
from .log import disable_logging, enable_logging
from .options import KindOptions, ScheduleOptions, TaskOptions, WorkOptions
from .records import *
from .runtime import Opening
from .snapshot import Snapshot
from .together import many

if _typing.TYPE_CHECKING:
    from .events import _MapEvent as MapEvent
else:
    MapEvent = Event  # type checkers tell its kinds apart

_paths.publish(__name__)
Command.__module__, Snapshot.__module__ = Job.__module__, Map.__module__

bytes = raw
"""The codec of values that are bytes and stay so."""

# It does not warn: `from ponos import *` would then warn in every program.
Watch = Watcher
"""The deprecated name of `Watcher`."""

__version__: str = _Handle(waits=True)._ask("version")
"""The version of the package."""

__all__ = ["App", "Client", "Codec", "Opening", "Scope", "cancellation", "disable_logging", "enable_logging"]
__all__ += ["Kept", "MemberInfo", "Multistore", "Ring", "RingStatus", "Store", "join_ring", "merge", "text"]
__all__ += ["Counted", "Edited", "Entry", "Event", "Map", "Snapshot", "Status", "Txn", "TxnDone", "Watcher"]
__all__ += ["Deleted", "Delivery", "Gap", "GroupInfo", "Merged", "MergedReader", "Message", "Published"]
__all__ += ["Reader", "ServeCounts", "Serving", "Sink", "Step", "Stream", "StreamEvent", "StreamInfo"]
__all__ += ["MapEvent", "Owners", "Pool", "RingEvent", "Task", "TaskInfo", "Worker", "WorkerInfo", "Written"]
__all__ += ["ClosedError", "ConflictError", "FencedError", "InternalError", "InvalidError", "LimitedError"]
__all__ += ["NotFoundError", "PonosError", "QuorumError", "Redriven", "Transfer", "UnavailableError", "Why"]
__all__ += ["Backlog", "Batch", "Reconciled", "ScheduleInfo", "SetResult", "StoreEntry", "StoredEvent"]
__all__ += ["Connection", "Enqueue", "Enqueued", "Middleware", "TaskFunction", "TypedTask", "Watch", "raw"]
__all__ += ["Durability", "KindOptions", "ScheduleOptions", "TaskOptions", "WorkOptions", "connect_ring"]
__all__ += ["Attempt", "BulkResult", "KindInfo", "LimitInfo", "Listing", "PoolInfo", "TaskCount", "TaskPage"]
__all__ += ["ResumePlan"]
__all__ += ["Finding", "GroupDetails", "Job", "MapEntry", "MapInfo", "MapPage", "ObjectInfo", "PendingEvent"]
__all__ += ["Announcement", "Channel", "ChannelAnnounced", "ChannelDown", "ChannelEvent", "ChannelGap"]
__all__ += ["ChannelLeft", "ChannelMessage", "ChannelPeer", "ChannelReset", "ChannelUp", "ChannelWithdrawn"]
__all__ += ["CheckpointInfo", "Command", "Decision", "Invocation", "Limiter", "SuspendedError"]
__all__ += ["BlockedTasks", "ConsumerInfo", "ErrorGroup", "GroupSample", "LogLine", "PoolSample"]
__all__ += ["ScheduleRun", "SeekPreview", "TaskLog", "WaitingTasks"]
__all__ += ["BudgetInfo", "OutputItem", "Statement", "many", "submit"]
__all__ += ["PubSub", "Sent", "Subscription", "TopicEvent", "TopicGap", "TopicMessage"]
