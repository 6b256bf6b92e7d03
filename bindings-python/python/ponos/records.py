"""@generated from bindings-core/src/api by `make generate`: what operations give."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar, Generic, Literal, TypeAlias, TypeVar

from .deprecated import Unpackable
from .encode import Headers
from .record import Data

if TYPE_CHECKING:
    from ._ponos import Value

V = TypeVar("V")
N = TypeVar("N", int, float)

#: Names the description that this package is made of.
SCHEMA = "94b1ecf871b08a6e"


class Announcement(Data, Generic[V]):
    """A value that a peer has announced."""

    peer: str
    """The id of the peer."""
    name: str
    """The name of the announcement."""
    __slots__ = {
        "_value": "",
        "name": """The name of the announcement.""",
        "peer": """The id of the peer.""",
    }
    _names = "peer name value"

    def __init__(self, peer: str, name: str, value: Value[V]) -> None:
        self.peer, self.name, self._value = peer, name, value

    @property
    def value(self) -> V:
        """The announced value. It is decoded when it is first asked for."""
        return self._value.decoded()


@dataclass(frozen=True)
class Attempt(Data):
    """One run of a task."""

    number: int
    """Which start of the task it was, from 1 on."""
    started: float | None
    """When it started."""
    ended: float | None
    """When it ended, or when the death of its worker was noticed."""
    worker: str
    """The id of its worker; empty if the task was left open for another program."""
    outcome: Literal["running", "done", "failed", "crashed"]
    """How it has ended."""
    error: str | None
    """Its error, with the stack if the handler's language has one."""
    host: str | None = None
    """The machine or pod of its worker, if that has died under it or still lives."""
    pid: int = 0
    """The id of that worker's process; 0 if it is not known."""


@dataclass(frozen=True)
class Backlog(Data):
    """The tasks of one tenant, kind and priority that are due and have not started."""

    tenant: str
    """Their tenant; empty if they have none."""
    kind: str
    """Their kind."""
    priority: int
    """Their priority."""
    tasks: int
    """How many there are."""
    oldest: float
    """How long the oldest one has waited since it was enqueued, or since its delay or the pause before its retry
    ended. In seconds.
    """

    @classmethod
    def _of(cls, found: Any) -> Backlog:
        return cls(found[0], found[1], found[2], found[3], found[4] / 1e6)


@dataclass(frozen=True)
class Batch(Data):
    """Tasks that were added together."""

    tasks: list[str]
    """Their ids, in the order of the payloads."""
    last: str | None
    """The id of the task that starts when all others have ended."""
    is_new: bool = False
    """Whether this call has added tasks. It has not if they were there with its `task_id`."""


@dataclass(frozen=True)
class BlockedTasks(Data):
    """The tasks of one kind and tenant that wait for one cause."""

    kind: str
    """Their kind."""
    tenant: str
    """Their tenant; empty if they have none."""
    tasks: int
    """The number of these tasks."""
    oldest: float
    """The wait of the oldest. In seconds."""
    oldest_task: str
    """The id of that task."""
    why: Why
    """Why it waits."""

    @classmethod
    def _of(cls, found: Any) -> BlockedTasks:
        return cls(found[0], found[1], found[2], found[3] / 1e6, found[4], Why(*found[5]))


@dataclass(frozen=True)
class BudgetInfo(Data):
    """A budget that is set."""

    name: str
    """Its name."""
    rate: int | None
    """The units in a period, for all tenants together."""
    tenant_rate: int | None
    """The units in a period, for each tenant."""
    period: float
    """The period. In seconds."""
    used: int
    """The units of the last period that count for `rate`, with the estimates that are not settled. It is 0 without
    that rate.
    """

    @classmethod
    def _of(cls, found: Any) -> BudgetInfo:
        return cls(found[0], found[1], found[2], found[3] / 1e6, found[4])


@dataclass(frozen=True)
class BulkResult(Data):
    """The result of a bulk change."""

    matched: int
    """How many tasks have matched in this call."""
    changed: int
    """How many of them were changed. The others had changed meanwhile, their unique name was taken, or their
    workflow had gone on without them.
    """
    scanned: int
    """How many tasks were looked at, with the earlier calls."""
    total: int
    """About how many there are to look at."""
    cursor: str | None
    """Where the next call goes on, if `scan` has stopped this one."""
    followers: int = 0
    """In a dry run, how many other tasks would be cancelled because they come `after` these. They count for
    `at_most`.
    """


@dataclass(frozen=True)
class ChannelPeer(Data):
    """A peer at the other end of a channel, or this one."""

    id: str
    """Its id, as events and announcements have it. A peer that is restarted has another one."""
    address: str
    """Where it listens."""
    live: bool
    """Whether its heartbeats arrive."""
    member: bool
    """Whether it is a member of the ring."""
    here: bool
    """Whether it is this peer."""


@dataclass(frozen=True)
class CheckpointInfo(Data):
    """A checkpoint of a task."""

    name: str
    """Its name."""
    kind: Literal["once", "sleep", "signal", "call", "first"]
    """What makes its value."""
    state: Literal["pending", "done", "failed", "cancelled", "timed_out"]
    """Whether it has its outcome, and which."""
    began: float | None
    """When it was first stored."""
    ended: float | None
    """When it got its outcome."""
    due: float | None
    """While it is pending: the end of its sleep, its time-out, or its next try."""
    failures: int
    """How often its function or its child has failed."""
    child: str | None
    """The id of its child task."""
    error: str | None
    """The error of its last failure."""
    value: bytes
    """Its value as it is stored; empty unless it is done."""


@dataclass(frozen=True)
class ConsumerInfo(Data):
    """A consumer of a group, as it has reported up to five seconds ago. One that has had no events reports nothing."""

    id: str
    """Its id."""
    host: str
    """The name of its machine or pod."""
    pid: int
    """The id of its process."""
    running: int
    """How many events its program works on."""
    pace: int
    """How many events it answers in a minute."""
    blocked_since: float | None
    """Since when its event loop is blocked, if it is."""
    dropped: int
    """How many events it has dropped, because they used up `max_deliver` and the group has no dead letter."""
    last_dropped: float | None = None
    """When it has dropped the last of them."""


@dataclass(frozen=True)
class Counted(Data, Generic[N]):
    """The result of a change of a counter."""

    revision: int
    """The revision of the write."""
    value: N
    """The new value of the counter."""


@dataclass(frozen=True)
class Decision(Data):
    """The answer of a limiter. A refusal is an answer, and no error."""

    allowed: bool
    """Whether the call may go ahead."""
    limit: int
    """The burst of the tightest limit."""
    remaining: int
    """How many tokens the key can still take now."""
    retry_after: float
    """How long until the same call would be allowed, rounded up to a millisecond; zero if it is allowed. In seconds."""
    reset_after: float
    """How long until the key has its whole burst again, rounded up to a millisecond. In seconds."""
    retry_after_seconds: int
    """The time to wait in whole seconds, rounded up: the value of the HTTP header Retry-After."""
    degraded: bool
    """Whether `when_down` has decided, because the peers that keep the key could not be reached."""

    def __bool__(self) -> bool:
        return self.allowed

    @classmethod
    def _of(cls, found: Any) -> Decision:
        return cls(found[0], found[1], found[2], found[3] / 1e6, found[4] / 1e6, found[5], found[6])


@dataclass(frozen=True)
class Deleted(Data):
    """The stream was deleted. What follows belongs to the new stream of that name."""

    kind: ClassVar[Literal["deleted"]] = "deleted"
    """The word that tells it from the other items of a loop."""


@dataclass(frozen=True)
class Durability(Data):
    """What the server promises about stored data. Of a cluster, each field is that of its weakest shard."""

    persistence: Literal["off", "unknown", "snapshots", "log", "synced_log"]
    """What is left after a restart."""
    replicas: int | None
    """How many replicas follow the primary; absent if the server does not tell."""
    confirmed_by: int
    """How many replicas have a write of this client before it returns: 0 without "confirm=replica"."""
    eviction: str | None = None
    """The server's "maxmemory-policy"; absent if it does not tell. Only "noeviction" keeps all data."""


@dataclass(frozen=True)
class Edited(Data):
    """The result of a change of a list or set."""

    revision: int
    """The revision of this write. If nothing changed, the revision of the local copy."""
    changed: bool
    """Whether anything changed."""
    len: int
    """How many items the list or set has now. If the local copy was loaded again during the write, later changes by
    others may be included.
    """


class Entry(Data, Generic[V]):
    """One key's value, with the revision that last changed it."""

    revision: int
    """The revision of the last change of this entry."""
    expires: float | None
    """When its time to live ends, by the engine's clock."""
    shape: Literal["plain", "list", "set"]
    """Whether the value is plain, a list or a set."""
    __slots__ = {
        "_value": "",
        "expires": """When its time to live ends, by the engine's clock.""",
        "revision": """The revision of the last change of this entry.""",
        "shape": """Whether the value is plain, a list or a set.""",
    }
    _names = "value revision expires shape"

    def __init__(
        self, value: Value[V], revision: int, expires: float | None, shape: Literal["plain", "list", "set"]
    ) -> None:
        self._value, self.revision, self.expires, self.shape = value, revision, expires, shape

    @property
    def value(self) -> V:
        """The value, decoded when it is first asked for; of a list a list, of a set a frozen set."""
        return self._value.decoded()


@dataclass(frozen=True)
class ErrorGroup(Data):
    """The tasks of one kind and state whose errors are alike."""

    kind: str
    """Their kind."""
    state: Literal[
        "queued",
        "delayed",
        "running",
        "retrying",
        "parked",
        "done",
        "dead",
        "cancelled",
        "waiting",
        "diverged",
    ]
    """Their state."""
    error_pattern: str
    """The first line of their errors and its cause, with "…" for what varies. A filter takes it as `error_pattern`."""
    tasks: int
    """The number of these tasks."""
    latest_task: str
    """The id of the one that has failed last."""
    latest: float | None = None
    """When that has ended, or was last started."""


@dataclass(frozen=True)
class Finding(Data):
    """The result of checking one setting of one server."""

    server: str
    """The server's address."""
    subject: str
    """What was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the server refuses
    them, and "shard" if it does not answer. Of a SQLite file: "persistence", "disk" and "writes". Of Postgres:
    "version", "persistence", "replicas", "vacuum", "notifications", "isolation", "requests" and "rights";
    "writes" and "once" if they have a fault.
    """
    severity: Literal["ok", "unknown", "warning", "danger"]
    """How bad it is."""
    message: str
    """What was found, as a sentence."""
    remedy: str
    """What to change; empty if nothing."""


@dataclass(frozen=True)
class Gap(Data):
    """Events that are not available any more."""

    kind: ClassVar[Literal["gap"]] = "gap"
    """The word that tells it from the other items of a loop."""
    first_missing: str
    """The first of them."""
    next: str
    """The first event after them."""
    count: int
    """How many events are missing."""


@dataclass(frozen=True)
class GroupDetails(Data):
    """The options and the position of a consumer group."""

    name: str
    """Its name."""
    topics: list[str]
    """Patterns of the topics that it reads; none for all."""
    order: str
    """Which events come in order: "none", "key" or "total"."""
    partitions: int
    """Into how many partitions the keys are divided; 1 without order by key."""
    ack_wait: float
    """How long a consumer may take to acknowledge an event. In seconds."""
    backoff: list[float]
    """The pauses before the second, third … delivery. In seconds."""
    max_deliver: int
    """How often an event is delivered at most; 0 means no limit."""
    dead_letter: str | None
    """The stream that gets events that are given up."""
    paused: bool
    """Whether it is paused."""
    position: str
    """Up to which event it has settled all. With parts, its number counts over all of them, and it is not the id of
    an event.
    """
    causes: list[Why] = field(default_factory=list)
    """Each cause for which its events wait, with their number; the first to remove comes first."""
    oldest: float = 0.0
    """How long ago the oldest event that it has not settled was published. In seconds."""
    consumers: list[ConsumerInfo] = field(default_factory=list)
    """Its living consumers."""

    @classmethod
    def _of(cls, found: Any) -> GroupDetails:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            found[4] / 1e6,
            [each / 1e6 for each in found[5]],
            found[6],
            found[7],
            found[8],
            found[9],
            [Why(*each) for each in found[10]],
            found[11] / 1e6,
            [ConsumerInfo(*each) for each in found[12]],
        )


@dataclass(frozen=True)
class GroupInfo(Data):
    """The state of a consumer group."""

    name: str
    """Its name."""
    lag: int
    """How many events no consumer has taken yet."""
    pending: int
    """How many events consumers have taken and not acknowledged."""
    oldest_pending: float | None
    """For how long the oldest of these has been with its consumer; nothing if there is none. In seconds."""
    consumers: int
    """How many consumers it has: those with a heartbeat within their lease."""

    @classmethod
    def _of(cls, found: Any) -> GroupInfo:
        return cls(found[0], found[1], found[2], None if found[3] is None else found[3] / 1e6, found[4])


@dataclass(frozen=True)
class GroupSample(Data):
    """The numbers of a consumer group at one moment."""

    at: float | None
    """The moment."""
    published_total: int
    """How many events were ever published to the stream."""
    lag: int
    """How many events no consumer had taken."""
    pending: int
    """How many were taken and not settled."""
    longest_held: float
    """The longest time for which a consumer had held one of these. In seconds."""

    @classmethod
    def _of(cls, found: Any) -> GroupSample:
        return cls(found[0], found[1], found[2], found[3], found[4] / 1e6)


@dataclass(frozen=True)
class Kept(Data):
    """The result of a write to a store."""

    version: str
    """The version that the write has given to the key."""
    acks: int
    """How many of the peers that keep the key have acknowledged the write. The others get it soon."""
    hinted: int
    """How many other peers keep it for peers that did not answer."""
    strong: bool
    """Whether the write has asked for a majority of the peers that keep the key, and has reached it without hints.
    Then every later read from a majority sees it.
    """


@dataclass(frozen=True)
class KindInfo(Data):
    """How many tasks of a kind are in each state, and totals that only rise."""

    kind: str
    """The kind."""
    queued: int
    """How many wait for a worker, their key, a limit or other tasks."""
    delayed: int
    """How many wait for the end of their delay."""
    running: int
    """How many run."""
    retrying: int
    """How many wait for a retry."""
    parked: int
    """How many are parked."""
    done: int
    """How many are done and still kept."""
    dead: int
    """How many dead letters are kept."""
    cancelled: int
    """How many are cancelled and still kept."""
    enqueued_total: int
    """How many were ever enqueued."""
    started_total: int
    """How many attempts have started."""
    done_total: int
    """How many tasks have succeeded."""
    failed_total: int
    """How many attempts have failed."""
    crashed_total: int
    """How many attempts have ended by the death of their worker."""
    dead_total: int
    """How many tasks were given up as dead letters."""
    oldest: float
    """The longest wait of a task that is due, or on a dead worker. In seconds."""
    oldest_task: str | None
    """The id of that task; if none is due, of one that waits for other tasks."""
    waiting: int = 0
    """How many are suspended: they sleep, or wait for a signal or a child task."""
    oldest_running: float = 0.0
    """How long its oldest running task has run. Residents do not count. In seconds."""
    oldest_running_task: str | None = None
    """The id of that task; if some hang, of the oldest of those."""
    hung: int = 0
    """How many running tasks seem to hang: they are silent for far longer than others have taken."""
    recent_failures: int = 0
    """How many of `recent_runs` have failed."""
    recent_runs: int = 0
    """The last runs, up to 32, of each worker on which one has failed within ten minutes."""

    @classmethod
    def _of(cls, found: Any) -> KindInfo:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            found[4],
            found[5],
            found[6],
            found[7],
            found[8],
            found[9],
            found[10],
            found[11],
            found[12],
            found[13],
            found[14],
            found[15] / 1e6,
            found[16],
            found[17],
            found[18] / 1e6,
            found[19],
            found[20],
            found[21],
            found[22],
        )


@dataclass(frozen=True)
class LimitInfo(Data):
    """A limit or a pause that is set. Without a tenant, a kind and a key it is that of the pool."""

    tenant: str | None
    """The tenant that it applies to."""
    kind: str | None
    """The kind that it applies to."""
    key: str | None
    """The key that it applies to."""
    running: int | None
    """How many may run at the same time."""
    waiting: int | None
    """How many may wait."""
    rate: int | None
    """How many may start in each period."""
    period: float | None
    """The period of the rate. In seconds."""
    burst: int | None
    """How many may start at once under the rate."""
    share: int
    """The share of a tenant."""
    paused: bool
    """Whether nothing may start."""
    running_now: int
    """How many running tasks it counts now."""
    waiting_now: int
    """How many waiting tasks it counts now."""
    held_until: float | None = None
    """Until when a handler has put it on hold."""

    @classmethod
    def _of(cls, found: Any) -> LimitInfo:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            found[4],
            found[5],
            None if found[6] is None else found[6] / 1e6,
            found[7],
            found[8],
            found[9],
            found[10],
            found[11],
            found[12],
        )


@dataclass(frozen=True)
class Listing(Data):
    """The maps, streams and pools of an engine."""

    objects: list[ObjectInfo]
    """The objects, by scope and name."""
    unreachable: list[str]
    """The addresses of a cluster's primaries that did not answer. Their objects are missing from the list."""

    @classmethod
    def _of(cls, found: Any) -> Listing:
        return cls([ObjectInfo(*each) for each in found[0]], found[1])


@dataclass(frozen=True)
class LogLine(Data):
    """A line of a task's log."""

    at: float | None
    """When it was written."""
    attempt: int
    """The number of the attempt that has written it."""
    text: str
    """Its text."""


@dataclass(frozen=True)
class MapEntry(Data):
    """A key of a map with its stored bytes, which no codec has decoded."""

    key: str
    """The key."""
    value: bytes
    """The value; empty for a list or set."""
    items: list[bytes]
    """The items of a list or set."""
    revision: int
    """The revision of its last change."""
    expires: float | None = None
    """When its time to live ends."""


@dataclass(frozen=True)
class MapInfo(Data):
    """The state of a map at its engine."""

    codec: str
    """The name of the codec of its values."""
    keys: int
    """How many keys it has. Expired keys count until they are removed."""
    position: str
    """Its last change, as "generation-revision"."""
    ttl: float | None = None
    """The time to live of the whole map, if it has a fixed one. In seconds."""
    sliding_ttl: float | None = None
    """Its time to live, if each write renews it. In seconds."""
    expires: float | None = None
    """When its time to live ends."""
    log_len: int = 0
    """How many entries its log keeps."""

    @classmethod
    def _of(cls, found: Any) -> MapInfo:
        return cls(
            found[0],
            found[1],
            found[2],
            None if found[3] is None else found[3] / 1e6,
            None if found[4] is None else found[4] / 1e6,
            found[5],
            found[6],
        )


@dataclass(frozen=True)
class MapPage(Data):
    """A page of the entries of a map."""

    entries: list[MapEntry]
    """The entries, sorted by key within the page. A page may be empty although more follow."""
    cursor: str | None = None
    """Where the next page begins; absent after the last one."""

    @classmethod
    def _of(cls, found: Any) -> MapPage:
        return cls([MapEntry(*each) for each in found[0]], found[1])


@dataclass(frozen=True)
class MemberInfo(Data):
    """A peer of a ring."""

    address: str
    """Where it can be reached."""
    live: bool
    """Whether it has sent a heartbeat in the last two seconds."""
    partitions: int
    """For how many partitions it keeps a copy."""
    leaving: bool = False
    """Whether it is leaving the ring."""
    keys: int = 0
    """How many keys it keeps. Members tell this figure and those below to clients: a peer has 0 for others, except
    in `incoming`.
    """
    bytes: int = 0
    """About how many bytes of memory they take."""
    hints: int = 0
    """How many of them it keeps for other peers."""
    incoming: int = 0
    """How many partitions it still has to get."""
    outgoing: int = 0
    """How many partitions it still has to hand over."""


@dataclass(frozen=True)
class ObjectInfo(Data):
    """A map, stream or pool that exists."""

    scope: str
    """Its scope: its own name, if it was opened without one."""
    name: str
    """Its name in the scope."""
    kind: Literal["map", "stream", "pool"]
    """Which primitive it is."""


@dataclass(frozen=True)
class OutputItem(Data):
    """A chunk of a task's output, or the order to discard chunks."""

    text: str
    """The text of the chunk; empty for a discard."""
    is_discard: bool
    """Whether the chunks from `index` on do not count any more. A reader drops them, and keeps those before."""
    index: int
    """The place of the chunk in the output, from 0."""
    step: str | None
    """The name of the step that has written the chunk, if it was inside one."""
    cursor: str
    """Where to go on reading behind this item, in any process."""


@dataclass(frozen=True)
class Owners(Data):
    """The peers that keep a key."""

    peers: list[str]
    """Their addresses."""
    here: bool
    """Whether this peer is one of them: then it can answer without asking others."""
    partition: int
    """The number of their partition."""
    previous: list[str] = field(default_factory=list)
    """While the partition is handed over, the addresses of its old owners; else none."""


@dataclass(frozen=True)
class PendingEvent(Data):
    """An event that a group has taken and not settled."""

    id: str
    """Its id."""
    topic: str
    """Its topic; empty if the event was trimmed or removed."""
    key: str | None
    """Its ordering key."""
    consumer: str | None
    """The consumer that works on it or has prefetched it; absent while it waits for its next delivery."""
    error: str | None
    """The first line of the error of its last failed handler. Beyond 16 different errors, it says that the text is
    not kept.
    """
    deliveries: int
    """How often it has been delivered."""
    age: float
    """How long ago it was published. In seconds."""
    held: float | None
    """For how long its consumer has had it. In seconds."""
    due: float | None = None
    """When its backoff ends."""

    @classmethod
    def _of(cls, found: Any) -> PendingEvent:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            found[4],
            found[5],
            found[6] / 1e6,
            None if found[7] is None else found[7] / 1e6,
            found[8],
        )


@dataclass(frozen=True)
class PoolInfo(Data):
    """The settings and the numbers of a pool."""

    codec: str
    """The name of the codec that it was created with."""
    slots: int
    """Into how many slots its keys are divided."""
    lease: float
    """How long a worker keeps its tasks without a heartbeat. In seconds."""
    paused: bool
    """Whether the whole pool is paused."""
    kinds: list[KindInfo]
    """Each kind that has ever had a task, sorted by name."""
    waiting: list[WaitingTasks] = field(default_factory=list)
    """The tasks that are suspended, by kind, group and version."""
    blocked: list[BlockedTasks] = field(default_factory=list)
    """The tasks that are due or follow others, by kind, tenant and cause. Those that have waited longest are first."""
    unexamined: int = 0
    """How many tasks `blocked` and the ages may leave out. It is 0 unless more than 10,000 run, or wait for their
    key, for other tasks, for a timer or among other priorities.
    """
    on_dead_backlog: int = 0
    """How many dead letters have waited for over a minute for `on_dead`. That needs a worker of release 0.4.0 or
    later.
    """
    parts: int = 0
    """Into how many parts it is divided."""

    @classmethod
    def _of(cls, found: Any) -> PoolInfo:
        return cls(
            found[0],
            found[1],
            found[2] / 1e6,
            found[3],
            [KindInfo._of(each) for each in found[4]],
            [WaitingTasks(*each) for each in found[5]],
            [BlockedTasks._of(each) for each in found[6]],
            found[7],
            found[8],
            found[9],
        )


@dataclass(frozen=True)
class PoolSample(Data):
    """The numbers of a pool at one moment, summed over its kinds."""

    at: float | None
    """The moment."""
    queued: int
    """The number of queued tasks."""
    running: int
    """The number of running tasks."""
    retrying: int
    """The number of tasks that waited for a retry."""
    oldest: float
    """The longest wait. In seconds."""
    enqueued_total: int
    """How many tasks were ever enqueued."""
    done_total: int
    """How many have succeeded."""
    failed_total: int
    """How many attempts have failed."""
    crashed_total: int
    """How many attempts have ended by the death of their worker."""

    @classmethod
    def _of(cls, found: Any) -> PoolSample:
        return cls(
            found[0], found[1], found[2], found[3], found[4] / 1e6, found[5], found[6], found[7], found[8]
        )


@dataclass(frozen=True)
class Published(Data):
    """The result of publishing an event."""

    id: str | None
    """The id of the event; `None` if it is delayed and has no number yet."""
    duplicate: bool
    """Whether the stream already had an event with this `dedup_id`; then nothing was published."""

    @property
    def seq(self) -> int | None:
        """Its number in this life of the stream, as `expect_last` takes it."""
        return None if self.id is None else int(self.id.rpartition("-")[2])


@dataclass(frozen=True)
class Reconciled(Data):
    """Which residents were started and stopped."""

    started: list[str]
    """The keys whose residents were started."""
    stopped: list[str]
    """The keys whose residents were told to stop."""
    skipped: list[str] = field(default_factory=list)
    """The keys that were not started, because their resident is still stopping or is of another kind. Call again
    later.
    """


@dataclass(frozen=True)
class Redriven(Data):
    """The result of sending dead letters again."""

    sent: int
    """How many the group gets again. They have left the dead-letter stream."""
    gone: int
    """How many stay there, because their events were trimmed or removed. Those can only be published again, to all
    groups.
    """
    more: bool
    """Whether there are more than the call was allowed to send."""


@dataclass(frozen=True)
class ResumePlan(Data):
    """What a [resume](crate::pool::Task::resume_with) would do, by the names of checkpoints."""

    retried: list[str]
    """The steps and children that have failed, and run again."""
    repeated: list[str]
    """Those that may have had their effect, and run again because they are forgotten."""
    obstacle: str | None
    """Why the task will fail in the same way, unless its code has changed; and what to do instead."""
    risk: str | None = None
    """Why the task as a whole may repeat an effect."""


@dataclass(frozen=True)
class RingEvent(Data):
    """A change in a ring, as one peer has seen it."""

    number: int
    """Its number on this peer, from 1 on."""
    kind: Literal["joined", "suspected", "healed", "left", "moved"]
    """What has happened."""
    address: str | None
    """The address of the member; nothing if partitions have moved."""
    reason: str | None
    """Why a member has `left`."""
    lost: list[int]
    """The partitions whose keys may be lost, because most of their owners were. An event has them before a read can
    miss such a key, and `moved` has them when the hand-over has ended. `owners` tells the partition of a key.
    """
    at: float | None = None
    """When this peer has seen it, in milliseconds since 1970."""

    @classmethod
    def _of(cls, found: Any) -> RingEvent:
        return cls(found[0], found[1], found[2], found[3], found[4], found[5])


@dataclass(frozen=True)
class RingStatus(Data):
    """The state of a ring, as this peer knows it."""

    members: list[MemberInfo]
    """The peers, by their addresses."""
    ready: bool
    """Whether it is safe to stop the next peer: every member is there and has all data that it should have, and none
    is leaving.
    """
    keys: int
    """How many keys this peer keeps."""
    bytes: int
    """About how many bytes of memory they take."""
    hints: int
    """How many of them it keeps for other peers, until those confirm that they have them."""
    incoming: int
    """How many partitions it still has to get from other peers."""
    outgoing: int
    """How many partitions it still has to hand over. This shows the progress while it leaves."""
    transferred: int
    """How many keys it has got by hand-over since it joined."""
    repaired: int
    """How many missed writes it has got from hints and by anti-entropy since it joined."""
    waiting_for: list[str]
    """The addresses of members that have been silent for 30 seconds, and without which the ring cannot go on for
    some keys or for all. Reconnect or restart them, or declare them lost.
    """
    ignored: int
    """How many messages it has ignored since it joined, because the clock of their sender is too far from its own."""
    lag: float
    """The longest delay of its work in the last minute or two, because the process was busy or stopped. From a
    second on, others may suspect it. In seconds.
    """
    serving: bool
    """Whether this peer serves calls: it has not left, and hears most members or most owners of some key. It stays
    true during hand-overs, so use it for a readiness probe.
    """
    problems: list[str]
    """What is wrong at the moment, in sentences: what the ring waits for and the cure, errors of discovery, peers
    that can be reached in one direction only, full peers, and settings that differ from those of the ring.
    """
    evicted: int
    """How many keys this peer has evicted since it joined."""
    protocol: int
    """The version of the protocol that all members speak. It rises when the last peer was upgraded."""
    began: int
    """When the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers had
    stopped without a `data_dir`, and the data is gone.
    """

    @classmethod
    def _of(cls, found: Any) -> RingStatus:
        return cls(
            [MemberInfo(*each) for each in found[0]],
            found[1],
            found[2],
            found[3],
            found[4],
            found[5],
            found[6],
            found[7],
            found[8],
            found[9],
            found[10],
            found[11] / 1e6,
            found[12],
            found[13],
            found[14],
            found[15],
            found[16],
        )


@dataclass(frozen=True)
class ScheduleInfo(Data):
    """The state of a schedule."""

    name: str
    """Its name."""
    kind: str
    """The kind of its tasks."""
    tenant: str
    """Its tenant; empty if it has none."""
    next: float | None
    """When it adds the next task."""
    last: str | None
    """The id of its last task."""
    missed: int
    """How many tasks were skipped."""
    paused: bool
    """Whether it is paused."""
    cron: str | None = None
    """Its cron expression. A schedule of an earlier release has none until it is declared again."""
    every: float | None = None
    """Its period, if it has one instead. In seconds."""
    zone: str = ""
    """Its time zone; empty for UTC."""
    declared_by: str = ""
    """The application that has declared it; empty if it has named none."""

    @classmethod
    def _of(cls, found: Any) -> ScheduleInfo:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            found[4],
            found[5],
            found[6],
            found[7],
            None if found[8] is None else found[8] / 1e6,
            found[9],
            found[10],
        )


@dataclass(frozen=True)
class ScheduleRun(Data):
    """How a run of a schedule has ended."""

    task: str
    """The id of its task."""
    state: Literal[
        "queued",
        "delayed",
        "running",
        "retrying",
        "parked",
        "done",
        "dead",
        "cancelled",
        "waiting",
        "diverged",
    ]
    """The state of that: done, dead, parked or cancelled."""
    ended: float | None = None
    """When it got that state."""


@dataclass(frozen=True)
class SeekPreview(Data):
    """The effect that a seek would have."""

    dropped: int
    """The number of unsettled events that the group would never get."""
    repeated: int
    """The number of settled events that it would get again."""
    is_exact: bool
    """Whether these numbers are exact. With topics, or with order by key, they are upper bounds."""
    position: str
    """The place that they are for. Seek behind it, so that events which are published meanwhile do not move that
    place. With parts it is only a count, which a seek refuses.
    """


@dataclass(frozen=True)
class Sent(Data):
    """The result of a publish on a ring."""

    peers: int
    """To how many peers the message was sent."""
    silent: int
    """How many peers have a subscriber for it and are silent."""
    subscribers: int
    """How many subscribers it is for."""


@dataclass(frozen=True)
class ServeCounts(Data):
    """How many events are being processed, were done, and failed."""

    running: int
    """How many handlers are running."""
    done: int
    """How many handlers have succeeded."""
    failed: int
    """How many handlers have failed."""
    abandoned: int
    """How many handlers ended too late: they were no longer waited for, or another consumer had the event."""
    blocked: int
    """How often a handler has blocked its event loop for over a second; not in Rust."""


@dataclass(frozen=True)
class SetResult(Data):
    """How a key was set together with others."""

    key: str
    """The key."""
    version: str | None
    """The version that the write has given to the key; nothing if it has failed."""
    error: str | None
    """Why it has failed; nothing if it has not."""
    maybe_applied: bool
    """Whether the write may have been applied although it has failed."""


@dataclass(frozen=True)
class Statement(Data):
    """A statement of SQL for a transaction of your own, on the database of a "postgres://" client. Nothing happens
    until that commits.
    """

    sql: str
    """Its text, with "$1" for its one parameter. Some drivers want "?" or "%s" there."""
    parameter: str
    """That parameter, a text."""
    task_id: str
    """The id of its task; empty for an event."""


@dataclass(frozen=True, eq=False)
class Status(Data, Unpackable):
    """Whether a map's local copy is up to date."""

    state: Literal["live", "stale", "resyncing", "closed"]
    """The state of the local copy."""
    since: float | None = None
    """When it became stale, by the local clock."""


class StoreEntry(Data, Generic[V]):
    """The value of a key, and what it takes to change it only if nobody else has."""

    key: str
    """The key."""
    shape: Literal["plain", "list", "set"]
    """How the value is read."""
    version: str
    """The version of the key: another one after each write. Give it as `if_version`."""
    expires: float | None
    """When the value expires."""
    __slots__ = {
        "_value": "",
        "expires": """When the value expires.""",
        "key": """The key.""",
        "shape": """How the value is read.""",
        "version": """The version of the key: another one after each write. Give it as `if_version`.""",
    }
    _names = "key value shape version expires"

    def __init__(
        self,
        key: str,
        value: Value[V],
        shape: Literal["plain", "list", "set"],
        version: str,
        expires: float | None,
    ) -> None:
        self.key, self._value, self.shape, self.version, self.expires = key, value, shape, version, expires

    @property
    def value(self) -> V:
        """The value, decoded when it is first asked for; of a list a list, of a set a frozen set."""
        return self._value.decoded()


@dataclass(frozen=True)
class StoredEvent(Data):
    """An event with its stored bytes, which no codec has decoded."""

    id: str
    """Its id."""
    at: float | None
    """When it was published."""
    topic: str
    """Its topic."""
    key: str | None
    """Its ordering key."""
    headers: dict[str, bytes]
    """Its headers."""
    payload: bytes
    """Its payload."""

    @classmethod
    def _of(cls, found: Any) -> StoredEvent:
        return cls(found[0], found[1], found[2], found[3], dict(found[4]), found[5])


@dataclass(frozen=True)
class StreamInfo(Data):
    """The state of a stream."""

    len: int
    """How many events it contains."""
    bytes: int
    """How many bytes they take."""
    first: str | None
    """The first event that it still contains. With parts, its number counts over all of them, and it is not the id
    of an event.
    """
    last: str | None
    """The last event that was published. With parts, its number counts over all of them, and it is not the id of an
    event.
    """
    groups: list[GroupInfo]
    """Its groups, by name."""
    max_len: int = 0
    """How many events it keeps."""
    max_bytes: int = 0
    """How many bytes of events it keeps."""
    max_age: float | None = None
    """How long it keeps events; nothing if that is not limited. In seconds."""
    when_behind: Literal["keep", "skip", "reject"] | None = None
    """What happens to events that a group has not acknowledged. If it was never given, they are kept until
    `max_age`.
    """
    ttl: float | None = None
    """Its time to live, if it has a fixed one. In seconds."""
    sliding_ttl: float | None = None
    """Its time to live, if each publish renews it. In seconds."""
    expires: float | None = None
    """When its time to live ends."""
    parts: int = 0
    """The number of its parts."""

    @classmethod
    def _of(cls, found: Any) -> StreamInfo:
        return cls(
            found[0],
            found[1],
            found[2],
            found[3],
            [GroupInfo._of(each) for each in found[4]],
            found[5],
            found[6],
            None if found[7] is None else found[7] / 1e6,
            found[8],
            None if found[9] is None else found[9] / 1e6,
            None if found[10] is None else found[10] / 1e6,
            found[11],
            found[12],
        )


@dataclass(frozen=True)
class TaskCount(Data):
    """How many tasks a tenant or a kind has."""

    tenant: str | None
    """The tenant; nothing for a kind."""
    kind: str | None
    """The kind; nothing for a tenant."""
    waiting: int
    """How many wait, including those that wait for a retry."""
    running: int
    """How many run."""


@dataclass(frozen=True)
class TaskInfo(Data):
    """The state of a task."""

    id: str
    """Its id, the same in all programs."""
    kind: str
    """Its kind."""
    version: int
    """The version of its payload."""
    key: str | None
    """Its key, if it has one."""
    tenant: str
    """Its tenant; empty if it has none."""
    state: Literal[
        "queued",
        "delayed",
        "running",
        "retrying",
        "parked",
        "done",
        "dead",
        "cancelled",
        "waiting",
        "diverged",
    ]
    """Whether it waits, runs or has ended, and how."""
    unserved: bool
    """Whether it waits, and no worker of its group has a handler for its kind and version."""
    starts: int
    """How often it was started."""
    failures: int
    """How often it has failed."""
    crashes: int
    """How often its worker died while it ran; for a resident, since it handled messages last."""
    error: str | None
    """Why it is a dead letter, or cannot start because a task before it is dead; otherwise the error of its last
    failure.
    """
    progress: str
    """The progress that its handler has reported."""
    priority: int = 0
    """Its priority."""
    worker: str | None = None
    """The id of the worker that runs it, or has done it."""
    enqueued: float | None = None
    """When it was enqueued."""
    due: float | None = None
    """When its delay, its sleep or the pause before its retry ends, while it waits for that."""
    started: float | None = None
    """When it was last started."""
    ended: float | None = None
    """When it has ended, or was parked."""
    size: int = 0
    """About how many bytes its payload has, or had."""
    cancelling: bool = False
    """Whether it was cancelled, and its handler has not returned yet."""
    parent: str | None = None
    """The id of the task that has started it as a child, or for whose death it was added."""


@dataclass(frozen=True)
class TaskLog(Data):
    """The lines that the handlers of a task have written."""

    lines: list[LogLine]
    """The newest lines, oldest first."""
    dropped: int
    """The number of older lines that were dropped."""

    @classmethod
    def _of(cls, found: Any) -> TaskLog:
        return cls([LogLine(*each) for each in found[0]], found[1])


@dataclass(frozen=True)
class TaskPage(Data):
    """Some tasks of a search or of the feed."""

    tasks: list[TaskInfo]
    """The tasks."""
    cursor: str | None
    """Where the next call goes on; nothing at the end of a search."""
    scanned: int
    """How many tasks the search has looked at, with its earlier calls."""
    total: int
    """About how many it has to look at in all."""
    caveat: str | None = None
    """Which tasks the filter cannot find, if there are such."""

    @classmethod
    def _of(cls, found: Any) -> TaskPage:
        return cls([TaskInfo(*each) for each in found[0]], found[1], found[2], found[3], found[4])


@dataclass(frozen=True)
class Transfer(Data):
    """The result of an export or an import."""

    objects: list[ObjectInfo]
    """The objects that were copied."""
    bytes: int
    """The size of the export in bytes."""
    changed: list[ObjectInfo]
    """The objects that changed during the export. Their copies may mix older and newer data."""
    keys: int
    """How many keys its maps have."""
    events: int
    """How many events its streams have, delayed ones included."""
    tasks: int
    """How many tasks its pools have, in any state."""

    @classmethod
    def _of(cls, found: Any) -> Transfer:
        return cls(
            [ObjectInfo(*each) for each in found[0]],
            found[1],
            [ObjectInfo(*each) for each in found[2]],
            found[3],
            found[4],
            found[5],
        )


@dataclass(frozen=True)
class TxnDone(Data):
    """The result of a transaction."""

    revision: int
    """The revision of the whole transaction. If nothing changed, the revision of the local copy."""
    matched: bool
    """Whether all conditions held. If not, the operations after `otherwise` were done."""
    changed: bool
    """Whether anything changed."""


@dataclass(frozen=True)
class WaitingTasks(Data):
    """The suspended tasks of one kind, group and version."""

    kind: str
    """Their kind."""
    group: str
    """The group of workers that has run them."""
    version: int
    """The version of their payload."""
    tasks: int
    """How many they are."""
    unserved: bool
    """Whether no worker of that group would take them if they woke now."""


@dataclass(frozen=True)
class Why(Data):
    """Why a task or an event waits, and what would end the wait."""

    cause: Literal[
        "nothing",
        "running",
        "delay",
        "backoff",
        "given_up",
        "predecessor",
        "key",
        "paused",
        "running_limit",
        "rate_limit",
        "no_worker",
        "worker_lost",
        "busy",
        "completion",
        "sleep",
        "signal",
        "child",
        "hung",
        "worker_stuck",
        "diverged",
        "budget",
        "hold",
    ]
    """The cause."""
    reason: str
    """The cause as a sentence, with its names and numbers."""
    remedy: str
    """What would end the wait; empty if there is nothing to do."""
    subject: str | None
    """What it waits for: the id of a task, an event or a worker, the name of a checkpoint, or a limit such as
    "kind:send", "tenant:acme", "budget:gpt" or "pool".
    """
    count: int | None
    """How many are ahead of it, or how many the limit counts now."""
    limit: int | None
    """How many the limit allows, or how many the workers can run at once."""
    until: float | None = None
    """When the cause ends by itself."""


@dataclass(frozen=True)
class WorkerInfo(Data):
    """A worker of a pool, in any program."""

    id: str
    """Its id."""
    kinds: list[str]
    """The kinds of tasks that it has handlers for."""
    group: str
    """The group of workers that it belongs to."""
    slots: int
    """How many slots of keys it has, for the kind that gives it the most."""
    weight: int
    """Its share of the tasks, relative to the other workers."""
    leaving: bool
    """Whether it is closing."""
    host: str = ""
    """The name of its machine or pod."""
    pid: int = 0
    """The id of its process."""
    version: str = ""
    """Its release of Ponos."""
    concurrency: int = 0
    """How many tasks it can run at once."""
    running: int = 0
    """How many tasks and residents it runs."""
    started: float | None = None
    """When it joined."""
    blocked_since: float | None = None
    """Since when its event loop is blocked, if it is."""


class Written(Data, Generic[V]):
    """The result of a write."""

    revision: int
    """The revision of this write. If nothing changed, the revision of the local copy."""
    changed: bool
    """Whether anything changed."""
    __slots__ = {
        "_previous": "",
        "changed": """Whether anything changed.""",
        "revision": """The revision of this write. If nothing changed, the revision of the local copy.""",
    }
    _names = "revision changed previous"

    def __init__(self, revision: int, changed: bool, previous: Value[V] | None) -> None:
        self.revision, self.changed, self._previous = revision, changed, previous

    @property
    def previous(self) -> V | None:
        """The value before the write, if there was one. In one rare case it is unknown and also `None`: when the local
        copy was loaded again during the write, which watchers see as `Resynced`. It is decoded when it is first asked
        for.
        """
        return None if self._previous is None else self._previous.decoded()


class ChannelMessage(Data, Generic[V]):
    """A message has arrived."""

    kind: ClassVar[Literal["message"]] = "message"
    """The word that tells it from the other items of a loop."""
    __match_args__ = (
        "peer",
        "payload",
    )
    peer: str
    """The id of the peer."""
    __slots__ = {
        "_payload": "",
        "peer": """The id of the peer.""",
    }
    _names = "peer payload"

    def __init__(self, peer: str, payload: Value[V]) -> None:
        self.peer, self._payload = peer, payload

    @property
    def payload(self) -> V:
        """The payload of the message. It is decoded when it is first asked for."""
        return self._payload.decoded()


@dataclass(frozen=True)
class ChannelGap(Data):
    """Messages of a peer were lost at this place."""

    kind: ClassVar[Literal["gap"]] = "gap"
    """The word that tells it from the other items of a loop."""
    peer: str
    """The id of the peer."""
    count: int | None = None
    """How many messages were lost; nothing if that is unknown."""


class ChannelAnnounced(Data, Generic[V]):
    """A peer has announced a value, or changed it."""

    kind: ClassVar[Literal["announced"]] = "announced"
    """The word that tells it from the other items of a loop."""
    __match_args__ = (
        "peer",
        "name",
        "value",
    )
    peer: str
    """The id of the peer."""
    name: str
    """The name of the announcement."""
    __slots__ = {
        "_value": "",
        "name": """The name of the announcement.""",
        "peer": """The id of the peer.""",
    }
    _names = "peer name value"

    def __init__(self, peer: str, name: str, value: Value[V]) -> None:
        self.peer, self.name, self._value = peer, name, value

    @property
    def value(self) -> V:
        """The announced value. It is decoded when it is first asked for."""
        return self._value.decoded()


@dataclass(frozen=True)
class ChannelWithdrawn(Data):
    """An announcement has ended."""

    kind: ClassVar[Literal["withdrawn"]] = "withdrawn"
    """The word that tells it from the other items of a loop."""
    peer: str
    """The id of the peer."""
    name: str
    """The name of the announcement."""


@dataclass(frozen=True)
class ChannelUp(Data):
    """A peer is live, for the first time or again."""

    kind: ClassVar[Literal["up"]] = "up"
    """The word that tells it from the other items of a loop."""
    peer: str
    """The id of the peer."""


@dataclass(frozen=True)
class ChannelDown(Data):
    """A peer has become silent. It may come back; if it has died, its last messages may be lost."""

    kind: ClassVar[Literal["down"]] = "down"
    """The word that tells it from the other items of a loop."""
    peer: str
    """The id of the peer."""


@dataclass(frozen=True)
class ChannelLeft(Data):
    """A peer is gone for good, with its announcements."""

    kind: ClassVar[Literal["left"]] = "left"
    """The word that tells it from the other items of a loop."""
    peer: str
    """The id of the peer."""


@dataclass(frozen=True)
class ChannelReset(Data):
    """Events were lost. Forget all peers and announcements: the current ones follow."""

    kind: ClassVar[Literal["reset"]] = "reset"
    """The word that tells it from the other items of a loop."""


ChannelEvent: TypeAlias = (
    ChannelMessage[V]
    | ChannelGap
    | ChannelAnnounced[V]
    | ChannelWithdrawn
    | ChannelUp
    | ChannelDown
    | ChannelLeft
    | ChannelReset
)
"""An event of a channel."""

_CHANNEL_EVENTS: dict[str, Callable[..., ChannelEvent[Any]]] = {
    "message": ChannelMessage,
    "gap": ChannelGap,
    "announced": ChannelAnnounced,
    "withdrawn": ChannelWithdrawn,
    "up": ChannelUp,
    "down": ChannelDown,
    "left": ChannelLeft,
    "reset": ChannelReset,
}


def channel_event(found: Any) -> ChannelEvent[Any]:
    """Reads one as the core sends it."""
    return _CHANNEL_EVENTS[found[0]](*found[1:])


class TopicMessage(Data, Generic[V]):
    """A published message."""

    kind: ClassVar[Literal["message"]] = "message"
    """The word that tells it from the other items of a loop."""
    __match_args__ = (
        "topic",
        "payload",
    )
    topic: str
    """The topic of the message."""
    __slots__ = {
        "_payload": "",
        "topic": """The topic of the message.""",
    }
    _names = "topic payload"

    def __init__(self, topic: str, payload: Value[V]) -> None:
        self.topic, self._payload = topic, payload

    @property
    def payload(self) -> V:
        """The payload of the message. It is decoded when it is first asked for."""
        return self._payload.decoded()


@dataclass(frozen=True)
class TopicGap(Data):
    """Messages were lost at this place, or may have been."""

    kind: ClassVar[Literal["gap"]] = "gap"
    """The word that tells it from the other items of a loop."""
    count: int | None = None
    """How many messages were lost; nothing if that is unknown."""


TopicEvent: TypeAlias = TopicMessage[V] | TopicGap
"""An event of a subscription: a message, or a gap in place of lost ones."""

_TOPIC_EVENTS: dict[str, Callable[..., TopicEvent[Any]]] = {
    "message": TopicMessage,
    "gap": TopicGap,
}


def topic_event(found: Any) -> TopicEvent[Any]:
    """Reads one as the core sends it."""
    return _TOPIC_EVENTS[found[0]](*found[1:])


@dataclass(frozen=True)
class Message(Generic[V]):
    """An event of a batch or of a step, with options as `Stream.publish` has them."""

    topic: str
    """The topic that it is published to."""
    payload: V
    """Its value, which the codec of the stream encodes."""
    key: str | None = None
    """The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the other.
    Default: none.
    """
    headers: Headers | None = None
    """Names and values that are sent with the payload, up to 16 KiB."""
    dedup_id: str | None = None
    """An id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
    remembered for at least two minutes, unless a million newer ones come.
    """
    delay: float | timedelta | None = None
    """How long to wait before the event is published, up to 365 days. Default: no delay. In seconds."""

    def _plain(self, encode: Callable[[V], bytes]) -> list[Any]:
        return [self.topic, encode(self.payload), [self.key, self.headers, self.dedup_id, self.delay]]


#: What a stream gives beside events, for the native half.
NEWS = (Deleted, Gap)

__all__ = [
    "Announcement",
    "Attempt",
    "Backlog",
    "Batch",
    "BlockedTasks",
    "BudgetInfo",
    "BulkResult",
    "ChannelAnnounced",
    "ChannelDown",
    "ChannelEvent",
    "ChannelGap",
    "ChannelLeft",
    "ChannelMessage",
    "ChannelPeer",
    "ChannelReset",
    "ChannelUp",
    "ChannelWithdrawn",
    "CheckpointInfo",
    "ConsumerInfo",
    "Counted",
    "Decision",
    "Deleted",
    "Durability",
    "Edited",
    "Entry",
    "ErrorGroup",
    "Finding",
    "Gap",
    "GroupDetails",
    "GroupInfo",
    "GroupSample",
    "Kept",
    "KindInfo",
    "LimitInfo",
    "Listing",
    "LogLine",
    "MapEntry",
    "MapInfo",
    "MapPage",
    "MemberInfo",
    "ObjectInfo",
    "OutputItem",
    "Owners",
    "PendingEvent",
    "PoolInfo",
    "PoolSample",
    "Published",
    "Reconciled",
    "Redriven",
    "ResumePlan",
    "RingEvent",
    "RingStatus",
    "ScheduleInfo",
    "ScheduleRun",
    "SeekPreview",
    "Sent",
    "ServeCounts",
    "SetResult",
    "Statement",
    "Status",
    "StoreEntry",
    "StoredEvent",
    "StreamInfo",
    "TaskCount",
    "TaskInfo",
    "TaskLog",
    "TaskPage",
    "TopicEvent",
    "TopicGap",
    "TopicMessage",
    "Transfer",
    "TxnDone",
    "WaitingTasks",
    "Why",
    "WorkerInfo",
    "Written",
]
__all__ += ["Message"]
