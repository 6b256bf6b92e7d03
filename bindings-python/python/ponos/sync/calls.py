"""@generated from bindings-core/src/api by `make generate`: the classes of `ponos.sync`.

They are one module because their types refer to each other.
"""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here.

from __future__ import annotations

from collections.abc import (
    Callable,
    ItemsView,
    Iterable,
    Iterator,
    KeysView,
    Mapping,
    ValuesView,
)
from datetime import datetime, timedelta
from os import PathLike, fspath
from types import EllipsisType as NotGiven
from types import UnionType
from typing import TYPE_CHECKING, Any, ClassVar, Generic, Literal, Self, TypeVar, final, overload

from .._ponos import Event, Handle, Merged, StreamEvent
from ..blocking import Handled, answer, do
from ..checkpoint import encode_any, form_of
from ..codec import Codec, Held, known, raw
from ..deprecated import deprecated, renamed
from ..encode import LEFT_OUT, Headers, Topics, by_name, encode_all, given, packed, with_handles
from ..errors import ClosedError, InvalidError
from ..handling import taking
from ..lending import lending
from ..local import Command
from ..once import Once
from ..options import KindOptions
from ..origin import current_origin
from ..records import (
    NEWS,
    Announcement,
    Attempt,
    Backlog,
    Batch,
    BudgetInfo,
    BulkResult,
    ChannelEvent,
    ChannelPeer,
    CheckpointInfo,
    Counted,
    Decision,
    Deleted,
    Durability,
    Edited,
    Entry,
    ErrorGroup,
    Finding,
    Gap,
    GroupDetails,
    GroupSample,
    Kept,
    LimitInfo,
    Listing,
    MapInfo,
    MapPage,
    Message,
    OutputItem,
    Owners,
    PendingEvent,
    PoolInfo,
    PoolSample,
    Published,
    Reconciled,
    Redriven,
    ResumePlan,
    RingEvent,
    RingStatus,
    ScheduleInfo,
    ScheduleRun,
    SeekPreview,
    Sent,
    ServeCounts,
    SetResult,
    Statement,
    Status,
    StoredEvent,
    StoreEntry,
    StreamInfo,
    TaskCount,
    TaskInfo,
    TaskLog,
    TaskPage,
    TopicEvent,
    Transfer,
    TxnDone,
    Why,
    WorkerInfo,
    Written,
    channel_event,
    topic_event,
)
from ..snapshot import Reads, Snapshot
from ..starts import Start
from ..thread_branches import ThreadWait
from ..unreadable import read_stored
from .feed import Feed

if TYPE_CHECKING:
    from ..events import _MapEvent as MapEvent
else:
    MapEvent = Event  # type checkers tell its kinds apart

V = TypeVar("V")
T = TypeVar("T")


class ScopeCalls(Held[Any]):
    """The calls of a `Scope`."""

    __slots__ = ()

    if TYPE_CHECKING:
        _opened: Callable[..., Any]
        _scope: str | None

    @overload
    def map(
        self,
        name: str,
        *,
        codec: None = ...,
        ordered: bool = ...,
        watch_queue: int | None = ...,
        ttl: float | timedelta | None = ...,
        sliding_ttl: float | timedelta | None = ...,
        persist: bool = ...,
        rising_revisions: bool = ...,
    ) -> Map[bytes]:
        """Opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty; the first
        write creates it. If this client opens the same name again, it gets another handle of the same local copy. Use
        it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            ordered: Keeps the keys sorted in a second index. Then `prefix` and `range` do not have to search all keys, but each change takes about 3 µs longer.
            watch_queue: How many events may wait for a slow watcher. After that, waiting events of the same key are merged. Default: 4,096.
            ttl: The time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys. In seconds. Default: the stored one, or none.
            sliding_ttl: A time to live of the whole map that each write renews. In seconds. Default: the stored one, or none.
            persist: Removes the time to live of the whole map.
            rising_revisions: Whenever this handle creates the map, the first revision comes from the clock, and is not 1. So revisions never repeat or fall after a `destroy`, an expiry or a loss of the map. Give it in each program that writes.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces), if the map
        has another codec; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: the map shows at least every write that had returned in any process.
        Cost: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500 to 1,000
        on "memory://"), plus its key and value (twice on "memory://").

            client = ponos.sync.open("memory://")
            raw = client.map("raw")
            users = client.map("users", codec=ponos.json, ordered=True)
            users.set("ann", {"age": 31})
            assert users["ann"]["age"] == 31
        """

    @overload
    def map(
        self,
        name: str,
        *,
        codec: Codec[V],
        ordered: bool = ...,
        watch_queue: int | None = ...,
        ttl: float | timedelta | None = ...,
        sliding_ttl: float | timedelta | None = ...,
        persist: bool = ...,
        rising_revisions: bool = ...,
    ) -> Map[V]: ...

    def map(
        self,
        name: str,
        *,
        codec: Codec[Any] | None = None,
        ordered: bool = False,
        watch_queue: int | None = None,
        ttl: float | timedelta | None = None,
        sliding_ttl: float | timedelta | None = None,
        persist: bool = False,
        rising_revisions: bool = False,
    ) -> Map[Any]:
        """Opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty; the first
        write creates it. If this client opens the same name again, it gets another handle of the same local copy. Use
        it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            ordered: Keeps the keys sorted in a second index. Then `prefix` and `range` do not have to search all keys, but each change takes about 3 µs longer.
            watch_queue: How many events may wait for a slow watcher. After that, waiting events of the same key are merged. Default: 4,096.
            ttl: The time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys. In seconds. Default: the stored one, or none.
            sliding_ttl: A time to live of the whole map that each write renews. In seconds. Default: the stored one, or none.
            persist: Removes the time to live of the whole map.
            rising_revisions: Whenever this handle creates the map, the first revision comes from the clock, and is not 1. So revisions never repeat or fall after a `destroy`, an expiry or a loss of the map. Give it in each program that writes.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces), if the map
        has another codec; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: the map shows at least every write that had returned in any process.
        Cost: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500 to 1,000
        on "memory://"), plus its key and value (twice on "memory://").

            client = ponos.sync.open("memory://")
            raw = client.map("raw")
            users = client.map("users", codec=ponos.json, ordered=True)
            users.set("ann", {"age": 31})
            assert users["ann"]["age"] == 31
        """
        return self._opened(
            "client.map",
            name,
            codec,
            [ordered, watch_queue, self._scope, ttl, sliding_ttl, persist, rising_revisions],
        )

    @overload
    def stream(
        self,
        name: str,
        *,
        codec: None = ...,
        max_len: int | None = ...,
        max_bytes: int | None = ...,
        max_age: float | timedelta | None = ...,
        when_behind: Literal["keep", "skip", "reject"] | None = ...,
        inspect: bool = ...,
        ttl: float | timedelta | None = ...,
        sliding_ttl: float | timedelta | None = ...,
        persist: bool = ...,
        parts: int | None = ...,
        store_limits: bool = ...,
    ) -> Stream[bytes]:
        """Opens a stream. The first publish or the first sink creates it. If this client opens the same name again, it
        gets another handle of it. The limits and the time to live that are given are stored with the stream, and hold
        for all programs. Those that are left out stay as they are. Use it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            max_len: How many events the stream keeps. Default: the stored limit, or 1,000,000.
            max_bytes: How many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
            max_age: How long events are kept; 0 means for ever. Older ones are not delivered, and are reported as a gap. But a group gets all that it has not acknowledged, unless `when_behind` is `skip`. In seconds. Default: the stored limit, or for ever.
            when_behind: What happens if the stream is full and a group has not acknowledged the oldest events. `keep` (the default) keeps them, up to four times the limits; then a publish fails with `LimitedError`. `skip` removes them, and the group gets a gap. `reject` keeps them, and a publish fails with `LimitedError` at once.
            inspect: It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only read.
            ttl: The time to live of the whole stream, from its creation on. After it, the stream is destroyed with its events and groups. In seconds. Default: the stored one, or none.
            sliding_ttl: A time to live of the whole stream that each publish renews. In seconds. Default: the stored one, or none.
            persist: Removes the time to live of the whole stream.
            parts: Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event decides its part, and order holds within a key. Another number than the stored one is refused. Default: the stored number, or 1.
            store_limits: Stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is lower than the stream's waits until this handle publishes, unless the stream has parts or these options name a time to live.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces), if the
        stream has another codec; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest events.

            client = ponos.sync.open("memory://")
            visits = client.stream("visits", max_len=10_000, codec=ponos.json)
            visits.publish("home", {"by": "ann"})
            with visits.reader(from_="first") as reader:
                assert (next(reader)).value == {"by": "ann"}
        """

    @overload
    def stream(
        self,
        name: str,
        *,
        codec: Codec[V],
        max_len: int | None = ...,
        max_bytes: int | None = ...,
        max_age: float | timedelta | None = ...,
        when_behind: Literal["keep", "skip", "reject"] | None = ...,
        inspect: bool = ...,
        ttl: float | timedelta | None = ...,
        sliding_ttl: float | timedelta | None = ...,
        persist: bool = ...,
        parts: int | None = ...,
        store_limits: bool = ...,
    ) -> Stream[V]: ...

    def stream(
        self,
        name: str,
        *,
        codec: Codec[Any] | None = None,
        max_len: int | None = None,
        max_bytes: int | None = None,
        max_age: float | timedelta | None = None,
        when_behind: Literal["keep", "skip", "reject"] | None = None,
        inspect: bool = False,
        ttl: float | timedelta | None = None,
        sliding_ttl: float | timedelta | None = None,
        persist: bool = False,
        parts: int | None = None,
        store_limits: bool = False,
    ) -> Stream[Any]:
        """Opens a stream. The first publish or the first sink creates it. If this client opens the same name again, it
        gets another handle of it. The limits and the time to live that are given are stored with the stream, and hold
        for all programs. Those that are left out stay as they are. Use it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            max_len: How many events the stream keeps. Default: the stored limit, or 1,000,000.
            max_bytes: How many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
            max_age: How long events are kept; 0 means for ever. Older ones are not delivered, and are reported as a gap. But a group gets all that it has not acknowledged, unless `when_behind` is `skip`. In seconds. Default: the stored limit, or for ever.
            when_behind: What happens if the stream is full and a group has not acknowledged the oldest events. `keep` (the default) keeps them, up to four times the limits; then a publish fails with `LimitedError`. `skip` removes them, and the group gets a gap. `reject` keeps them, and a publish fails with `LimitedError` at once.
            inspect: It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only read.
            ttl: The time to live of the whole stream, from its creation on. After it, the stream is destroyed with its events and groups. In seconds. Default: the stored one, or none.
            sliding_ttl: A time to live of the whole stream that each publish renews. In seconds. Default: the stored one, or none.
            persist: Removes the time to live of the whole stream.
            parts: Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event decides its part, and order holds within a key. Another number than the stored one is refused. Default: the stored number, or 1.
            store_limits: Stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is lower than the stream's waits until this handle publishes, unless the stream has parts or these options name a time to live.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces), if the
        stream has another codec; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest events.

            client = ponos.sync.open("memory://")
            visits = client.stream("visits", max_len=10_000, codec=ponos.json)
            visits.publish("home", {"by": "ann"})
            with visits.reader(from_="first") as reader:
                assert (next(reader)).value == {"by": "ann"}
        """
        return self._opened(
            "client.stream",
            name,
            codec,
            [
                max_len,
                max_bytes,
                max_age,
                when_behind,
                inspect,
                self._scope,
                ttl,
                sliding_ttl,
                persist,
                parts,
                store_limits,
            ],
        )

    @overload
    def pool(
        self,
        name: str,
        *,
        codec: None = ...,
        slots: int | None = ...,
        lease: float | timedelta | None = ...,
        inspect: bool = ...,
        parts: int | None = ...,
        spread_tenants: bool = ...,
    ) -> Pool[bytes]:
        """Opens a worker pool, and creates it if it does not exist. If one client opens a name twice, it gets another
        handle of it. Use it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            slots: Into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default: the stored number, or 1,024.
            lease: How long a worker keeps its tasks without a heartbeat. In seconds. Default: the stored time, or 5 s.
            inspect: It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only read.
            parts: Into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the stored number, or 1.
            spread_tenants: A pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant. That is for a tenant that is too large for one shard.

        Errors: `InvalidError` for a bad name (as for streams), another codec than the pool has, or other options than
        it was created with; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.

            client = ponos.sync.open("memory://")
            mails = client.pool("mails", codec=ponos.json)
            task = mails.enqueue("send", {"to": "ann"}, key="ann")
            assert (task.info()).state == "queued"
        """

    @overload
    def pool(
        self,
        name: str,
        *,
        codec: Codec[V],
        slots: int | None = ...,
        lease: float | timedelta | None = ...,
        inspect: bool = ...,
        parts: int | None = ...,
        spread_tenants: bool = ...,
    ) -> Pool[V]: ...

    def pool(
        self,
        name: str,
        *,
        codec: Codec[Any] | None = None,
        slots: int | None = None,
        lease: float | timedelta | None = None,
        inspect: bool = False,
        parts: int | None = None,
        spread_tenants: bool = False,
    ) -> Pool[Any]:
        """Opens a worker pool, and creates it if it does not exist. If one client opens a name twice, it gets another
        handle of it. Use it with `with`, or by itself.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            slots: Into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default: the stored number, or 1,024.
            lease: How long a worker keeps its tasks without a heartbeat. In seconds. Default: the stored time, or 5 s.
            inspect: It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only read.
            parts: Into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the stored number, or 1.
            spread_tenants: A pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant. That is for a tenant that is too large for one shard.

        Errors: `InvalidError` for a bad name (as for streams), another codec than the pool has, or other options than
        it was created with; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.

            client = ponos.sync.open("memory://")
            mails = client.pool("mails", codec=ponos.json)
            task = mails.enqueue("send", {"to": "ann"}, key="ann")
            assert (task.info()).state == "queued"
        """
        return self._opened(
            "client.pool", name, codec, [slots, lease, inspect, self._scope, parts, spread_tenants]
        )


class ClientCalls:
    """The calls of a `Client`."""

    __slots__ = ()

    if TYPE_CHECKING:
        _ask: Callable[..., Any]

    def ping(self) -> float:
        """Sends a request to the engine, and returns how long the answer took. In seconds.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return do(self._ask, "client.ping") / 1e6

    def durability(self) -> Durability:
        """Asks the server what it promises about stored data: persistence, replicas and eviction.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip to each primary.
        """
        return Durability(*do(self._ask, "client.durability"))

    def authenticate(self, user: str, password: str) -> None:
        """Logs in again, with a new password or as another user, while maps and streams stay open. It holds for all
        connections, also later ones. A user without a name is "default".

        Use it for passwords and tokens that expire: log in before that, or when `status` becomes "refused".

        Errors: `InvalidError` if the server refuses the login, or if the engine has no users: then nothing has
        changed; `ClosedError`; `TimeoutError` if the server cannot be reached: then the client logs in when it is
        back.
        Cost: a round trip for each of the two connections.

            def next_token() -> str:
                return "a token of your cloud"

            def log_in_again(client: ponos.sync.Client) -> None:
                for status in client.statuses():
                    if status == "refused":  # the token has expired
                        client.authenticate("app", next_token())

            client = ponos.sync.open("memory://")
            client.close()
            log_in_again(client)  # a program runs it beside its work, until the client is closed
        """
        do(self._ask, "client.authenticate", user, password)

    def dashboard(
        self,
        *,
        listen: str | None = None,
        user: str | None = None,
        password: str | None = None,
        read_only: bool = False,
        hide_payloads: bool = False,
        path_prefix: str | None = None,
        proxy_host: str | None = None,
    ) -> str:
        """Serves the dashboard of all maps, streams and pools of the engine, and returns its URL. It runs in the
        background until the client is closed, and does not keep the program from ending.

        Args:
            listen: The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
            user: The user of the login. Default: any.
            password: The password of the login, of at least 8 characters. It is needed unless the address is a loopback address.
            read_only: Whether it refuses all changes.
            hide_payloads: Whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors, ids and keys still are.
            path_prefix: The path under which a proxy passes requests on, such as "/ops/ponos".
            proxy_host: The host name of a proxy on this machine that has a login of its own. Without a password, only requests for this name and for loopback names are answered.

        Errors: `InvalidError` if the address is in use, if other machines could reach it without a password, or for a
        bad option; `ClosedError`.
        Cost: none while no page is open.
        """
        return do(
            self._ask,
            "client.dashboard",
            [listen, user, password, read_only, hide_payloads, path_prefix, proxy_host],
        )

    @property
    def status(self) -> Literal["live", "lost", "refused", "closed"]:
        """Returns whether the client reaches its engine, as far as it knows."""
        try:
            return self._ask("client.status")
        except ClosedError:  # in a forked child
            return "closed"

    def advance(self, by: float | timedelta) -> None:
        """Moves the clock of this process forward, so that a test does not have to wait. Before this returns, everything
        that is due by then has happened, in order: keys expire, delays, backoff, timeouts and `ack_wait` end. Time
        also passes by itself.

        All open clients of the process share this clock, so run tests that move it one at a time. A store that is
        opened later begins with the true time.

        Errors: `InvalidError` if the client was not opened with "clock=test".
        Cost: some microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real time for
        each run of a task. For a resident, and for a task with a `time_limit` before its first checkpoint, that is
        0.2 s.

            client = ponos.sync.open("memory://?clock=test")
            sessions = client.map("sessions", codec=ponos.text)
            sessions.set("ann", "...", ttl=60)
            client.advance(60)
            assert "ann" not in sessions
        """
        do(self._ask, "client.advance", by)

    def destroy_map(self, name: str, *, in_scope: str | None = None) -> bool:
        """Deletes a map without opening it, whatever its codec or format; returns whether it existed.

        Args:
            in_scope: The scope that it was opened in. Default: it was opened by the client itself.

        Errors: `InvalidError` for a bad name; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips.
        """
        return do(self._ask, "client.destroy_map", name, [in_scope])

    def destroy_stream(self, name: str, *, in_scope: str | None = None) -> bool:
        """Deletes a stream with its groups without opening it, whatever its codec or format; returns whether it existed.

        Args:
            in_scope: The scope that it was opened in. Default: it was opened by the client itself.

        Errors: `InvalidError` for a bad name; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips.
        """
        return do(self._ask, "client.destroy_stream", name, [in_scope])

    def destroy_pool(self, name: str, *, in_scope: str | None = None) -> bool:
        """Deletes a pool with its tasks, schedules and limits without opening it, whatever its options or format;
        returns whether it existed. It closes the pool in this client. Stop its other workers first: a worker creates
        the pool again.

        Args:
            in_scope: The scope that it was opened in. Default: it was opened by the client itself.

        Errors: `InvalidError` for a bad name; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.
        """
        return do(self._ask, "client.destroy_pool", name, [in_scope])

    def close(self) -> None:
        """Closes the connections, and all maps and streams of this client; waits for calls that are under way. A second
        call does nothing.
        """
        do(self._ask, "client.close")

    def objects(self) -> Listing:
        """Lists the maps, streams and pools of all scopes, sorted by scope and name.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: a round trip for each 1,000 keys of each primary, also those of other programs.
        """
        return Listing._of(do(self._ask, "client.objects"))

    def check(self) -> list[Finding]:
        """Checks the version, eviction, memory, persistence and replicas of each primary, the disk of a SQLite file, or
        the settings of Postgres. "memory://" has no findings.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip to each primary.
        """
        return [Finding(*each) for each in do(self._ask, "client.check")]

    def map_info(self, scope: str, name: str) -> MapInfo:
        """Returns the codec of a map and how many keys it has, without opening it. A map without a scope is in that of
        its own name.

        Errors: `NotFoundError` if there is no such map; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.
        """
        return MapInfo._of(do(self._ask, "client.map_info", scope, name))

    def map_entries(
        self,
        scope: str,
        name: str,
        *,
        pattern: str | None = None,
        cursor: str | None = None,
        max: int | None = None,
    ) -> MapPage:
        """Reads a page of the entries of a map, without opening it.

        Args:
            pattern: A pattern of keys: "*" stands for any characters, "?" for one. A key without these is read without a scan. Default: all.
            cursor: The cursor of the page before. Default: the first page.
            max: About how many entries a page has. Default: 100.

        Errors: as `map_info`; `InvalidError` for a bad option.
        Consistency: a key that exists from the first page to the last is on at least one.
        Cost: a few round trips; a page looks at up to about 10,000 entries.
        """
        return MapPage._of(do(self._ask, "client.map_entries", scope, name, [pattern, cursor, max]))

    def export_scope(self, scope: str, path: str | PathLike[str]) -> Transfer:
        """Writes all maps, streams and pools of a scope to a new file, with their parts. A read-only user may do it.

        Errors: `NotFoundError` for an empty scope or a lost part; `InvalidError` if the file exists or cannot be
        written; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: it is no snapshot. Stop the writers first; the result lists the objects that changed meanwhile.
        Cost: three scans as in `objects`, and a round trip for each 400 records or 256 KiB.
        """
        return Transfer._of(do(self._ask, "client.export_scope", scope, path and fspath(path)))

    def backup(self, path: str | PathLike[str]) -> None:
        """Copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile.

        Errors: `InvalidError` if the new file exists or cannot be written, or if the engine is another;
        `LimitedError` if its disk is full; `ClosedError`.
        Cost: it reads the whole file, and has no time limit.
        """
        do(self._ask, "client.backup", path and fspath(path))

    def map_set(
        self, scope: str, name: str, key: str, value: bytes, *, ttl: float | timedelta | None = None
    ) -> None:
        """Sets a key of a map without opening it. The codec of the map has to be able to read the bytes.

        Args:
            ttl: How long the entry lives. In seconds. Default: for ever.

        Errors: as `map_info`; `InvalidError` for a bad key or size.
        Cost: three round trips.
        """
        do(self._ask, "client.map_set", scope, name, key, value, [ttl])

    def map_delete(self, scope: str, name: str, key: str) -> bool:
        """Deletes a key of a map without opening it; returns whether it was there.

        Errors: as `map_set`.
        Cost: three round trips.
        """
        return do(self._ask, "client.map_delete", scope, name, key)

    def import_scope(
        self,
        scope: str,
        path: str | PathLike[str],
        *,
        force: bool = False,
        parts: int | None = None,
        spread_tenants: bool = False,
    ) -> Transfer:
        """Fills an empty scope from an export, which may be of another scope or prefix.

        Args:
            force: Imports also if objects changed during the export. Default: such an export is refused.
            parts: Gives each pool in the file this many parts, and holds the pools in memory for that. Streams keep their number of parts. Default: as in the file.
            spread_tenants: With `parts`: the pools spread the tasks of each tenant by key. Default: as in the file.

        Errors: `ConflictError` if the scope is not empty; `InvalidError` for a file that is no export, is truncated
        or damaged, or whose objects changed during the export; with `parts`, also for a file without a pool, or with
        tasks that cannot be divided; `LimitedError`, `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: all objects appear at once, or none.
        Cost: as `export_scope`.
        """
        return Transfer._of(
            do(self._ask, "client.import_scope", scope, path and fspath(path), [force, parts, spread_tenants])
        )

    def metrics(self, *, server: bool = False, tenants: bool = False) -> str:
        """Returns the counters and histograms of this client as text for Prometheus.

        Args:
            server: Those of all pools, streams and maps of the server. They are the same in every process, so let only one export them.
            tenants: The same, and the tasks of each tenant.

        Errors: only with those of the server: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: none; with those of the server a scan of its keys, and some round trips for each object.
        """
        return do(self._ask, "client.metrics", [server, tenants])

    def serve_metrics(self, listen: str, *, server: bool = False, tenants: bool = False) -> str:
        """Serves the metrics at "host:port", without a login, and returns their URL. This runs in the background until
        the client is closed, also while handlers keep the program busy.

        Args:
            server: Those of all pools, streams and maps of the server. They are the same in every process, so let only one export them.
            tenants: The same, and the tasks of each tenant.

        Errors: `InvalidError` if the address is wrong or in use; `ClosedError`.
        """
        return do(self._ask, "client.serve_metrics", listen, [server, tenants])

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class MapCalls(Generic[V]):
    """The calls of a `Map`.

    Each write is one atomic operation at the engine. It is applied at most once, even if the client has to retry
    it. When it returns, reads in this process show it; other processes see it when the change arrives.

    Errors: `InvalidError` for a bad key (empty, over 64 KiB) or value (over `max_value`), `ClosedError`,
    `TimeoutError`, `UnavailableError`.
    Cost: one round trip; on Redis, concurrent writes share it.
    """

    __slots__ = ()

    if TYPE_CHECKING:
        _ask: Callable[..., Any]
        _encode: Callable[[V], bytes]
        _name: str
        _codec: Codec[V]
        _origin: tuple[Any, ...]

    def set(
        self,
        key: str,
        value: V,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
        if_absent: bool = False,
        ttl: float | timedelta | None = None,
    ) -> Written[V]:
        """Sets a key. An earlier time to live of the key ends, unless a new one is given.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.
            if_absent: Only if the key is absent.
            ttl: How long the entry lives, by the engine's clock: from 1 ms to 100 years. In seconds. Default: for ever.

        Errors: `ConflictError` if the condition does not hold; then nothing has changed.

            client = ponos.sync.open("memory://")
            leaders = client.map("leaders", codec=ponos.text)
            leaders.set("shard-1", "me", if_absent=True, ttl=10.0)
            try:
                leaders.set("shard-1", "you", if_absent=True)
            except ponos.ConflictError:
                written = leaders.set("shard-1", "you")
            assert written.previous == "me"
        """
        return Written(
            *do(
                self._ask,
                "map.set",
                key,
                self._encode(value),
                [if_present, if_revision, given(if_value, self._encode), if_absent, ttl],
            )
        )

    def delete(
        self,
        key: str,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
    ) -> Written[V]:
        """Removes a key. If it is absent, nothing changes.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.

        Errors: `ConflictError` if the condition does not hold; then nothing has changed.
        """
        return Written(
            *do(self._ask, "map.delete", key, [if_present, if_revision, given(if_value, self._encode)])
        )

    def try_set(
        self,
        key: str,
        value: V,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
        if_absent: bool = False,
        ttl: float | timedelta | None = None,
    ) -> Written[V]:
        """Is as `set`, but a condition that does not hold is no error. The result then is not `changed`, and its
        `previous` and `revision` are the current ones of the key.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.
            if_absent: Only if the key is absent.
            ttl: How long the entry lives, by the engine's clock: from 1 ms to 100 years. In seconds. Default: for ever.

        Cost: one round trip, and a second one if the condition does not hold.
        """
        return Written(
            *do(
                self._ask,
                "map.try_set",
                key,
                self._encode(value),
                [if_present, if_revision, given(if_value, self._encode), if_absent, ttl],
            )
        )

    def try_delete(
        self,
        key: str,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
    ) -> Written[V]:
        """Is as `delete`, with the result and the cost of `try_set`.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.
        """
        return Written(
            *do(self._ask, "map.try_delete", key, [if_present, if_revision, given(if_value, self._encode)])
        )

    def incr(self, key: str, by: int = 1, *, min: int | None = None, max: int | None = None) -> Counted[int]:
        """Adds to an integer counter, which is stored as decimal text. An absent key counts as 0. The time to live stays
        as it is.

        Args:
            min: The smallest result that is allowed. Default: no limit.
            max: The largest result that is allowed. Default: no limit.

        Errors: `ConflictError` if the result would exceed a limit or 64 bits; then nothing has changed;
        `InvalidError` if the value is not an integer.

            client = ponos.sync.open("memory://")
            hits = client.map("hits", codec=ponos.json)
            hits.incr("home", 2)
            assert (hits.incr("home", max=10)).value == hits["home"] == 3
        """
        return Counted(*do(self._ask, "map.incr", key, by, [min, max]))

    def incr_float(
        self, key: str, by: float, *, min: float | None = None, max: float | None = None
    ) -> Counted[float]:
        """Adds to a floating-point counter, which is stored as decimal text. An absent key counts as 0. The time to live
        stays as it is.

        Args:
            min: The smallest result that is allowed. Default: no limit.
            max: The largest result that is allowed. Default: no limit.

        Errors: `ConflictError` if the result would exceed a limit or not be finite; `InvalidError` if the given
        number is not finite or the value is not a number.
        """
        return Counted(*do(self._ask, "map.incr_float", key, by, [min, max]))

    def list_append(self, key: str, items: Iterable[V]) -> Edited:
        """Appends items to a list. An absent key counts as an empty list. Only the new items are sent.

        Errors: `InvalidError` if there are no items, if the value is not a list, or if it would become larger than
        `max_value`.

            client = ponos.sync.open("memory://")
            logs = client.map("logs", codec=ponos.text)
            logs.list_append("today", ["begun"])
            assert (logs.list_append("today", ["done"])).len == 2
            assert logs.items_of("today") == ["begun", "done"]
        """
        return Edited(*do(self._ask, "map.list_append", key, encode_all(self._encode, items)))

    def list_append_unique(self, key: str, items: Iterable[V]) -> Edited:
        """Appends only those items that the list does not contain yet.

        Errors: as `list_append`.
        """
        return Edited(*do(self._ask, "map.list_append_unique", key, encode_all(self._encode, items)))

    def list_remove(self, key: str, items: Iterable[V]) -> Edited:
        """Removes every occurrence of the items from a list. If the list is empty then, the key is deleted.

        Errors: `InvalidError` if there are no items, or if the value is not a list.
        Cost: the engine searches the whole list.
        """
        return Edited(*do(self._ask, "map.list_remove", key, encode_all(self._encode, items)))

    def set_add(self, key: str, items: Iterable[V]) -> Edited:
        """Adds members to a set. An absent key counts as an empty set.

        Errors: `InvalidError` if there are no members, if the value is not a set, or if it would become larger than
        `max_value`.
        """
        return Edited(*do(self._ask, "map.set_add", key, encode_all(self._encode, items)))

    def set_remove(self, key: str, items: Iterable[V]) -> Edited:
        """Removes members from a set. If the set is empty then, the key is deleted.

        Errors: `InvalidError` if there are no members, or if the value is not a set.
        Cost: the engine searches the whole set.
        """
        return Edited(*do(self._ask, "map.set_remove", key, encode_all(self._encode, items)))

    def touch(self, key: str, ttl: float | timedelta | None) -> Written[V]:
        """Gives an entry a new time to live, counted from now, or none. If the key is absent, nothing changes. Watchers
        get no event, because the value stays the same.
        """
        return Written(*do(self._ask, "map.touch", key, ttl))

    def clear(self) -> Written[V]:
        """Removes all keys in one atomic step."""
        return Written(*do(self._ask, "map.clear"))

    def clear_if(
        self,
        key: str,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
    ) -> Written[V]:
        """Removes all keys in one atomic step, if a condition on one key holds.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.

        Errors: `ConflictError` if it does not; then nothing has changed. `InvalidError` without a condition.
        """
        return Written(
            *do(self._ask, "map.clear_if", key, [if_present, if_revision, given(if_value, self._encode)])
        )

    def destroy(self) -> Written[V]:
        """Deletes the map at the engine, with its entries, its log and its codec. The next write creates it again, with
        a new generation. Maps that are open stay usable.
        """
        return Written(*do(self._ask, "map.destroy"))

    def get_latest(self, key: str) -> Entry[V] | None:
        """Reads the entry of a key from the engine instead of the local copy.

        Errors: `InvalidError` for a bad key, `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: linearizable with all writes.
        Cost: one round trip.
        """
        found = do(self._ask, "map.get_latest", key)
        return None if found is None else Entry(*found)

    def sync(self) -> int:
        """Waits until the local copy has every write that the engine had accepted before this call; returns the revision
        of the copy.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: later reads show every write that had returned in any process before the call.
        Cost: one round trip, more if changes were missed.
        """
        return do(self._ask, "map.sync")

    def wait_for(self, revision: int) -> int:
        """Waits until the local copy has reached this revision, or a later generation of the map; returns the revision
        of the copy. Use it when another process has told you the revision of its write.

        Errors: `ClosedError`, `TimeoutError`.
        Cost: none if the copy is there already.
        """
        return do(self._ask, "map.wait_for", revision)

    def release(self) -> None:
        """Ends this handle: waits for its writes, and ends its watchers. Its reads still work, but may show an old
        state. Other handles of the map go on. A second call does nothing.
        """
        do(self._ask, "map.release")

    def close(self) -> None:
        """Ends this handle, as `release` does."""
        do(self._ask, "map.close")

    @property
    def status(self) -> Status:
        """Returns whether the local copy is up to date."""
        try:
            return Status(*self._ask("map.status"))
        except ClosedError:  # in a forked child
            return Status("closed")

    def txn(self) -> Txn[V]:
        """Begins a transaction: conditions, and what to do if they hold or not, in one revision."""
        return Txn(self)

    @property
    def name(self) -> str:
        """The map's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the map's codec."""
        return self._codec.name

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()


class Multistore(Held[V]):
    """Keys with several values, which the peers of a ring keep together, made by `ring.multistore`.

    A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps both
    values until a program replaces them with one. A key can also be a set, with `add` and `remove`.
    """

    __slots__ = ()

    def get(
        self,
        key: str,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> list[V]:
        """Returns the values of a key, each once; none if it is absent.

        Args:
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key (empty, over 64 KiB); `QuorumError` if not enough peers answer in time;
        `ClosedError`.
        Consistency: shows every write that had returned.
        Cost: one round trip to the peers that keep the key.
        """
        return [each.decoded() for each in do(self._ask, "multistore.get", key, [answers, level, timeout])]

    def entries(
        self,
        key: str,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> list[StoreEntry[V]]:
        """Returns the values of a key with their versions. If several programs have written one value, it is there
        several times.

        Args:
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `get`.
        Consistency: as `get`.
        Cost: as `get`.
        """
        return [
            StoreEntry(*each) for each in do(self._ask, "multistore.entries", key, [answers, level, timeout])
        ]

    def count(
        self,
        key: str,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> int:
        """Returns the sum of a counter; 0 if the key is absent.

        Args:
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `get`; `InvalidError` if a value of the key is no whole number.
        Consistency: as `get`.
        Cost: as `get`.
        """
        return do(self._ask, "multistore.count", key, [answers, level, timeout])

    def page(self, after: str) -> list[StoreEntry[V]]:
        """Returns the values of up to 1,000 keys, with their versions: those of the keys that follow `after` in the
        ring's order, or of the first ones if it is "". Give the last key of a page to get the next one. An empty page
        is the end.

        Errors: `QuorumError` if not enough peers answer in time; `ClosedError`.
        Consistency: all values of a key are in one page. A key that is there all the time is listed. If it is written
        meanwhile, it may be shown as it was before or after.
        Cost: one round trip to all peers.
        """
        return [StoreEntry(*each) for each in do(self._ask, "multistore.page", after)]

    def set(
        self,
        key: str,
        value: V,
        *,
        ttl: float | timedelta | None = None,
        seen: Topics | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Sets a key: this value takes the place of those that you have `seen`, by default of all that the key has now.

        Args:
            ttl: The time to live. In seconds. Default: for ever.
            seen: The versions of the values that you have seen: exactly these are replaced. Default: all that the key has now, which costs a read.
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key or a value over "max_value"; `LimitedError` if the key has 1,000 values,
        or 64 MiB of them, and would get one more, or if a peer that keeps it has reached its "max_memory";
        `QuorumError` if not enough peers answer in time: the write may still be applied then; `ClosedError`.
        Consistency: a value that somebody else writes at the same time stays beside this one.
        Cost: one round trip to the peers that keep the key with `seen`, two without.
        """
        return Kept(
            *do(
                self._ask,
                "multistore.set",
                key,
                self._encode(value),
                [ttl, seen, answers, level, stand_in, timeout],
            )
        )

    def delete(
        self,
        key: str,
        *,
        seen: Topics | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Removes the values that you have `seen`, by default all that the key has now.

        Args:
            seen: The versions of the values that you have seen: exactly these are replaced. Default: all that the key has now, which costs a read.
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `set`.
        Consistency: as `set`.
        Cost: as `set`.
        """
        return Kept(*do(self._ask, "multistore.delete", key, [seen, answers, level, stand_in, timeout]))

    def add(
        self,
        key: str,
        value: V,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Adds a value to those of a key, unless it is among them.

        Args:
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `set`.
        Consistency: if somebody removes the same value at the same time, it stays.
        Cost: two round trips to the peers that keep the key.
        """
        return Kept(
            *do(self._ask, "multistore.add", key, self._encode(value), [answers, level, stand_in, timeout])
        )

    def incr(
        self,
        key: str,
        by: int = 1,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> int:
        """Adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.

        The key has several numbers as its values, and the counter is their sum. Each process that counts keeps one of
        them, or some if it counts several times at once; they stay when it has ended. Do not set such a key; `delete`
        sets it back to 0.

        Args:
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `set`; `InvalidError` if a value of the key is no whole number; `ConflictError` if the sum would
        have more than 64 bits.
        Consistency: nothing that was added is lost, on whatever side of a split. If somebody deletes the key at the
        same time, this may stay with all that the process has added.
        Cost: two round trips to the peers that keep the key.
        """
        return do(self._ask, "multistore.incr", key, by, [answers, level, stand_in, timeout])

    def remove(
        self,
        key: str,
        value: V,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Removes a value from those of a key. If it is not among them, nothing changes.

        Args:
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `set`.
        Consistency: as `add`.
        Cost: two round trips to the peers that keep the key.
        """
        return Kept(
            *do(self._ask, "multistore.remove", key, self._encode(value), [answers, level, stand_in, timeout])
        )

    def __iter__(self) -> Iterator[StoreEntry[V]]:
        """Yields the entries of all keys: see `page`."""
        after = ""
        while entries := self.page(after):
            for entry in entries:
                after = entry.key
                yield entry

    @property
    def name(self) -> str:
        """The multistore's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the multistore's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.Multistore {self.name!r}>"


class Pool(Held[V]):
    """A handle to a worker pool, made by `client.pool`: share it between threads.

    Programs ask it for tasks, and workers, in the same or in other programs, run them. An accepted task runs
    until it has ended, as long as there is a worker for its kind. Two workers never own it at the same time.
    After a failure, or the death of its worker, its handler starts again (at least once), but only the result of
    one run counts.

    Errors: `InvalidError` for a bad name or a payload over `max_value`; `NotFoundError` if the task has ended
    long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
    Errors: `InvalidError` for a bad name, state or cursor, or an empty filter; `ClosedError`, `TimeoutError`,
    `UnavailableError`.
    """

    __slots__ = ()

    def enqueue(
        self,
        kind: str,
        payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> Task[V]:
        """Adds a task. A worker that has a handler for its kind runs it, now or as soon as there is one.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: `ConflictError` if its `unique` name is taken, or a task of another kind has its `task_id`;
        `LimitedError` if too many wait; `NotFoundError` if a task in `after` is not kept any more.
        Consistency: when this returns, the task is stored until it has ended. If the error says `maybe_applied`, call
        it again with the same `task_id`.
        Cost: one round trip, which concurrent calls share; about 400 bytes at the engine, plus the payload.

            client = ponos.sync.open("memory://")
            reports = client.pool("reports", codec=ponos.json)
            rows = reports.enqueue("collect", {"day": 7}, key="day 7", retries=3)
            page = reports.enqueue("print", {"day": 7}, after=[rows.id])
            assert (page.info()).state == "queued"
        """
        return Task(
            do(
                self._ask,
                "pool.enqueue",
                kind,
                self._encode(payload),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                ],
            ),
            self._codec,
        )

    def enqueue_many(
        self,
        kind: str,
        payloads: Iterable[V],
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> Batch:
        """Adds 1 to 1,000 tasks of a kind in one atomic step: all or none. The `task_id` is the id of them together;
        `unique` and `after` do not apply.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: as `enqueue`. `InvalidError` also for another number of tasks, or more than 8 MiB; `LimitedError` if a
        tenant or a kind may not have so many more waiting tasks.
        Consistency: as `enqueue`.
        Cost: one round trip for all.
        """
        return Batch(
            *do(
                self._ask,
                "pool.enqueue_many",
                kind,
                encode_all(self._encode, payloads),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                ],
            )
        )

    def enqueue_batch(
        self,
        kind: str,
        payloads: Iterable[V],
        then: str,
        then_payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> Batch:
        """Adds tasks as `enqueue_many` does, and one of the kind `then` that starts when all of them have ended.
        `batch_succeeded` and `batch_failed` tell its handler how they ended, and `results` what they returned. It has
        their tenant, headers, priority and version.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: as `enqueue_many`.
        Cost: one round trip for all.
        """
        return Batch(
            *do(
                self._ask,
                "pool.enqueue_batch",
                kind,
                encode_all(self._encode, payloads),
                then,
                self._encode(then_payload),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                ],
            )
        )

    def enqueue_batch_with(
        self,
        kind: str,
        payloads: Iterable[V],
        then: str,
        then_payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
        then_priority: int | None = None,
        then_version: int | None = None,
        then_key: str | None = None,
        then_delay: float | timedelta | None = None,
        then_expires: float | timedelta | None = None,
        then_park: bool = False,
        then_needs_success: bool = False,
    ) -> Batch:
        """Adds tasks as `enqueue_batch` does, with options of its own for the last one.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
            then_priority: The `priority` of the last task. Default: that of the batch.
            then_version: The `version` of the last task. Default: that of the batch.
            then_key: The `key` of the last task. Default: none.
            then_delay: The `delay` of the last task, from now on. In seconds. Default: no delay.
            then_expires: The `expires` of the last task, from now on. In seconds. Default: no limit.
            then_park: The last task is parked when its retries are used up.
            then_needs_success: The last task starts only when all others are done. It waits while one is a dead letter, and is cancelled with one that is cancelled or dropped. Default: it starts however they have ended.
        """
        return Batch(
            *do(
                self._ask,
                "pool.enqueue_batch_with",
                kind,
                encode_all(self._encode, payloads),
                then,
                self._encode(then_payload),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                    then_priority,
                    then_version,
                    then_key,
                    then_delay,
                    then_expires,
                    then_park,
                    then_needs_success,
                ],
            )
        )

    def complete(self, token: str, result: V) -> None:
        """Ends a task that its handler left open, with this result. Any program can do this, once. If the handler has
        not returned yet, this waits for it.

        Errors: `ConflictError` if the task is not open any more.
        Cost: two round trips.
        """
        do(self._ask, "pool.complete", token, self._encode(result))

    def fail(self, token: str, reason: str) -> None:
        """Reports that a task failed that its handler left open. It is retried, as after a failure of the handler.

        Errors: `ConflictError` if nobody waits for that any more.
        Cost: two round trips.
        """
        do(self._ask, "pool.fail", token, reason)

    def dispatch(
        self,
        kind: str,
        key: str,
        payload: V,
        *,
        task_id: str | None = None,
        tenant: str | None = None,
        retry_after: float | timedelta | None = None,
        moves: Literal["always", "idle", "never"] | None = None,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        wait_for_start: float | timedelta | None = None,
        retry_after_max: float | timedelta | None = None,
    ) -> Task[V]:
        """Starts a resident: a task that stays, with one handler in the whole pool for its key. It runs until it is
        stopped, or its handler returns. If its worker dies, it continues on another one, with the state that it has
        kept.

        Args:
            task_id: Its id. If it is started again with the same id, it is the same resident. Default: a random id.
            tenant: The tenant, such as a customer, that it belongs to. Default: none.
            retry_after: The pause before its handler starts again after its first failure. It doubles with each failure, up to `retry_after_max`. In seconds. Default: 1 s.
            moves: When it may move to another worker because workers have joined: always (`always`, the default: its handler gets no more messages), while it waits for a message (`idle`), or never (`never`). When its worker closes, it moves in any case.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            wait_for_start: How long the call waits for a worker to start it; `wait_ready` of its task also waits for its handler. After a timeout it is still stored, and starts later. In seconds. Default: the call returns as soon as it is stored.
            retry_after_max: The longest pause after a failure. In seconds. Default: 5 min, or `retry_after` if that is longer.

        Errors: `ConflictError` if the key has a resident.
        Consistency: as `enqueue`.
        Cost: one round trip.

            client = ponos.sync.open("memory://")
            rooms = client.pool("rooms", codec=ponos.json)

            def room(job: ponos.sync.Job[int]) -> None:  # one for each key, on one of all workers
                guests = job.kept or 0
                while job.receive():
                    if job.asks:
                        job.answer(guests)
                    else:
                        guests += job.message
                        job.keep(guests)  # stored with the messages: another worker continues from here

            with rooms.work({"room": room}):
                rooms.dispatch("room", "blue", 0)
                rooms.notify("blue", 2)
                rooms.notify("blue", 3)
                assert rooms.ask("blue", 0, within=5.0) == 5
        """
        return Task(
            do(
                self._ask,
                "pool.dispatch",
                kind,
                key,
                self._encode(payload),
                [
                    task_id,
                    tenant,
                    retry_after,
                    moves,
                    version,
                    wait_for_room,
                    wait_for_start,
                    retry_after_max,
                ],
            ),
            self._codec,
        )

    def reconcile(self, kind: str, keys: Topics, payload: V, *, tenant: str | None = None) -> Reconciled:
        """Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all
        others of this tenant. Without keys it stops all.

        Call it from the handler of a schedule to follow a list that changes. A key is skipped while its resident is
        still stopping, or is of another kind.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Consistency: not atomic; after an error, call it again.
        Cost: it reads all residents of the pool; then a `stop` or a `dispatch` for each difference.
        """
        return Reconciled(*do(self._ask, "pool.reconcile", kind, keys, self._encode(payload), [tenant]))

    def reconcile_each(
        self, kind: str, payloads: Mapping[str, V], *, tenant: str | None = None
    ) -> Reconciled:
        """Does what `reconcile` does, with a payload for each key. A resident that is there keeps the payload that it
        was started with.

        Args:
            tenant: The tenant that they belong to. Default: none.

        Consistency: as `reconcile`.
        Cost: as `reconcile`.
        """
        return Reconciled(
            *do(
                self._ask,
                "pool.reconcile_each",
                kind,
                [[key, self._encode(payload)] for key, payload in payloads.items()],
                [tenant],
            )
        )

    def notify(self, key: str, payload: V, *, tenant: str | None = None) -> None:
        """Sends a message to the resident of a key. It gets all messages in order, each once.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none; `ConflictError` if it was stopped; `LimitedError` if too many
        messages wait for it.
        Consistency: when this returns, the message is stored until the resident has processed it.
        Cost: one round trip, which concurrent calls share.
        """
        do(self._ask, "pool.notify", key, self._encode(payload), [tenant])

    def ask(self, key: str, payload: V, within: float | timedelta, *, tenant: str | None = None) -> V:
        """Sends a request to the resident of a key, and returns its answer.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: as `notify`; `NotFoundError` also if it gives no answer; `TimeoutError` if no answer came in this
        time.
        Cost: as `notify`, and the time of the resident.
        """
        return (do(self._ask, "pool.ask", key, self._encode(payload), within, [tenant])).decoded()

    def stop(self, key: str, *, tenant: str | None = None) -> None:
        """Stops the resident of a key, after it has processed all earlier messages. A handler that does not ask for
        messages is cancelled after the `grace` of its worker.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none.
        Cost: as `notify`.
        """
        do(self._ask, "pool.stop", key, [tenant])

    def schedule(
        self,
        name: str,
        kind: str,
        payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
        cron: str | None = None,
        zone: str | None = None,
        skip_missing_hour: bool = False,
        repeat_double_hour: bool = False,
        every: float | timedelta | None = None,
        catch_up: Literal["skip", "once", "all"] | None = None,
        overlap: Literal["skip", "queue", "cancel", "allow"] | None = None,
        schedule_version: int | None = None,
        paused: bool = False,
        declared_by: str | None = None,
    ) -> None:
        """Creates a schedule, which adds a task of this kind at each of its times, however many workers there are. It
        replaces its tenant's schedule of the same name. The same call again changes nothing, so a program can make it
        at each start.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
            cron: A cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is for seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily" or "@every 90s".
            zone: The time zone of `cron`: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC.
            skip_missing_hour: A time that the clocks of `zone` jump over has no task. Default: its task is added at the moment of the change.
            repeat_double_hour: A time that the clocks of `zone` show twice has two tasks. Default: only the first time has one.
            every: The time between two tasks, instead of `cron`. In seconds.
            catch_up: What to do about tasks that were missed while no worker ran: add none of them (`skip`, the default), one (`once`), or all (`all`).
            overlap: What to do if the previous task has not ended: skip the next one (`skip`, the default), let it wait (`queue`), cancel the previous one (`cancel`), or run both (`allow`).
            schedule_version: The version of the schedule. A lower one cannot replace it, so old programs do not undo a change during a rolling deploy. Default: 0.
            paused: It is paused.
            declared_by: The application that declares it at each start. By this name in `schedules`, a later release of that application finds those that it no longer declares.

        Errors: `InvalidError` without `cron` and `every`, for an invalid expression, or for an unknown `zone`;
        `ConflictError` if it has a higher `schedule_version`.
        Consistency: it adds tasks while there is a worker.
        Cost: one round trip, and four for each task.
        """
        do(
            self._ask,
            "pool.schedule",
            name,
            kind,
            self._encode(payload),
            [
                task_id,
                key,
                at_once,
                tenant,
                priority,
                delay,
                not_before,
                expires,
                time_limit,
                retries,
                retry_after,
                unique,
                unique_until_start,
                unique_for,
                debounce,
                debounce_max,
                park,
                version,
                wait_for_room,
                after,
                moves,
                any_worker,
                headers,
                keep_result,
                retry_after_max,
                detached,
                reuse_id,
                cron,
                zone,
                skip_missing_hour,
                repeat_double_hour,
                every,
                catch_up,
                overlap,
                schedule_version,
                paused,
                declared_by,
            ],
        )

    def backfill(
        self, name: str, start: float | datetime, end: float | datetime, *, tenant: str | None = None
    ) -> Batch:
        """Adds the tasks of a schedule for past times, from the start to before the end. The id of each ends with "@"
        and its time in milliseconds since 1970. They run one after the other, unless the schedule allows overlap. A
        schedule with `every` has no times before it was set.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none; `InvalidError` for more than 1,000 times.
        Consistency: not atomic; a time whose task is still kept gets no second one; see `keep_done` of the workers.
        Cost: one round trip, and one for each task.
        """
        return Batch(*do(self._ask, "pool.backfill", name, start, end, [tenant]))

    def unschedule(self, name: str, *, tenant: str | None = None) -> None:
        """Removes a schedule, and its task if that has not started.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none.
        Cost: one round trip.
        """
        do(self._ask, "pool.unschedule", name, [tenant])

    def limit_tenant(
        self,
        tenant: str,
        *,
        running: int | None = None,
        waiting: int | None = None,
        rate: int | None = None,
        period: float | timedelta | None = None,
        share: int | None = None,
        paused: bool = False,
        burst: int | None = None,
    ) -> None:
        """Limits the tasks of a tenant. This replaces all earlier limits of the tenant. A task that waits for a limit
        does not fail.

        Args:
            running: How many may run at the same time. Default: no limit.
            waiting: How many may wait; further tasks are refused. Default: no limit.
            rate: How many may start in each `period`. Starts are evenly spaced, unless `burst` allows more. Default: no limit.
            period: The period of `rate`. In seconds. Default: 1 s.
            share: The share of a tenant, relative to the other tenants. Default: 1.
            paused: It is paused.
            burst: How many may start at once under a `rate`, after a quiet time. Default: 1.

        Consistency: when this returns, no worker starts anything that exceeds it; running tasks continue. The same
        limits again change nothing.
        Cost: one round trip.
        """
        do(self._ask, "pool.limit_tenant", tenant, [running, waiting, rate, period, share, paused, burst])

    def limit_kind(
        self,
        kind: str,
        *,
        running: int | None = None,
        waiting: int | None = None,
        rate: int | None = None,
        period: float | timedelta | None = None,
        share: int | None = None,
        paused: bool = False,
        burst: int | None = None,
    ) -> None:
        """Limits the tasks of a kind, as `limit_tenant` does.

        Args:
            running: How many may run at the same time. Default: no limit.
            waiting: How many may wait; further tasks are refused. Default: no limit.
            rate: How many may start in each `period`. Starts are evenly spaced, unless `burst` allows more. Default: no limit.
            period: The period of `rate`. In seconds. Default: 1 s.
            share: The share of a tenant, relative to the other tenants. Default: 1.
            paused: It is paused.
            burst: How many may start at once under a `rate`, after a quiet time. Default: 1.
        """
        do(self._ask, "pool.limit_kind", kind, [running, waiting, rate, period, share, paused, burst])

    def limit_key(
        self,
        key: str,
        *,
        running: int | None = None,
        waiting: int | None = None,
        rate: int | None = None,
        period: float | timedelta | None = None,
        share: int | None = None,
        paused: bool = False,
        burst: int | None = None,
    ) -> None:
        """Limits the tasks of a key, of all tenants together, as `limit_tenant` does. It applies to tasks that are added
        while the key has a limit. Without options it removes the limit.

        Args:
            running: How many may run at the same time. Default: no limit.
            waiting: How many may wait; further tasks are refused. Default: no limit.
            rate: How many may start in each `period`. Starts are evenly spaced, unless `burst` allows more. Default: no limit.
            period: The period of `rate`. In seconds. Default: 1 s.
            share: The share of a tenant, relative to the other tenants. Default: 1.
            paused: It is paused.
            burst: How many may start at once under a `rate`, after a quiet time. Default: 1.
        """
        do(self._ask, "pool.limit_key", key, [running, waiting, rate, period, share, paused, burst])

    def limit_tenant_key(
        self,
        tenant: str,
        key: str,
        *,
        running: int | None = None,
        waiting: int | None = None,
        rate: int | None = None,
        period: float | timedelta | None = None,
        share: int | None = None,
        paused: bool = False,
        burst: int | None = None,
    ) -> None:
        """Limits the tasks of one tenant's key, as `limit_key` does and in the place of that limit.

        Args:
            running: How many may run at the same time. Default: no limit.
            waiting: How many may wait; further tasks are refused. Default: no limit.
            rate: How many may start in each `period`. Starts are evenly spaced, unless `burst` allows more. Default: no limit.
            period: The period of `rate`. In seconds. Default: 1 s.
            share: The share of a tenant, relative to the other tenants. Default: 1.
            paused: It is paused.
            burst: How many may start at once under a `rate`, after a quiet time. Default: 1.

        Errors: `ConflictError` while programs of 0.2.0 use the pool.
        """
        do(
            self._ask,
            "pool.limit_tenant_key",
            tenant,
            key,
            [running, waiting, rate, period, share, paused, burst],
        )

    def limit_queue(self, *, waiting: int | None = None) -> None:
        """Limits how many tasks and residents may wait in the whole pool. It counts those that are added while the pool
        has a limit. Without options it removes the limit.

        Args:
            waiting: How many may wait; further tasks are refused. Default: no limit.

        Consistency: when this returns, it holds for all programs; only schedules and retries may exceed it.
        Cost: one round trip.
        """
        do(self._ask, "pool.limit_queue", [waiting])

    def resume_all(
        self,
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
        ],
        max: int,
    ) -> int:
        """Resumes the tasks in a state (`dead`, `parked` or `retrying`), at most `max`, and returns how many.

        Errors: `InvalidError` for another state.
        Consistency: not atomic; a task is skipped if it has changed meanwhile, or if its unique name is taken.
        Cost: that of `tasks`, and one round trip for each.
        """
        return do(self._ask, "pool.resume_all", state, max)

    def assign_tenant(self, tenant: str, group: str) -> None:
        """Assigns a tenant to a group of workers: from now on, only workers of this group run its tasks and residents.
        The group "default" serves all tenants that were never assigned.

        Those that wait follow it, and those that run do so when they next start. If the group has no workers, tasks
        wait for one: `counts` returns how many, and `workers` which groups have workers.

        Consistency: when this returns, no program adds a task of the tenant to another group.
        Cost: one round trip.
        """
        do(self._ask, "pool.assign_tenant", tenant, group)

    def shutdown(self) -> None:
        """Closes all workers of the pool, in all programs, and waits until they have ended. Tasks that wait are kept,
        and run when there are workers again.
        """
        do(self._ask, "pool.shutdown")

    def enqueue_statement(
        self,
        kind: str,
        payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> Statement:
        """Returns the statement that adds a task in a Postgres transaction of your own. The task exists when that
        commits, and not at all if it rolls back.

        Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead
        letter if its `unique` name is taken or a task in `after` is unknown.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: `InvalidError` as for `enqueue`, and on other engines; `ClosedError`.
        Cost: none; the statement inserts one row.
        """
        return Statement(
            *self._ask(
                "pool.enqueue_statement",
                kind,
                self._encode(payload),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                ],
            )
        )

    def task(self, id: str) -> Task[V]:
        """Returns the task with this id, which any program may have added.

        Errors: `InvalidError` if this is not the id of a task.
        Cost: none; the first call on the task shows whether it exists.
        """
        return Task(self._ask("pool.task", id), self._codec)

    def resident(self, key: str, *, tenant: str | None = None) -> Task[V]:
        """Returns the resident of a key, whether it runs or waits for a worker.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return Task(do(self._ask, "pool.resident", key, [tenant]), self._codec)

    def tasks(
        self,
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
        ],
        max: int,
    ) -> list[TaskInfo]:
        """Returns the tasks in a state, at most `max`; for example the dead letters (`dead`).

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: each task as it was at some moment of the search.
        Cost: a few round trips for some hundreds, however many other tasks there are.
        """
        return [TaskInfo(*each) for each in do(self._ask, "pool.tasks", state, max)]

    def schedule_info(self, name: str, *, tenant: str | None = None) -> ScheduleInfo:
        """Returns the state of a schedule.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return ScheduleInfo._of(do(self._ask, "pool.schedule_info", name, [tenant]))

    def schedules(self) -> list[ScheduleInfo]:
        """Returns the schedules of all tenants, sorted by name.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: each as it was at some moment of the search.
        Cost: two round trips for some hundreds.
        """
        return [ScheduleInfo._of(each) for each in do(self._ask, "pool.schedules")]

    def counts(self) -> list[TaskCount]:
        """Returns the number of tasks of each tenant, and that of each kind. So each task is counted twice.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return [TaskCount(*each) for each in do(self._ask, "pool.counts")]

    def backlog(self) -> list[Backlog]:
        """Returns how many tasks are due and have not started, and how long the oldest has waited: for each tenant, kind
        and priority, sorted by these.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: each task as it was at some moment of the search.
        Cost: it reads all waiting tasks without their payloads, some hundreds at a time; `counts` takes one round
        trip.
        """
        return [Backlog._of(each) for each in do(self._ask, "pool.backlog")]

    def workers(self) -> list[WorkerInfo]:
        """Returns the workers of the pool in all programs. One that died is listed until its lease ends.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips.
        """
        return [WorkerInfo(*each) for each in do(self._ask, "pool.workers")]

    def work(
        self,
        handlers: Mapping[str, Callable[[Job[V]], object]],
        *,
        concurrency: int | None = None,
        grace: float | timedelta | None = None,
        weight: int | None = None,
        group: str | None = None,
        versions: Topics = (),
        keep_done: int | None = None,
        keep_done_for: float | timedelta | None = None,
        keep_dead: int | None = None,
        keep_dead_for: float | timedelta | None = None,
        max_blocked: float | timedelta | None = None,
        defaults: Mapping[str, KindOptions] | None = None,
        keep_ids_for: float | timedelta | None = None,
        keep_record_bytes: int | None = None,
    ) -> Worker[V]:
        """Starts a worker: it runs tasks with these handlers, one for each kind, until it is closed. What a handler
        returns is the result of the task; if it fails, the task is retried. Any number of programs can do this, also
        with handlers for other kinds. A task without a key starts on any worker that has room. Use it with `with`, or
        by itself.

        Handlers run in threads, which cannot be interrupted: `ponos.cancellation` tells a handler that it is
        cancelled.

        Args:
            concurrency: How many tasks it runs at the same time. Default: 64.
            grace: How long running handlers may continue when the worker closes, or a resident has to move or stop, before they are cancelled. In seconds. Default: 30 s.
            weight: Its share of the keys, and of the tasks while several workers have room. Default: 1.
            group: The group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see `assign_tenant`. Default: "default".
            versions: The versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other versions wait for another worker. Default: all.
            keep_done: How many tasks that are done or cancelled are kept, with their results: the newest ones of each of its kinds and each tenant, this number times the pool's `slots`. Default: 100.
            keep_done_for: How long it keeps tasks that are done or cancelled. In seconds. Default: one day.
            keep_dead: How many dead letters are kept of each kind and tenant: the newest ones, this number times `slots`. Default: 1,000.
            keep_dead_for: How long it keeps dead letters. In seconds. Default: 14 days.
            max_blocked: How long a handler may block the thread that calls all handlers, before other workers take over. This worker joins again when it is free. In seconds. Default: 10 min.
            defaults:  Defaults for the tasks of some kinds, by kind, such as `retries`, `time_limit`, `compensates` and `on_dead`. They apply whichever program adds a task, unless it gives its own.
            keep_ids_for: How long after its end a task with a `task_id` is kept however many others end, so that the id protects against repeats. A shorter `keep_done_for` or `keep_dead_for` comes first. In seconds. Default: 10 min.
            keep_record_bytes: How many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest records go first. Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.

        Errors: `InvalidError` without handlers; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: at least once: the tasks of a killed program run elsewhere after the lease.
        Cost: some round trips to join; an idle worker sends about one command a second. It holds only the tasks that
        it runs.

            client = ponos.sync.open("memory://")
            greetings = client.pool("greetings", codec=ponos.json)

            def greet(job: ponos.sync.Job[str]) -> str:
                return f"hello {job.payload}"

            with greetings.work({"greet": greet}, concurrency=8):
                task = greetings.enqueue("greet", "ann")
                assert task.result() == "hello ann"
        """
        return self._open(
            lambda handle: Worker(handle, handlers, self._codec),
            "pool.work",
            list(handlers),
            [
                concurrency,
                grace,
                weight,
                group,
                versions,
                keep_done,
                keep_done_for,
                keep_dead,
                keep_dead_for,
                max_blocked,
                defaults,
                keep_ids_for,
                keep_record_bytes,
            ],
        )

    def release(self) -> None:
        """Ends this handle, and closes its workers. Other handles of the pool go on, and tasks that wait are kept."""
        do(self._ask, "pool.release")

    def close(self) -> None:
        """Ends all handles of the pool in this client, each as `release` does. It warns if that ends a worker of another
        handle. A second call does nothing.
        """
        do(self._ask, "pool.close")

    def info(self) -> PoolInfo:
        """Returns the settings of the pool, for each kind how many tasks are in each state, and why tasks wait.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: about ten round trips, and one for each long queue. Tasks that run, or wait for their key or for other
        tasks, are read one by one: up to 20,000 of each sort.
        """
        return PoolInfo._of(do(self._ask, "pool.info"))

    def find(
        self,
        *,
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
        | None = None,
        kind: str | None = None,
        tenant: str | None = None,
        key: str | None = None,
        task_id: str | None = None,
        error: str | None = None,
        payload: str | None = None,
        worker: str | None = None,
        since: float | datetime | None = None,
        until: float | datetime | None = None,
        cursor: str | None = None,
        scan: int | None = None,
        max: int | None = None,
        error_pattern: str | None = None,
    ) -> TaskPage:
        """Returns a page of the tasks that match a filter. They come state by state; those that have ended come newest
        first.

        Args:
            state: Their state.
            kind: Their kind.
            tenant: Their tenant.
            key: Their key.
            task_id: The id of a task, or the own id that it was enqueued with.
            error: A part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
            payload: A part of their payload as it is stored. A task that is done has none.
            worker: The id of the worker that runs them, or has done them.
            since: The earliest time at which they have ended or were parked, or else were enqueued.
            until: The latest such time.
            cursor: Where an earlier call with the same filter has stopped.
            scan: After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show progress and stop. Default: no limit.
            max: How many tasks a page has at most. Default: 100.
            error_pattern: The pattern of their last error, as `error_groups` gives it.

        Errors: `InvalidError` for a wrong cursor; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: a task that changes its state meanwhile may come twice or not at all.
        Cost: two to four round trips for each 250 tasks that it looks at. A state, a full id, and the time of an end
        narrow the search without a scan.
        """
        return TaskPage._of(
            do(
                self._ask,
                "pool.find",
                [
                    state,
                    kind,
                    tenant,
                    key,
                    task_id,
                    error,
                    payload,
                    worker,
                    since,
                    until,
                    cursor,
                    scan,
                    max,
                    error_pattern,
                ],
            )
        )

    def error_groups(
        self,
        *,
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
        | None = None,
        kind: str | None = None,
        tenant: str | None = None,
    ) -> list[ErrorGroup]:
        """Groups tasks by their kind, their state and the cause of their error. They are dead, parked or retrying, or
        have a step that fails. The largest group is first.

        Args:
            state: Their state. Default: "dead", "parked" and "retrying".
            kind: Their kind.
            tenant: Their tenant.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: it reads all these tasks with their errors: four round trips for each 250.
        """
        return [ErrorGroup(*each) for each in do(self._ask, "pool.error_groups", [state, kind, tenant])]

    def history(self) -> list[PoolSample]:
        """Returns the numbers of the pool over the last day, oldest first: one sample a minute for the last hour, and
        four an hour before that. Its workers store them, so there are none of a time without workers, or in which
        nothing changed.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return [PoolSample._of(each) for each in do(self._ask, "pool.history")]

    def events(self, *, cursor: str | None = None, wait: float | timedelta | None = None) -> TaskPage:
        """Returns the next page of the pool's feed: the tasks that became done, dead, parked or cancelled, in the order
        of time.

        Args:
            cursor: The cursor of the page before. Default: the feed begins now.
            wait: How long to wait if no task has ended. In seconds. Default: not at all.

        Errors: as `find`.
        Consistency: a cursor stays valid across restarts. A task is left out if it was resumed, or is no longer kept.
        Cost: seven round trips for up to 250 tasks; while it waits, it polls up to four times a second.
        """
        return TaskPage._of(do(self._ask, "pool.events", [cursor, wait]))

    def why_key(self, key: str, *, tenant: str | None = None) -> Why:
        """Says what keeps the tasks of a key waiting: why the task that holds the key has not ended, or its resident.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: about ten round trips; if no task of this tenant holds the key, a scan of the tasks that have not ended.
        """
        return Why(*do(self._ask, "pool.why_key", key, [tenant]))

    def limits(self) -> list[LimitInfo]:
        """Returns all limits and pauses that are set.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips for some hundreds.
        """
        return [LimitInfo._of(each) for each in do(self._ask, "pool.limits")]

    def schedule_runs(self, name: str, *, tenant: str | None = None) -> list[ScheduleRun]:
        """Returns the last five runs of a schedule that have ended or are parked, oldest first. One that was no longer
        kept at the next tick is left out.

        Errors*, *cost: as `schedule_info`.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.
        """
        return [ScheduleRun(*each) for each in do(self._ask, "pool.schedule_runs", name, [tenant])]

    def schedule_payload(self, name: str, *, tenant: str | None = None) -> V:
        """Returns the payload of a schedule's tasks.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is no such schedule; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip.
        """
        return (do(self._ask, "pool.schedule_payload", name, [tenant])).decoded()

    def resume_where(
        self,
        *,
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
        | None = LEFT_OUT,
        kind: str | None = LEFT_OUT,
        tenant: str | None = LEFT_OUT,
        key: str | None = LEFT_OUT,
        task_id: str | None = LEFT_OUT,
        error: str | None = LEFT_OUT,
        payload: str | None = LEFT_OUT,
        worker: str | None = LEFT_OUT,
        since: float | datetime | None = LEFT_OUT,
        until: float | datetime | None = LEFT_OUT,
        cursor: str | None = None,
        scan: int | None = None,
        dry_run: bool = False,
        all: bool = False,
        error_pattern: str | None = LEFT_OUT,
        at_most: int | None = None,
    ) -> BulkResult:
        """Retries the dead and parked tasks that match, oldest first, or with that state the cancelled ones. With the
        state "retrying" or "delayed", it runs those now.

        Args:
            state: Their state.
            kind: Their kind.
            tenant: Their tenant.
            key: Their key.
            task_id: The id of a task, or the own id that it was enqueued with.
            error: A part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
            payload: A part of their payload as it is stored. A task that is done has none.
            worker: The id of the worker that runs them, or has done them.
            since: The earliest time at which they have ended or were parked, or else were enqueued.
            until: The latest such time.
            cursor: Where an earlier call with the same filter has stopped.
            scan: After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show progress and stop. Default: no limit.
            dry_run: The tasks are only counted.
            all: The filter may be empty. So a value that is missing by mistake does not change the whole pool.
            error_pattern: The pattern of their last error, as `error_groups` gives it.
            at_most: If more tasks match or would be cancelled with them, the call fails with `LimitedError` and changes nothing. So a value that is missing by mistake does little harm. Default: no limit.

        Consistency: not atomic. Tasks that are enqueued or fail again meanwhile are left alone.
        Cost: that of `find`, and a round trip for about 20 changes.
        """
        return BulkResult(
            *do(
                self._ask,
                "pool.resume_where",
                by_name(
                    state=state,
                    kind=kind,
                    tenant=tenant,
                    key=key,
                    task_id=task_id,
                    error=error,
                    payload=payload,
                    worker=worker,
                    since=since,
                    until=until,
                    cursor=cursor,
                    scan=scan,
                    dry_run=dry_run,
                    all=all,
                    error_pattern=error_pattern,
                    at_most=at_most,
                ),
            )
        )

    def cancel_where(
        self,
        *,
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
        | None = LEFT_OUT,
        kind: str | None = LEFT_OUT,
        tenant: str | None = LEFT_OUT,
        key: str | None = LEFT_OUT,
        task_id: str | None = LEFT_OUT,
        error: str | None = LEFT_OUT,
        payload: str | None = LEFT_OUT,
        worker: str | None = LEFT_OUT,
        since: float | datetime | None = LEFT_OUT,
        until: float | datetime | None = LEFT_OUT,
        cursor: str | None = None,
        scan: int | None = None,
        dry_run: bool = False,
        all: bool = False,
        error_pattern: str | None = LEFT_OUT,
        at_most: int | None = None,
    ) -> BulkResult:
        """Cancels the tasks that match and have not ended.

        Args:
            state: Their state.
            kind: Their kind.
            tenant: Their tenant.
            key: Their key.
            task_id: The id of a task, or the own id that it was enqueued with.
            error: A part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
            payload: A part of their payload as it is stored. A task that is done has none.
            worker: The id of the worker that runs them, or has done them.
            since: The earliest time at which they have ended or were parked, or else were enqueued.
            until: The latest such time.
            cursor: Where an earlier call with the same filter has stopped.
            scan: After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show progress and stop. Default: no limit.
            dry_run: The tasks are only counted.
            all: The filter may be empty. So a value that is missing by mistake does not change the whole pool.
            error_pattern: The pattern of their last error, as `error_groups` gives it.
            at_most: If more tasks match or would be cancelled with them, the call fails with `LimitedError` and changes nothing. So a value that is missing by mistake does little harm. Default: no limit.

        Consistency: as `resume_where`.
        """
        return BulkResult(
            *do(
                self._ask,
                "pool.cancel_where",
                by_name(
                    state=state,
                    kind=kind,
                    tenant=tenant,
                    key=key,
                    task_id=task_id,
                    error=error,
                    payload=payload,
                    worker=worker,
                    since=since,
                    until=until,
                    cursor=cursor,
                    scan=scan,
                    dry_run=dry_run,
                    all=all,
                    error_pattern=error_pattern,
                    at_most=at_most,
                ),
            )
        )

    def delete_where(
        self,
        *,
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
        | None = LEFT_OUT,
        kind: str | None = LEFT_OUT,
        tenant: str | None = LEFT_OUT,
        key: str | None = LEFT_OUT,
        task_id: str | None = LEFT_OUT,
        error: str | None = LEFT_OUT,
        payload: str | None = LEFT_OUT,
        worker: str | None = LEFT_OUT,
        since: float | datetime | None = LEFT_OUT,
        until: float | datetime | None = LEFT_OUT,
        cursor: str | None = None,
        scan: int | None = None,
        dry_run: bool = False,
        all: bool = False,
        error_pattern: str | None = LEFT_OUT,
        at_most: int | None = None,
    ) -> BulkResult:
        """Deletes the tasks that match. The filter needs an id, or a state other than "running".

        Args:
            state: Their state.
            kind: Their kind.
            tenant: Their tenant.
            key: Their key.
            task_id: The id of a task, or the own id that it was enqueued with.
            error: A part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
            payload: A part of their payload as it is stored. A task that is done has none.
            worker: The id of the worker that runs them, or has done them.
            since: The earliest time at which they have ended or were parked, or else were enqueued.
            until: The latest such time.
            cursor: Where an earlier call with the same filter has stopped.
            scan: After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show progress and stop. Default: no limit.
            dry_run: The tasks are only counted.
            all: The filter may be empty. So a value that is missing by mistake does not change the whole pool.
            error_pattern: The pattern of their last error, as `error_groups` gives it.
            at_most: If more tasks match or would be cancelled with them, the call fails with `LimitedError` and changes nothing. So a value that is missing by mistake does little harm. Default: no limit.

        Consistency: as `resume_where`.
        """
        return BulkResult(
            *do(
                self._ask,
                "pool.delete_where",
                by_name(
                    state=state,
                    kind=kind,
                    tenant=tenant,
                    key=key,
                    task_id=task_id,
                    error=error,
                    payload=payload,
                    worker=worker,
                    since=since,
                    until=until,
                    cursor=cursor,
                    scan=scan,
                    dry_run=dry_run,
                    all=all,
                    error_pattern=error_pattern,
                    at_most=at_most,
                ),
            )
        )

    def pause(self, *, kind: str | None = LEFT_OUT, tenant: str | None = LEFT_OUT) -> None:
        """Pauses the pool, a kind or a tenant. Its limits stay as they are, and setting them does not end the pause.

        Args:
            kind: The kind.
            tenant: The tenant.

        Consistency: when this returns, no worker claims such a task; running tasks continue.
        Cost: one round trip.
        """
        do(self._ask, "pool.pause", by_name(kind=kind, tenant=tenant))

    def resume(self, *, kind: str | None = LEFT_OUT, tenant: str | None = LEFT_OUT) -> None:
        """Ends a pause, also one that was set with a limit. The other limits stay, and so do pauses of other kinds and
        tenants.

        Args:
            kind: The kind.
            tenant: The tenant.
        """
        do(self._ask, "pool.resume", by_name(kind=kind, tenant=tenant))

    def pause_schedule(self, name: str, *, tenant: str | None = None) -> None:
        """Pauses a schedule, also if a program declares it again. Runs in between are not made up for.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none.
        """
        do(self._ask, "pool.pause_schedule", name, [tenant])

    def resume_schedule(self, name: str, *, tenant: str | None = None) -> None:
        """Ends the pause of a schedule, also one that it was declared with.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none.
        """
        do(self._ask, "pool.resume_schedule", name, [tenant])

    def trigger(self, name: str, *, tenant: str | None = None) -> Task[V]:
        """Adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is.

        Args:
            tenant: The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only tenant that has this key or name.

        Errors: `NotFoundError` if there is none.
        """
        return Task(do(self._ask, "pool.trigger", name, [tenant]), self._codec)

    def drain(self, worker: str) -> None:
        """Closes the worker with this id, in any program: it takes nothing new, and its handlers have their grace. This
        does not wait.

        Errors: `NotFoundError` if there is no such worker.
        """
        do(self._ask, "pool.drain", worker)

    def limit_budget(
        self,
        name: str,
        *,
        rate: int | None = None,
        tenant_rate: int | None = None,
        period: float | timedelta | None = None,
    ) -> None:
        """Sets a budget, such as the tokens of a provider, which handlers `spend` over all workers. All units of a
        period may be spent at once.

        Args:
            rate: The units in any `period`, for all tenants together. Default: no limit.
            tenant_rate: The units in any `period`, for each tenant. Default: no limit.
            period: The period of both rates. A rate needs one. In seconds.

        Errors: `InvalidError`, `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: when this returns, no spend exceeds it. What was spent still counts, and the same budget again
        changes nothing.
        Cost: one round trip; a few more if it changes.
        """
        do(self._ask, "pool.limit_budget", name, [rate, tenant_rate, period])

    def budgets(self) -> list[BudgetInfo]:
        """Returns the budgets that are set, sorted by name.

        Errors: `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.
        """
        return [BudgetInfo._of(each) for each in do(self._ask, "pool.budgets")]

    def enqueue_and_notify(
        self,
        kind: str,
        payload: V,
        name: str,
        message: object,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> Task[V]:
        """Sends a message to the mailbox `name` of the task with this `task_id`, and adds that task in the same step if
        it does not exist. One that is done or cancelled is replaced.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: `InvalidError` without a `task_id`, or with `unique` or `after`; `ConflictError` if the task is a dead
        letter; those of `enqueue`.
        Consistency: a task that ends without this message begins again with it.
        Cost: one round trip; four to replace a task.
        """
        return Task(
            do(
                self._ask,
                "pool.enqueue_and_notify",
                kind,
                self._encode(payload),
                name,
                encode_any(self._codec, message),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                ],
            ),
            self._codec,
        )

    def check_replays(self) -> list[TaskInfo]:
        """Replays each unfinished workflow that has run before, and returns those that diverge; their `error` says how.
        Open the client with "memory://?replay=check", import an export of real tasks, and start a worker with the new
        code. No step runs there. It first removes the pauses and limits of that copy. Tasks without a worker are left
        out, with a warning.

        Errors: `InvalidError` on any other URL, and without a worker; `TimeoutError` if a task does not start;
        `ClosedError`.
        Cost: one run of each task, and three seconds more if it diverges.
        """
        return [TaskInfo(*each) for each in do(self._ask, "pool.check_replays")]

    def _open(self, kind: Callable[[Any], T], *args: object) -> T:
        return kind(do(self._ask, *args))

    @property
    def name(self) -> str:
        """The pool's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the pool's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.Pool {self.name!r}>"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()


class Task(Held[V]):
    """A task that a pool was asked for, made by `Pool.enqueue` or `Pool.task`: `task.result()` waits for its end.

    Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
    Cost: one round trip.
    Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
    """

    __slots__ = ()

    @property
    def id(self) -> str:
        """Returns its id, the same in all programs."""
        return self._ask("task.id")

    @property
    def is_new(self) -> bool:
        """Returns whether the call that returned this object has added the task. It has not if a task with that
        `task_id` was there, or has got the payload by `debounce`. If two calls race and one loses its connection,
        both may say so.
        """
        return self._ask("task.is_new")

    def info(self) -> TaskInfo:
        """Returns its state.

        Cost: one round trip; up to four if it waits, has failed or has reported progress.
        """
        return TaskInfo(*do(self._ask, "task.info"))

    def next_progress(self, seen: str) -> str:
        """Waits until its handler has reported a progress other than the one that was seen, and returns it; empty text
        if the task has ended without one.

        Consistency: the latest report; earlier ones may be skipped.
        Cost: as `result`, and a round trip for each report.
        """
        return do(self._ask, "task.next_progress", seen)

    def wait_ready(self, within: float | timedelta) -> None:
        """Waits until a resident has started well, at most for this time: its handler waits for a message, has called
        `report_ready`, or has ended without a failure.

        Errors: `ConflictError`, with the error of the handler, if that has failed before. The resident is retried all
        the same, until it is stopped. `ConflictError` also if it was cancelled or is a dead letter; `TimeoutError` if
        it is not ready yet; `InvalidError` for a task that is no resident.
        Consistency: it stays ready when it moves or is retried.
        Cost: it polls, at first after 2 ms and at last four times a second.
        """
        do(self._ask, "task.wait_ready", within)

    def payload(self) -> V:
        """Returns its payload, for example to export or correct a dead letter.

        Errors: `NotFoundError` if it is done, and its record is not kept: see `keep_record_bytes`.
        """
        return (do(self._ask, "task.payload")).decoded()

    def result(self, *, timeout: float | timedelta | None = None) -> V | None:
        """Waits until it has ended, and returns what its handler returned.

        Args:
            timeout: How long the call waits at most. The task goes on after that. In seconds. Default: no limit.

        Errors: `ConflictError` if it is a dead letter or was cancelled, with the reason; `TimeoutError` if the time
        to wait is over: the task goes on.
        Cost: a round trip, another when it has ended, and some while it runs, in case a message was lost: about 60 in
        the first hour.
        """
        with lending(self):
            found = do(self._ask, "task.result", [timeout])
        return None if found is None else self._codec.decode_result(found.encoded())

    def cancel(self) -> None:
        """Cancels it. If it waits, it does not start; if it runs, its handler is cancelled, and it is not retried. If
        the last worker of the pool has died with it, this waits for a lease to be sure of that.
        """
        do(self._ask, "task.cancel")

    def resume(
        self,
        *,
        forget: Topics = (),
        forget_from: str | None = None,
        forget_all: bool = False,
        keep: Topics = (),
        forget_errors: bool = False,
        accept_divergence: bool = False,
    ) -> None:
        """Retries a dead letter, or a parked or cancelled task, with all its retries. With a failing step, or to forget
        checkpoints, it may also be "waiting".

        Only what has failed runs again, down through its children. Then parents that have failed with it go on too.
        An error stays if the handler has begun other steps after it. A cancelled task whose record is not kept begins
        anew.

        Args:
            forget: It forgets these.
            forget_from: It forgets this one, and all that were stored after it.
            forget_all: It forgets all.
            keep: It forgets all but these.
            forget_errors: It and its children forget all stored errors, also those after which other steps have run.
            accept_divergence: A diverged task goes on with the code that it has now. Steps that it has no checkpoint for run, even if they ran under another name.

        Errors: `ConflictError` in another state, after a compensation, and for a cancelled task that is a resident or
        followed others; `InvalidError` for the name of a checkpoint that it does not have.
        """
        do(
            self._ask,
            "task.resume",
            [forget, forget_from, forget_all, keep, forget_errors, accept_divergence],
        )

    def resume_with(
        self,
        payload: V,
        *,
        forget: Topics = (),
        forget_from: str | None = None,
        forget_all: bool = False,
        keep: Topics = (),
        forget_errors: bool = False,
        accept_divergence: bool = False,
    ) -> None:
        """Starts it again as `resume` does, with another payload. If the options do not say which checkpoints it keeps,
        a warning names them.

        Args:
            forget: It forgets these.
            forget_from: It forgets this one, and all that were stored after it.
            forget_all: It forgets all.
            keep: It forgets all but these.
            forget_errors: It and its children forget all stored errors, also those after which other steps have run.
            accept_divergence: A diverged task goes on with the code that it has now. Steps that it has no checkpoint for run, even if they ran under another name.
        """
        do(
            self._ask,
            "task.resume_with",
            payload if isinstance(payload, bytes) else self._encode(payload),
            [forget, forget_from, forget_all, keep, forget_errors, accept_divergence],
        )

    def why(self) -> Why:
        """Says why the task has not ended, and what would end the wait. If there are several causes, it names the first
        to remove.

        Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: about ten round trips.
        """
        return Why(*do(self._ask, "task.why"))

    def headers(self) -> dict[str, bytes]:
        """Returns the headers that it was added with, such as the context of its trace.

        Errors: `NotFoundError` if it is done, or has ended long ago; `ClosedError`, `TimeoutError`,
        `UnavailableError`.
        Cost: one round trip.
        """
        return dict(do(self._ask, "task.headers"))

    def attempts(self) -> list[Attempt]:
        """Returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has succeeded.

        Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: four round trips.
        """
        return [Attempt(*each) for each in do(self._ask, "task.attempts")]

    def logs(self) -> TaskLog:
        """Returns what its handlers have written with `log`: the newest 32 KiB, for as long as the task is kept.

        Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: two round trips.
        """
        return TaskLog._of(do(self._ask, "task.logs"))

    def run_now(self) -> None:
        """Ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker. A
        suspended task runs, and waits again if its code still has that wait.

        Errors: `ConflictError` if it is not delayed, retrying or suspended.
        """
        do(self._ask, "task.run_now")

    def delete(self) -> None:
        """Deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are tasks that
        wait for it.

        Errors: `ConflictError` if it runs and is not cancelled.
        """
        do(self._ask, "task.delete")

    def signal(self, name: str, value: object) -> None:
        """Sends the signal that its handler waits for, now or later. A name takes one signal.

        Errors: `ConflictError` if the task has ended, has this signal already, or has stopped waiting for it;
        `LimitedError` above the limits of checkpoints; `NotFoundError`, `ClosedError`, `TimeoutError`,
        `UnavailableError`.
        Consistency: when this returns, the signal is stored with the task.
        Cost: one round trip.
        """
        do(self._ask, "task.signal", name, encode_any(self._codec, value))

    def signal_statement(self, name: str, value: object) -> Statement:
        """Returns the statement that sends a signal in a Postgres transaction of your own. One that the task does not
        take is kept in the view "requests", with the reason.

        Errors: `InvalidError` for a value over `max_value`, and on other engines; `ClosedError`.
        Cost: none; the statement inserts one row.
        """
        return Statement(*self._ask("task.signal_statement", name, encode_any(self._codec, value)))

    def checkpoints(self) -> list[CheckpointInfo]:
        """Returns its checkpoints, oldest first. A task that is done or cancelled has them while its record is kept: see
        `keep_record_bytes`.

        Errors: `NotFoundError` if it has ended long ago; `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips, and one more for every 125 checkpoints.
        """
        return [CheckpointInfo(*each) for each in do(self._ask, "task.checkpoints")]

    def output(self) -> list[OutputItem]:
        """Returns the chunks that its handler has written so far, without those that were discarded. They are kept as
        long as the task.

        Cost: two round trips; more for long output of a task that has not ended.
        """
        return [OutputItem(*each) for each in do(self._ask, "task.output")]

    def next_output(self, after: str, *, timeout: float | timedelta | None = None) -> list[OutputItem]:
        """Waits for output behind the cursor of an earlier item, or from the start if that is empty text. It returns no
        item once the task is done and all is read.

        Args:
            timeout: How long the call waits at most. The task goes on after that. In seconds. Default: no limit.

        Errors: `InvalidError` for a text that is no cursor; `TimeoutError` if the time to wait is over; after the
        last output, `ConflictError` if the task is a dead letter or was cancelled.
        Consistency: a reader that obeys each discard ends with the output of the tries that count, from any cursor.
        Cost: two round trips.
        """
        return [OutputItem(*each) for each in do(self._ask, "task.next_output", after, [timeout])]

    @overload
    def published(self, name: str, *, timeout: float | timedelta | None = None, type: type[T]) -> T | None:
        """Returns the value that its handler has published last under this name; nothing if there is none when the
        `timeout` is over, or the task has ended. It needs no worker.

        Args:
            timeout: How long the call waits at most, if there is no such value yet. In seconds. Default: it does not wait.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Cost: two round trips, and as many whenever the task changes while this waits.
        """

    @overload
    def published(
        self, name: str, *, timeout: float | timedelta | None = None, type: UnionType | None = None
    ) -> Any: ...

    def published(self, name: str, *, timeout: float | timedelta | None = None, type: object = None) -> Any:
        """Returns the value that its handler has published last under this name; nothing if there is none when the
        `timeout` is over, or the task has ended. It needs no worker.

        Args:
            timeout: How long the call waits at most, if there is no such value yet. In seconds. Default: it does not wait.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Cost: two round trips, and as many whenever the task changes while this waits.
        """
        found = do(self._ask, "task.published", name, [timeout])
        return None if found is None else form_of(self._codec, name, type).result(found)

    def published_names(self) -> list[str]:
        """Returns the names under which its handler has published values, sorted.

        Cost: two round trips.
        """
        return do(self._ask, "task.published_names")

    def notify(self, name: str, value: object) -> None:
        """Sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order, each once:
        see `next_message`.

        Errors: `ConflictError` if the task has ended; `LimitedError` above the limits of checkpoints;
        `NotFoundError`, `ClosedError`, `TimeoutError`, `UnavailableError`.
        Consistency: when this returns, the message is stored with the task.
        Cost: one round trip.
        """
        do(self._ask, "task.notify", name, encode_any(self._codec, value))

    def notify_once(self, name: str, value: object, dedup_id: str) -> None:
        """Sends a message as `notify` does, but the handler skips it if it has got one with this `dedup_id` from that
        mailbox. When the task begins again, it remembers the last 1,000 ids.

        Errors: `InvalidError` for an empty id; as `notify`.
        Cost: one round trip.
        """
        do(self._ask, "task.notify_once", name, encode_any(self._codec, value), dedup_id)

    @overload
    def ask(self, name: str, value: object, within: float | timedelta, *, type: type[T]) -> T:
        """Sends a request to the mailbox of this name, and waits for the answer, at most for the time `within`.

        Args:
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: as `notify`; `NotFoundError` also if it gives no answer; `TimeoutError` if no answer came in time: the
        task may still process the request then.
        Cost: as `notify`, and the time of the handler.
        """

    @overload
    def ask(
        self, name: str, value: object, within: float | timedelta, *, type: UnionType | None = None
    ) -> Any: ...

    def ask(self, name: str, value: object, within: float | timedelta, *, type: object = None) -> Any:
        """Sends a request to the mailbox of this name, and waits for the answer, at most for the time `within`.

        Args:
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: as `notify`; `NotFoundError` also if it gives no answer; `TimeoutError` if no answer came in time: the
        task may still process the request then.
        Cost: as `notify`, and the time of the handler.
        """
        found = do(self._ask, "task.ask", name, encode_any(self._codec, value), within)
        return form_of(self._codec, name, type).result(found)

    def run_again(self) -> str:
        """Adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, and returns
        its id. All its steps run again, with new tokens.

        Errors: `ConflictError` if this one has not ended, is a resident, or has followed other tasks; `NotFoundError`
        if its record is not kept; `LimitedError`, `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: three round trips.
        """
        return do(self._ask, "task.run_again")

    def plan_resume(
        self,
        *,
        forget: Topics = (),
        forget_from: str | None = None,
        forget_all: bool = False,
        keep: Topics = (),
        forget_errors: bool = False,
        accept_divergence: bool = False,
    ) -> ResumePlan:
        """Says what `resume` would run again with these options, and changes nothing.

        Args:
            forget: It forgets these.
            forget_from: It forgets this one, and all that were stored after it.
            forget_all: It forgets all.
            keep: It forgets all but these.
            forget_errors: It and its children forget all stored errors, also those after which other steps have run.
            accept_divergence: A diverged task goes on with the code that it has now. Steps that it has no checkpoint for run, even if they ran under another name.

        Errors: as `resume`.
        Cost: about five round trips, and as many for each parent.
        """
        return ResumePlan(
            *do(
                self._ask,
                "task.plan_resume",
                [forget, forget_from, forget_all, keep, forget_errors, accept_divergence],
            )
        )

    def watch_progress(self) -> Iterator[str]:
        """Yields the progress that its handler reports, until the task has ended: see `next_progress`."""
        seen = ""
        while seen := self.next_progress(seen):
            yield seen

    def watch_output(self, after: str | None = None) -> Iterator[OutputItem]:
        """Yields the output of the task behind a cursor, or from the start, until the task has ended. At an item with
        `is_discard`, drop the chunks from its `index` on.

        Errors: as `next_output`.
        """
        while items := self.next_output(after or ""):
            for item in items:
                after = item.cursor
                yield item

    def __repr__(self) -> str:
        return f"<ponos.sync.Task {self.id}>"


class Ring(Held[Any]):
    """This process as a peer of a ring, made by `ponos.sync.join_ring`: share it between threads.

    Each key is kept on several peers, and any peer takes any call. Peers can come, go and die while the ring
    works: the others make new copies. At the end of `with` it leaves the ring, and hands its keys over; `close`
    ends it at once.
    """

    __slots__ = ()

    @overload
    def store(
        self,
        name: str,
        *,
        codec: None = ...,
        answers: int | None = ...,
        level: Literal["one", "quorum", "all"] | None = ...,
        copies: int | None = ...,
    ) -> Store[bytes]:
        """Opens a store of this name: a part of the ring's keys with names of its own.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            answers: How many peers have to answer each call that says nothing else. Default: most of those that keep the key.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            copies: On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores of one name with different numbers have no keys in common.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces).
        Cost: none.
        """

    @overload
    def store(
        self,
        name: str,
        *,
        codec: Codec[V],
        answers: int | None = ...,
        level: Literal["one", "quorum", "all"] | None = ...,
        copies: int | None = ...,
    ) -> Store[V]: ...

    def store(
        self,
        name: str,
        *,
        codec: Codec[Any] | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        copies: int | None = None,
    ) -> Store[Any]:
        """Opens a store of this name: a part of the ring's keys with names of its own.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            answers: How many peers have to answer each call that says nothing else. Default: most of those that keep the key.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            copies: On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores of one name with different numbers have no keys in common.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces).
        Cost: none.
        """
        codec = known(codec)
        handle = do(self._ask, "ring.store", name, codec.name, [answers, level, copies])
        return Store(handle if codec is raw else Handle(handle, codec=codec), codec, name)

    def dashboard(
        self,
        *,
        listen: str | None = None,
        user: str | None = None,
        password: str | None = None,
        read_only: bool = False,
        hide_payloads: bool = False,
        path_prefix: str | None = None,
        proxy_host: str | None = None,
    ) -> str:
        """Serves the dashboard of the ring, and returns its URL. It shows members, partitions and hand-overs, until this
        peer has ended.

        Args:
            listen: The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
            user: The user of the login. Default: any.
            password: The password of the login, of at least 8 characters. It is needed unless the address is a loopback address.
            read_only: Whether it refuses all changes.
            hide_payloads: Whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors, ids and keys still are.
            path_prefix: The path under which a proxy passes requests on, such as "/ops/ponos".
            proxy_host: The host name of a proxy on this machine that has a login of its own. Without a password, only requests for this name and for loopback names are answered.

        Errors: `InvalidError` if the address is in use, if other machines could reach it without a password, or for a
        bad option; `ClosedError`.
        Cost: none while no page is open.
        """
        return do(
            self._ask,
            "ring.dashboard",
            [listen, user, password, read_only, hide_payloads, path_prefix, proxy_host],
        )

    @overload
    def multistore(
        self,
        name: str,
        *,
        codec: None = ...,
        answers: int | None = ...,
        level: Literal["one", "quorum", "all"] | None = ...,
        copies: int | None = ...,
    ) -> Multistore[bytes]:
        """Opens a store of this name whose keys can have several values. It has nothing in common with a `store` of the
        same name.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            answers: How many peers have to answer each call that says nothing else. Default: most of those that keep the key.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            copies: On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores of one name with different numbers have no keys in common.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces).
        Cost: none.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            carts = ring.multistore("carts", codec=ponos.json)
            carts.set("ann", ["milk"])

            found = carts.entries("ann")  # several values, if programs have written them at the same time
            things = {thing for cart in found for thing in cart.value} | {"tea"}
            carts.set("ann", sorted(things), seen=[cart.version for cart in found])
            assert carts.get("ann") == [["milk", "tea"]]
            ring.leave()
        """

    @overload
    def multistore(
        self,
        name: str,
        *,
        codec: Codec[V],
        answers: int | None = ...,
        level: Literal["one", "quorum", "all"] | None = ...,
        copies: int | None = ...,
    ) -> Multistore[V]: ...

    def multistore(
        self,
        name: str,
        *,
        codec: Codec[Any] | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        copies: int | None = None,
    ) -> Multistore[Any]:
        """Opens a store of this name whose keys can have several values. It has nothing in common with a `store` of the
        same name.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.
            answers: How many peers have to answer each call that says nothing else. Default: most of those that keep the key.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            copies: On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores of one name with different numbers have no keys in common.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces).
        Cost: none.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            carts = ring.multistore("carts", codec=ponos.json)
            carts.set("ann", ["milk"])

            found = carts.entries("ann")  # several values, if programs have written them at the same time
            things = {thing for cart in found for thing in cart.value} | {"tea"}
            carts.set("ann", sorted(things), seen=[cart.version for cart in found])
            assert carts.get("ann") == [["milk", "tea"]]
            ring.leave()
        """
        codec = known(codec)
        handle = do(self._ask, "ring.multistore", name, codec.name, [answers, level, copies])
        return Multistore(handle if codec is raw else Handle(handle, codec=codec), codec, name)

    @property
    def address(self) -> str:
        """Where others reach this peer: with the port that it has got, if the URL has port 0. A client has none: ""."""
        return self._ask("ring.address")

    def status(self) -> RingStatus:
        """Returns who is in the ring, and how much this peer has.

        Errors: `ClosedError`.
        Cost: none.
        """
        return RingStatus._of(do(self._ask, "ring.status"))

    def events(self, after: int) -> list[RingEvent]:
        """Returns the events whose numbers are above `after`, and waits if there is none yet. Give 0 first, and then the
        number of the last event that you have got.

        Errors: `ClosedError`.
        Consistency: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the numbers have a
        gap, read the status.
        Cost: none.
        """
        return [RingEvent._of(each) for each in do(self._ask, "ring.events", after)]

    def layout(self) -> list[Owners]:
        """Returns the owners of each partition, in the order of the partitions. During a hand-over these are the new
        owners.

        Errors: `ClosedError`.
        Consistency: as this peer knows the ring.
        Cost: none.
        """
        return [Owners(*each) for each in do(self._ask, "ring.layout")]

    def set_peers(self, peers: Topics) -> None:
        """Replaces the addresses in `peers`, for a program that finds the other peers by itself. Join with the first
        list, and call this when it changes. Names, files and registries in `peers` stay. The list only says where to
        look: a member that it lacks stays until it leaves or is silent.

        Errors: `InvalidError` if an entry is not an address such as "10.0.0.5:7400": the list stays as it was;
        `ClosedError`.
        Consistency: new addresses are called within five seconds. If another ring of this name is there, the two
        become one.
        Cost: a connection to each address.
        """
        do(self._ask, "ring.set_peers", peers)

    def declare_lost(self, peers: Topics) -> None:
        """Declares peers permanently lost, by their addresses, so that a ring goes on without those that its status
        lists in `waiting_for`. Otherwise it waits for them: they could still be there, in another part of a split
        network. If you can, start a lost peer again at its address instead: then the ring goes on by itself.

        Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two for one
        key only the later one will count.

        Errors: `InvalidError` if one of them is no member, or has sent a heartbeat in the last two seconds;
        `UnavailableError` if the other members do not agree within 30 seconds: all that are left have to answer;
        `ClosedError`.
        Consistency: when this returns, the ring takes calls again. Keys that only the lost peers had are lost.
        Cost: as long as the others need to copy what they lack.
        """
        do(self._ask, "ring.declare_lost", peers)

    def leave(self) -> None:
        """Leaves the ring: first, other peers get all that only this one has, so nothing is lost. The last peer of a
        ring takes the data with it, or keeps it in its `data_dir`; any other empties that. With "lost=silent", the
        last peer waits for members that may only be cut off. The peer takes calls until the others have its keys.
        Then new reads and writes fail, and it waits for those in flight.

        Errors: `ClosedError` if it has left already; `TimeoutError` after 25 seconds without progress, or after
        "leave_timeout" of the URL: the peer has ended then, as if it had died.
        Cost: as long as the others need to copy the keys of this peer. It does not wait for a dead peer that the ring
        can do without.
        """
        do(self._ask, "ring.leave")

    def quit(self) -> None:
        """Leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is logged. A peer
        with a `data_dir` stays a member instead: it waits for its calls in flight, and ends.
        """
        do(self._ask, "ring.quit")

    def close(self) -> None:
        """Ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds, or
        after ten minutes if they have a `data_dir`. A second call does nothing.
        """
        do(self._ask, "ring.close")

    @overload
    def channel(self, name: str, *, codec: None = ...) -> Channel[bytes]:
        """Opens the channel of this name, for messages between peers and for their announcements. All handles of a peer
        share one inbox.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces);
        `LimitedError` for more than 1,024 channels; `ClosedError`.
        Cost: none.
        """

    @overload
    def channel(self, name: str, *, codec: Codec[V]) -> Channel[V]: ...

    def channel(self, name: str, *, codec: Codec[Any] | None = None) -> Channel[Any]:
        """Opens the channel of this name, for messages between peers and for their announcements. All handles of a peer
        share one inbox.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.

        Errors: `InvalidError` for a bad name (empty, over 200 bytes, with control characters or braces);
        `LimitedError` for more than 1,024 channels; `ClosedError`.
        Cost: none.
        """
        codec = known(codec)
        handle = do(self._ask, "ring.channel", name, codec.name, [])
        return Channel(handle if codec is raw else Handle(handle, codec=codec), codec, name)

    def limiter(
        self,
        name: str,
        count: int,
        per: float | timedelta,
        *,
        burst: int | None = None,
        mode: Literal["exact", "fast"] | None = None,
        lease: bool = False,
        when_down: Literal["fail", "allow", "local"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> Limiter:
        """Opens a rate limiter that gives each key a count of tokens per period. Peers and clients that open the same
        name share the tokens.

        Args:
            burst: How many tokens a key can take at once, after a quiet time. Default: the count.
            mode: When the state of a key is copied. Use "exact" for quotas. Default: "fast".
            lease: This peer takes tokens of busy keys in advance, and hands them out without a round trip. The total is never exceeded, but a short window may be, by the leased tokens.
            when_down: The answer during an outage. Default: "fail".
            timeout: How long a decision may take before it counts as an outage. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad name, or if the count, the period or the burst is zero.
        Cost: none.
        """
        return Limiter(
            do(self._ask, "ring.limiter", name, count, per, [burst, mode, lease, when_down, timeout])
        )

    def take_all(self, parts: Iterable[tuple[Limiter, str] | tuple[Limiter, str, int]]) -> Decision:
        """Takes tokens of several keys or limiters, all or nothing. Each part is a limiter, a key and a cost, which is 1
        if it is left out.

        Errors: `InvalidError` without parts; those of a limiter's `take`.
        Consistency: it looks at all parts first, so a call that one of them refuses takes nothing from the others. If
        another caller gets the last token in between, they are refunded.
        Cost: that of one `take` for a refusal, and else of three.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            users, site = ring.limiter("users", 10, per=60), ring.limiter("site", 1_000, per=1)
            decision = ring.take_all([(users, "ann"), (site, "search", 5)])
            assert decision.allowed
            ring.leave()
        """
        return Decision._of(do(self._ask, "ring.take_all", with_handles(parts)))

    @overload
    def pubsub(self, name: str, *, codec: None = ...) -> PubSub[bytes]:
        """Opens publish and subscribe under this name, which is a namespace of topics.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.

        Errors: `InvalidError` for a bad name; `TimeoutError` if a new peer does not learn the subscriptions in time;
        `ClosedError`.
        Cost: a round trip to all peers, the first time.
        """

    @overload
    def pubsub(self, name: str, *, codec: Codec[V]) -> PubSub[V]: ...

    def pubsub(self, name: str, *, codec: Codec[Any] | None = None) -> PubSub[Any]:
        """Opens publish and subscribe under this name, which is a namespace of topics.

        Args:
            codec: Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.

        Errors: `InvalidError` for a bad name; `TimeoutError` if a new peer does not learn the subscriptions in time;
        `ClosedError`.
        Cost: a round trip to all peers, the first time.
        """
        codec = known(codec)
        handle = do(self._ask, "ring.pubsub", name, codec.name, [])
        return PubSub(handle if codec is raw else Handle(handle, codec=codec), codec, name)

    def metrics(self) -> str:
        """Returns the metrics of the ring as this peer sees it, and of its own calls, as text for Prometheus.

        Errors: `ClosedError`.
        Cost: none.
        """
        return do(self._ask, "ring.metrics")

    def serve_metrics(self, listen: str) -> str:
        """Serves the metrics at "host:port", without a login, until this peer has ended. Returns their URL.

        Errors: `InvalidError` if the address is wrong or in use; `ClosedError`.
        """
        return do(self._ask, "ring.serve_metrics", listen)

    def __repr__(self) -> str:
        return f"<ponos.sync.Ring {self.address}>"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.quit()


class Store(Held[V]):
    """Keys and values that the peers of a ring keep together, made by `ring.store`.

    A write returns when most of the peers that keep the key have it, and a read asks as many. So each read shows
    the last write that had returned in any process, and a write survives as long as one peer that has it does.
    """

    __slots__ = ()

    def get(
        self,
        key: str,
        *,
        min_version: str | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> V | None:
        """Returns the value of a key; nothing if it is absent.

        Args:
            min_version: A version of the key that a write or a read has returned: this read shows that one or a newer one, also with few `answers`. If the peers that answer are behind, most peers are asked, and then all: up to three reads. If none has it the error is `quorum`, unless the version is more than five minutes old: the key may have been deleted since, and the read returns what the peers have.
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key (empty, over 64 KiB); `QuorumError` if not enough peers answer in time;
        `ClosedError`.
        Consistency: shows every write that had returned.
        Cost: one round trip to the peers that keep the key.
        """
        found = do(self._ask, "store.get", key, [min_version, answers, level, timeout])
        return None if found is None else found.decoded()

    def entry(
        self,
        key: str,
        *,
        min_version: str | None = None,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> StoreEntry[V] | None:
        """Returns the value of a key with its version; nothing if it is absent.

        Args:
            min_version: A version of the key that a write or a read has returned: this read shows that one or a newer one, also with few `answers`. If the peers that answer are behind, most peers are asked, and then all: up to three reads. If none has it the error is `quorum`, unless the version is more than five minutes old: the key may have been deleted since, and the read returns what the peers have.
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `get`.
        Consistency: as `get`.
        Cost: as `get`.
        """
        found = do(self._ask, "store.entry", key, [min_version, answers, level, timeout])
        return None if found is None else StoreEntry(*found)

    def owners(self, key: str, *, live: bool | None = None) -> Owners:
        """Returns which peers keep a key, or will do so as soon as they have their copies. The key need not be there.

        Args:
            live: Only those that have sent a heartbeat in the last two seconds. Default: false.

        Errors: `InvalidError` for a bad key; `ClosedError`.
        Consistency: as this peer knows the ring.
        Cost: none.
        """
        return Owners(*do(self._ask, "store.owners", key, [live]))

    def get_many(
        self,
        keys: Topics,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        timeout: float | timedelta | None = None,
    ) -> list[StoreEntry[V]]:
        """Returns those of up to 1,000 keys that are there, with their values and versions.

        Args:
            answers: How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `get`. If one key cannot be read, there is an error for all.
        Consistency: as `get` for each key; others may write some of them between the reads.
        Cost: that of one `get`: the keys are asked for together.
        """
        return [
            StoreEntry(*each) for each in do(self._ask, "store.get_many", keys, [answers, level, timeout])
        ]

    def count(self) -> int:
        """Returns how many keys the store has in the whole ring.

        Errors: `QuorumError` if not enough peers answer in time; `ClosedError`.
        Consistency: keys that are written meanwhile may be counted or not.
        Cost: it lists all keys, with one round trip to all peers for each 1,000.
        """
        return do(self._ask, "store.count")

    def total_bytes(self) -> int:
        """Returns how many bytes the keys and values of the store have in the whole ring. Copies are not counted.

        Errors: as `count`.
        Consistency: as `count`.
        Cost: it reads all values, with one round trip to all peers for each 1,000 keys or megabyte.
        """
        return do(self._ask, "store.total_bytes")

    def page(self, after: str) -> list[StoreEntry[V]]:
        """Returns up to 1,000 keys with their values and versions: those that follow the key `after` in the ring's
        order, or the first ones if it is "". Give the last key of a page to get the next one. An empty page is the
        end.

        Errors: `QuorumError` if not enough peers answer in time; `ClosedError`.
        Consistency: each key is listed once. One that is there all the time is among them. If a key is written
        meanwhile, it may be shown as it was before or after.
        Cost: one round trip to all peers.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            prices = ring.store("prices", codec=ponos.json)
            prices.set("btc", 64_000)
            for entry in prices:  # all keys, page by page
                assert (entry.key, entry.value) == ("btc", 64_000)
            ring.leave()
        """
        return [StoreEntry(*each) for each in do(self._ask, "store.page", after)]

    def set(
        self,
        key: str,
        value: V,
        *,
        if_absent: bool = False,
        ttl: float | timedelta | None = None,
        if_present: bool = False,
        if_version: str | None = None,
        if_value: V | NotGiven = ...,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Sets a key.

        Args:
            if_absent: Only if the key is absent.
            ttl: The time to live. In seconds. Default: for ever.
            if_present: Only if the key is present.
            if_version: Only if nobody has written the key since it had this version.
            if_value: Only if the key has exactly this value.
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while, and an earlier write may win over it.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key or a value over "max_value"; `ConflictError` if the condition does not
        hold: nothing has changed then; `LimitedError` if a peer that keeps the key has reached its "max_memory";
        `QuorumError` if not enough peers answer in time: the write may still be applied then; `ClosedError`.
        Consistency: of two writes at the same time, one wins, the same one on all peers. Conditions are exact: nobody
        else writes the key between the check and the write.
        Cost: two round trips to the peers that keep the key, one with fewer `answers` than most of them. A condition
        takes three, and needs most of these peers.
        """
        return Kept(
            *do(
                self._ask,
                "store.set",
                key,
                self._encode(value),
                [
                    if_absent,
                    ttl,
                    if_present,
                    if_version,
                    given(if_value, self._encode),
                    answers,
                    level,
                    stand_in,
                    timeout,
                ],
            )
        )

    def set_many(
        self,
        keys: Topics,
        values: Iterable[V],
        *,
        if_absent: bool = False,
        ttl: float | timedelta | None = None,
        if_present: bool = False,
        if_version: str | None = None,
        if_value: V | NotGiven = ...,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> list[SetResult]:
        """Sets up to 1,000 keys, each to the value at the same place of the other list, and returns the result of each.
        The options hold for each key by itself.

        Args:
            if_absent: Only if the key is absent.
            ttl: The time to live. In seconds. Default: for ever.
            if_present: Only if the key is present.
            if_version: Only if nobody has written the key since it had this version.
            if_value: Only if the key has exactly this value.
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while, and an earlier write may win over it.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` if one of the keys or values is bad, or if there are not as many values as keys:
        nothing is written then. What fails for a single key is in its result.
        Consistency: as `set` for each key; they are not written in one step.
        Cost: that of one `set`: the keys are written together.
        """
        return [
            SetResult(*each)
            for each in do(
                self._ask,
                "store.set_many",
                keys,
                encode_all(self._encode, values),
                [
                    if_absent,
                    ttl,
                    if_present,
                    if_version,
                    given(if_value, self._encode),
                    answers,
                    level,
                    stand_in,
                    timeout,
                ],
            )
        ]

    def delete(
        self,
        key: str,
        *,
        if_present: bool = False,
        if_version: str | None = None,
        if_value: V | NotGiven = ...,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        stand_in: bool = False,
        timeout: float | timedelta | None = None,
    ) -> Kept:
        """Removes a key. If it is absent, nothing changes.

        Args:
            if_present: Only if the key is present.
            if_version: Only if nobody has written the key since it had this version.
            if_value: Only if the key has exactly this value.
            answers: How many peers have to have it. Default: as the store says.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            stand_in: Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while, and an earlier write may win over it.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: as `set`.
        Cost: as `set`.
        """
        return Kept(
            *do(
                self._ask,
                "store.delete",
                key,
                [if_present, if_version, given(if_value, self._encode), answers, level, stand_in, timeout],
            )
        )

    def incr(
        self,
        key: str,
        by: int = 1,
        *,
        min: int | None = None,
        max: int | None = None,
        ttl: float | timedelta | None = None,
    ) -> int:
        """Adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text, which the
        codecs "json" and "text" read in all languages.

        Args:
            min: The smallest result that is allowed. Default: no limit.
            max: The largest result that is allowed. Default: no limit.
            ttl: How long the counter lives, from the increment that creates it. A counter that expires already keeps its time. In seconds. Default: for ever.

        Errors: `InvalidError` if the value is no whole number; `ConflictError` if the sum would leave its bounds;
        `QuorumError` if not enough peers answer in time; `ClosedError`.
        Consistency: exact, also if others add at the same time. If the error says `maybe_applied`, it may have been
        added.
        Cost: three round trips to the peers that keep the key. Those who add at the same time wait for each other.
        """
        return do(self._ask, "store.incr", key, by, [min, max, ttl])

    def register(
        self, handlers: Mapping[str, Callable[[Job[V]], object]], *, concurrency: int | None = None
    ) -> Worker[V]:
        """Registers handlers for commands on keys of this store, one for each name, until what this returns is closed.
        Any peer can `execute` them, in any language, and they run on the peers that keep the key. Register them on
        all peers: those without are skipped. Use it with `with`, or by itself.

        Handlers run in threads, which cannot be interrupted: `ponos.cancellation` tells a handler that it is
        cancelled.

        A handler gets an `Invocation` with the name, the key and the payload, and returns the result. It may also
        take a `Job`, of which nothing else works for a command. For commands with state, see `define`.

        Args:
            concurrency: How many commands they run at the same time on this peer. Default: 64.

        Errors: `InvalidError` without handlers, or for a bad name; `ClosedError`.
        Cost: none.
        """
        return self._open(
            lambda handle: Worker(handle, handlers, self._codec),
            "store.register",
            list(handlers),
            [concurrency],
        )

    def execute(
        self,
        name: str,
        key: str,
        payload: V,
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        fanout: int | None = None,
        timeout: float | timedelta | None = None,
    ) -> list[V]:
        """Runs a command where a key of this store is kept, and returns the results: one, or those of all peers that
        have answered if several have to. The key need not exist.

        Args:
            answers: How many of the peers that keep the key have to answer. Default: 1, the first one that is live.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            fanout: How many of the peers that keep the key run the command: the first live ones. A `level` counts among these. Default: 1 if one answer is enough, or else all.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key, or a payload over "max_value"; `NotFoundError` if no peer that keeps the
        key has a handler of this name; `ConflictError` if the handler fails, with what it says; `LimitedError` if too
        many commands wait there; `QuorumError` if there are too few answers in time; `ClosedError`.
        Consistency: it may run more than once, if an answer is lost or a peer dies: write handlers so that this does
        no harm.
        Cost: a round trip, none if this peer keeps the key.
        """
        return [
            self._codec.read_command_result(each)
            for each in do(
                self._ask,
                "store.execute",
                name,
                key,
                self._encode(payload),
                [answers, level, fanout, timeout],
            )
        ]

    def define(
        self,
        handlers: Mapping[str, Callable[[Command[V]], object]],
        *,
        mode: Literal["exact", "fast"] | None = None,
        concurrency: int | None = None,
    ) -> Worker[V]:
        """Defines commands with state on keys of this store, one for each name, until the worker is closed. Any peer or
        client can `apply` them, in any language. Define them on all peers. Use it with `with`, or by itself.

        Handlers are plain functions or coroutine functions. All run on one thread, so they must not block.

        A handler gets a `Command` and returns the result. The state is the ordinary value of the key, so it is
        replicated and moves with the key. Commands of one key run one at a time. A handler may be run again for the
        same call, so it must have no effect besides its state and its result.

        Args:
            mode: When the state is copied. Give all peers the same. Default: "exact".
            concurrency: For how many keys the handlers run at the same time on this peer. Default: 64.

        Errors: `InvalidError` without handlers, or for a bad name; `ClosedError`.
        Cost: none.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            sums = ring.store("sums", codec=ponos.json)
            with sums.define({"add": lambda command: command.keep((command.state or 0) + command.payload)}):
                sums.apply("add", "ann", 2)
            assert sums.get("ann") == 2
            ring.leave()
        """
        return self._open(
            lambda handle: Worker(handle, taking(Command, handlers), self._codec),
            "store.define",
            list(handlers),
            [mode, concurrency],
        )

    def apply(self, name: str, key: str, payload: V, *, timeout: float | timedelta | None = None) -> V | None:
        """Runs a command of `define` on the state of a key, and returns its result; nothing if that is empty. The key
        need not exist.

        Args:
            timeout: How long it may take, 150 s at most. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: `InvalidError` for a bad key, or a payload over "max_value"; `NotFoundError` if no peer has defined
        the command; `ConflictError` if the handler fails, with its message: the state is unchanged then;
        `LimitedError` if too many commands wait; `QuorumError` if there is no answer in time: it may have been
        applied; `ClosedError`.
        Consistency: as the `mode` of the command says.
        Cost: a round trip to the first peer that keeps the key. "exact" adds an agreement of those peers, which
        concurrent calls for the key share.
        """
        found = do(self._ask, "store.apply", name, key, self._encode(payload), [timeout])
        return None if found is None else found.decoded()

    def _open(self, kind: Callable[[Any], T], *args: object) -> T:
        return kind(do(self._ask, *args))

    def __iter__(self) -> Iterator[StoreEntry[V]]:
        """Yields the entries of all keys: see `page`."""
        after = ""
        while entries := self.page(after):
            for entry in entries:
                after = entry.key
                yield entry

    def execute_reconciled(
        self,
        name: str,
        key: str,
        payload: V,
        reconcile: Callable[[list[V]], T],
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        fanout: int | None = None,
        timeout: float | timedelta | None = None,
    ) -> T:
        """Runs a command as `execute` does, and returns what a function makes of the results. The function gets at least
        one.

        Args:
            answers: How many of the peers that keep the key have to answer. Default: 1, the first one that is live.
            level: How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
            fanout: How many of the peers that keep the key run the command: the first live ones. A `level` counts among these. Default: 1 if one answer is enough, or else all.
            timeout: How long it may take. In seconds. Default: the "timeout" of the ring, 5 s.

        Errors: those of `execute`, and of the function.
        Consistency: as `execute`.
        Cost: as `execute`.
        """
        return reconcile(
            self.execute(name, key, payload, answers=answers, level=level, fanout=fanout, timeout=timeout)
        )

    @property
    def name(self) -> str:
        """The store's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the store's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.Store {self.name!r}>"


class Channel(Held[V]):
    """A named line between the peers of a ring. A message goes to one peer, at most once and in order, and a loss is
    reported as a gap. An announcement is a small value of one peer that all others know, until the peer withdraws
    it or leaves the ring.
    """

    __slots__ = ()

    def peers(self) -> list[ChannelPeer]:
        """Returns the peers of the ring, including this one.

        Errors: `ClosedError`.
        Consistency: as this peer knows the ring.
        Cost: none.
        """
        return [ChannelPeer(*each) for each in do(self._ask, "channel.peers")]

    def announcements(self) -> list[Announcement[V]]:
        """Returns the announcements of all peers, including this one. Those of a dead member stay until the ring has
        given it up.

        Errors: `TimeoutError` if a new peer does not get them in time; `ClosedError`.
        Consistency: shows each `announce` and `withdraw` that returned while this peer was live.
        Cost: none, once this peer has heard from all live ones.
        """
        return [Announcement(*each) for each in do(self._ask, "channel.announcements")]

    def receive(self) -> list[ChannelEvent[V]]:
        """Waits for events, and returns all that have arrived. The first ones name the peers and announcements that
        there are. A call that is cancelled loses none.

        Errors: `ClosedError` when this peer has ended.
        Consistency: 64 MiB of messages may wait; later ones are counted in a gap.
        Cost: none.
        """
        taken: list[Any] = []
        while not taken:
            do(self._ask, "channel.wait")
            taken = self._ask("channel.take")
        return [channel_event(each) for each in taken]

    def send(self, peer: str, payload: V) -> None:
        """Sends a message to the peer with this id or address.

        Errors: `NotFoundError` if there is no such peer; `InvalidError` for a payload over "max_value";
        `TimeoutError`; `ClosedError`.
        Consistency: at most once, and in order for each sender. The receiver gets a gap in place of lost messages.
        Cost: no round trip; it waits while 2 MiB are on their way.
        """
        do(self._ask, "channel.send", peer, self._encode(payload))

    def announce(self, name: str, value: V) -> None:
        """Announces a small value of this peer under a name, in place of the one before.

        Errors: `InvalidError` for a bad name, or a value over 64 KiB; `LimitedError` if this peer has announced 16
        MiB; `TimeoutError`: it is announced, and some peer does not know yet; `ClosedError`.
        Consistency: when this returns, all live peers know it. Others learn it when they join or come back.
        Cost: a round trip to all peers.
        """
        do(self._ask, "channel.announce", name, self._encode(value))

    def withdraw(self, name: str) -> None:
        """Ends an announcement of this peer, if there is one.

        Errors: as `announce`.
        Consistency: as `announce`.
        Cost: as `announce`.
        """
        do(self._ask, "channel.withdraw", name)

    @property
    def name(self) -> str:
        """The channel's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the channel's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.Channel {self.name!r}>"


class Limiter(Held[Any]):
    """A rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at an even
    rate. A peer that joins or leaves lets nothing extra through.
    """

    __slots__ = ()

    def also(self, count: int, per: float | timedelta, *, burst: int | None = None) -> Limiter:
        """Returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes from all
        limits or from none. This limiter is not changed.

        Args:
            burst: How many tokens a key can take at once, after a quiet time. Default: the count.

        Errors: `InvalidError` if the count, the period or the burst is zero, or if it has a limit with this period.
        Cost: none.
        """
        return Limiter(self._ask("limiter.also", count, per, [burst]))

    def peek(self, key: str, *, cost: int | None = None) -> Decision:
        """Returns whether `take` would be allowed, and takes nothing.

        Args:
            cost: The number of tokens. Default: 1.

        Errors: as `take`.
        Cost: a round trip to the first peer that keeps the key.
        """
        return Decision._of(do(self._ask, "limiter.peek", key, [cost]))

    def take(self, key: str, *, cost: int | None = None) -> Decision:
        """Takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.

        Args:
            cost: The number of tokens. Default: 1.

        Errors: `InvalidError` for a bad key, or a cost above the burst; `QuorumError`, `UnavailableError` or
        `LimitedError` in an outage, unless `when_down` decides; `ClosedError`.
        Consistency: as the `mode` of the limiter says.
        Cost: a round trip to the first peer that keeps the key; none for a leased token.
        """
        return Decision._of(do(self._ask, "limiter.take", key, [cost]))

    def wait(
        self, key: str, *, cost: int | None = None, timeout: float | timedelta | None = None
    ) -> Decision:
        """Waits until a key has enough tokens, and takes them. It returns a refusal as soon as the `timeout` cannot
        suffice.

        Args:
            cost: The number of tokens. Default: 1.
            timeout: How long it may wait. In seconds. Default: until it has the tokens.

        Errors: as `take`.
        Consistency: callers of one process are served in order, and processes take turns. Cancelling it gives its
        tokens back.
        Cost: one to three calls, and one in each second for the first caller of a key.
        """
        return Decision._of(do(self._ask, "limiter.wait", key, [cost, timeout]))

    def refund(self, key: str, *, cost: int | None = None) -> Decision:
        """Gives tokens back to a key, up to its burst.

        Args:
            cost: The number of tokens. Default: 1.

        Errors: as `take`.
        Cost: as `peek`.
        """
        return Decision._of(do(self._ask, "limiter.refund", key, [cost]))

    def reset(self, key: str) -> None:
        """Gives a key its whole burst again.

        Errors: as `take`, but an outage is always an error.
        Cost: as `peek`.
        """
        do(self._ask, "limiter.reset", key)


class PubSub(Held[V]):
    """A namespace of topics on a ring. A message goes only to the peers that have a subscriber for it, and is not
    stored.
    """

    __slots__ = ()

    def publish(self, topic: str, payload: V) -> Sent:
        """Sends a message to the subscribers of a topic, such as "flights.SFO.late".

        Errors: `InvalidError` for a bad topic, or a payload over "max_value"; `TimeoutError`; `ClosedError`. A dead
        peer is no error.
        Consistency: at most once, and in order for each publishing peer.
        Cost: one copy for each peer with a subscriber. Only the first message of this process for a subscription
        waits for a round trip, and the first 100 of a client.
        """
        return Sent(*do(self._ask, "pubsub.publish", topic, self._encode(payload)))

    def subscribe(
        self, filter: str, *, group: str | None = None, buffer: int | None = None
    ) -> Subscription[V]:
        """Subscribes to the topics that a filter matches. In a filter, "*" stands for one word between dots, and ">" at
        its end for one or more. Use it with `with` or `for`, or by itself.

        Args:
            group: A queue group: only one of its subscribers gets each message. Default: none.
            buffer: How many bytes of messages may wait for this subscriber. Beyond that the oldest are dropped, and a gap counts them. Default: 16 MiB.

        Errors: `InvalidError` for a bad filter, or on a client; `TimeoutError`; `ClosedError`.
        Consistency: each message that is published after this has returned arrives, or a gap says that it did not.
        Cost: a round trip to all peers.

            ring = ponos.sync.join_ring("ring://127.0.0.1:0")
            news = ring.pubsub("news", codec=ponos.json)
            with news.subscribe("late.*") as late:
                news.publish("late.SFO", 25)
                for event in late:
                    assert event.kind == "message" and event.payload == 25
                    break
            ring.leave()
        """
        return self._open(Subscription[V], "pubsub.subscribe", filter, [group, buffer])

    def _open(self, kind: Callable[[Any], T], *args: object) -> T:
        return kind(do(self._ask, *args))

    @property
    def name(self) -> str:
        """The pubsub's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the pubsub's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.PubSub {self.name!r}>"


class Serving(Handled[V]):
    """A group that is being served by `Stream.serve`, until it is closed, or its stream or client is; also if nobody
    keeps it. `with` closes it at the end.
    """

    __slots__ = ()

    _of = "serving"

    def counts(self) -> ServeCounts:
        """Returns how many events are being processed, were done, and failed."""
        return ServeCounts(*self._ask("serving.counts"))

    def set_concurrency(self, events: int) -> None:
        """Changes how many events may be processed at the same time. Handlers that are already running continue. A
        shared limit changes for all of its consumers.
        """
        self._ask("serving.set_concurrency", events)

    def ended(self) -> None:
        """Waits until the handlers have ended, because this, the stream or the client was closed.

        Errors: the error that ended it, or that prevented it from leaving the group.
        """
        self._until("serving.ended")

    def close(self) -> None:
        """Takes no more events, lets handlers finish, and leaves the group. Handlers that still run after the `grace`
        are cancelled. Two seconds later it stops waiting for them, and their events go to other consumers. That uses
        up no delivery.

        Errors: as `ended`.
        """
        self._until("serving.close")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class DeliveryCalls:
    """The calls of a `Delivery`.

    Errors: `FencedError` if the event does not belong to this consumer any more, because it was acknowledged
    before, or not in time; `ConflictError` while an earlier answer to it is on its way; `ClosedError`,
    `TimeoutError`, `UnavailableError`.
    Cost: one round trip; concurrent calls share it.
    """

    if TYPE_CHECKING:
        _ask: Callable[..., Any]

    def ack(self) -> None:
        """Acknowledges the event: when this returns, it is not delivered again."""
        return answer(self, "sink.ack")

    def nack(self, delay: float | timedelta | None = None) -> None:
        """Gives an event back, because it could not be processed: it is delivered again.

        Args:
            delay: How long to wait before the next delivery. In seconds. Default: the `backoff` of the group.
        """
        return answer(self, "sink.nack", [delay])

    def term(self, reason: str) -> None:
        """Gives an event up, because it can never be processed. It goes to the dead-letter stream of the group at once,
        with the reason; if there is none, it is dropped.
        """
        return answer(self, "sink.term", reason)

    def ack_with(self, step: Step) -> None:
        """Acknowledges an event and does the writes of a step, in one atomic step: both happen, or neither.

        Errors: `ConflictError` if a condition of the step does not hold; then nothing has changed, and the event can
        still be answered in another way; `InvalidError` if a part of the step is not in the scope of the event's
        stream; the errors of its parts.
        Cost: one round trip.

            client = ponos.sync.open("memory://")
            shop = client.scope("shop")
            orders, totals = shop.stream("orders"), shop.map("totals", codec=ponos.json)
            with orders.sink("billing") as billing:
                orders.publish("created", b"7")
                event = next(billing)
                event.ack_with(ponos.sync.Step().map(totals.txn().incr("orders")))
            assert totals["orders"] == 1
        """
        return answer(self, "sink.ack_with", getattr(step, "_parts", step))

    def progress(self) -> None:
        """Tells the group that the program still works on an event: its `ack_wait` starts again.

        Cost: no round trip.
        """
        self._ask("sink.progress")

    @property
    def stream(self) -> str:
        """Returns the name of the stream that an event is from."""
        return self._ask("sink.stream")

    @property
    def stop_reason(self) -> Literal["draining", "cancelled", "deadline", "fenced", "closed"] | None:
        """Returns why the work on an event should stop, if it should: its consumer closes and it may finish
        ("draining"), its grace is over ("cancelled"), or the consumer has lost it ("fenced").

        It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect
        that must not be repeated.
        """
        return self._ask("sink.stop_reason")


class Stream(Held[V]):
    """A handle to a stream, made by `client.stream`: share it between threads.

    A stream is an ordered log of events with topics. Readers each see all of it, sinks of one group share the
    work. Every event is delivered to a group at least once, until it is acknowledged; what was trimmed before it
    could be read is told as a `Gap`, a deletion as `Deleted`. It exists from the first publish or sink on.

    Errors: `InvalidError` for a bad topic, key or size, `ClosedError`, `TimeoutError`, `UnavailableError`,
    `LimitedError` if the stream is full.
    Cost: one round trip; concurrent calls share it.
    """

    __slots__ = ()

    def publish(
        self,
        topic: str,
        payload: V,
        *,
        key: str | None = None,
        headers: Headers | None = None,
        dedup_id: str | None = None,
        delay: float | timedelta | None = None,
        expect_last: int | None = None,
        if_exists: bool = False,
    ) -> Published:
        """Publishes an event. If the client has to retry, the event is still published only once. The `topic` can have
        levels, separated by dots, such as "created.eu".

        Args:
            key: The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the other. Default: none.
            headers: Names and values that are sent with the payload, up to 16 KiB.
            dedup_id: An id against duplicates. If the stream already has an event with this id, nothing is published. Ids are remembered for at least two minutes, unless a million newer ones come.
            delay: How long to wait before the event is published, up to 365 days. In seconds. Default: no delay.
            expect_last: Only if the last event has this number; 0 means that there is no event.
            if_exists: Only if the stream exists.

        Errors: `InvalidError` for a bad topic (1 to 255 bytes, no white space or wildcards) or a payload over
        `max_value`; `ConflictError` if `expect_last` does not hold; `NotFoundError` if `if_exists` is given and there
        is no stream; `LimitedError` if the stream is full of events that a group has not acknowledged.
        Consistency: when this returns, the event has its number, and every reader and group will get it.

            client = ponos.sync.open("memory://")
            orders = client.stream("orders", codec=ponos.json)
            done = orders.publish("created", {"id": 7}, key="ann", headers={"source": "web"}, dedup_id="7")
            assert done.seq == 1 and not done.duplicate
            assert (orders.publish("created", {"id": 7}, dedup_id="7")).duplicate
        """
        return Published(
            *do(
                self._ask,
                "stream.publish",
                topic,
                self._encode(payload),
                [key, headers, dedup_id, delay, expect_last, if_exists],
            )
        )

    def publish_batch(
        self, messages: Iterable[Message[V]], *, expect_last: int | None = None, if_exists: bool = False
    ) -> list[Published]:
        """Publishes 1 to 1,000 events in order, all or none.

        Args:
            expect_last: Only if the last event has this number; 0 means that there is no event.
            if_exists: Only if the stream exists.

        Errors: as `publish`. If one event is refused, the whole batch is.

            client = ponos.sync.open("memory://")
            payments = client.stream("payments", codec=ponos.text)
            done = payments.publish_batch([ponos.Message("created", "7"), ponos.Message("paid", "7", key="ann")])
            assert [each.seq for each in done] == [1, 2]
        """
        return [
            Published(*each)
            for each in do(
                self._ask, "stream.publish_batch", packed(messages, self._encode), [expect_last, if_exists]
            )
        ]

    def request(self, topic: str, payload: V, *, timeout: float | timedelta) -> V:
        """Publishes an event and waits for a reply to it. A consumer sends the reply with `reply`.

        Args:
            timeout: How long to wait for the reply. Has to be given. In seconds.

        Errors: as `publish`; `InvalidError` for a `timeout` below 1 ms or over 100 years; `TimeoutError` if no reply
        came in time, and `ClosedError` if the stream was closed meanwhile: a consumer may still work on the request
        then.
        Cost: two round trips, and the time of the consumer.

            client = ponos.sync.open("memory://")
            sums = client.stream("sums", codec=ponos.json)
            with sums.sink("adders") as adders, ThreadPoolExecutor() as threads:
                asking = threads.submit(sums.request, "add", [1, 2], timeout=5.0)
                event = next(adders)
                assert sums.reply(event, sum(event.value))
                event.ack()
                assert asking.result() == 3
        """
        return (do(self._ask, "stream.request", topic, self._encode(payload), [timeout])).decoded()

    def reply(self, event: StreamEvent[Any], payload: V) -> bool:
        """Replies to an event that was published by `request`. Returns whether the reply could be delivered: on Redis
        and SQLite, whether the client that asked is still connected, even if the request has timed out; in memory,
        whether the call still waits; on Postgres, true unless the call was of this client.

        Errors: `InvalidError` if the event is not a request, or for a payload over `max_value`.
        Cost: one round trip.
        """
        return do(
            self._ask,
            "stream.reply",
            list(event.headers.items()) if hasattr(event, "headers") else event,
            self._encode(payload),
        )

    def remove(self, id: str) -> bool:
        """Removes an event: readers and groups that have not read it yet will not get it. Returns whether it was there.
        Its number is not used again.

        Errors: `InvalidError` for a bad id.
        Cost: three round trips.
        """
        return do(self._ask, "stream.remove", id)

    def destroy(self) -> bool:
        """Deletes the stream with its events and groups; returns whether it existed. Readers and sinks get an item that
        says so. They stay open, and continue when the next publish or sink creates the stream again.

        Cost: three round trips, and one for each 500 groups after the first 500.
        """
        return do(self._ask, "stream.destroy")

    def delete_group(self, group: str) -> bool:
        """Deletes a consumer group, also the events that it has not acknowledged; returns whether it existed. An open
        sink creates the group again, behind the last event that it has taken.

        Cost: two round trips.
        """
        return do(self._ask, "stream.delete_group", group)

    @deprecated("disband is deprecated: use delete_group")
    def disband(self, group: str) -> bool:
        """Is the deprecated name of `delete_group`.

        Deprecated: use `delete_group`.
        """
        return do(self._ask, "stream.disband", group)

    def publish_statement(
        self,
        topic: str,
        payload: V,
        *,
        key: str | None = None,
        headers: Headers | None = None,
        dedup_id: str | None = None,
        delay: float | timedelta | None = None,
        expect_last: int | None = None,
        if_exists: bool = False,
    ) -> Statement:
        """Returns the statement that publishes an event in a Postgres transaction of your own. The event is appended
        when that commits, also to a stream that is full, and not at all if it rolls back.

        Args:
            key: The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the other. Default: none.
            headers: Names and values that are sent with the payload, up to 16 KiB.
            dedup_id: An id against duplicates. If the stream already has an event with this id, nothing is published. Ids are remembered for at least two minutes, unless a million newer ones come.
            delay: How long to wait before the event is published, up to 365 days. In seconds. Default: no delay.
            expect_last: Only if the last event has this number; 0 means that there is no event.
            if_exists: Only if the stream exists.

        Errors: `InvalidError` as for `publish`, for `expect_last` and `if_exists`, and on other engines;
        `ClosedError`.
        Cost: none; the statement inserts one row.
        """
        return Statement(
            *self._ask(
                "stream.publish_statement",
                topic,
                self._encode(payload),
                [key, headers, dedup_id, delay, expect_last, if_exists],
            )
        )

    def reader(
        self, *, from_: Start | None = None, topics: Topics = (), replay: float | None = None
    ) -> Reader[V]:
        """Opens a reader. It gets every event from its start on, in order, each once. Use it with `with` or `for`, or by
        itself.

        Args:
            from_: Where to start. `"first"`, `"end"`, a `datetime` with a time zone, `{"behind": id}`, `{"time": seconds since 1970}` or `{"last": number}`. Default: with events that are published from now on.
            topics: Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
            replay: Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast as possible.

        Errors: `InvalidError` for a bad start, pattern or speed; `NotFoundError` if the reader is to start after an
        event, and the stream was deleted since then.
        Cost: one round trip to open, one for each 500 past events, none for new ones.

            client = ponos.sync.open("memory://")
            readings = client.stream("readings", codec=ponos.json)
            readings.publish("created.eu", {"id": 7})
            with readings.reader(from_="first", topics=["created.*"]) as reader:
                for item in reader:
                    match item:
                        case ponos.StreamEvent(topic, value):
                            assert (topic, value) == ("created.eu", {"id": 7})
                            break
                        case ponos.Gap(count=count):
                            print(count, "events are gone")
        """
        return self._open(Reader[V], "stream.reader", [from_, topics, replay])

    def sink(
        self,
        group: str,
        *,
        from_: Start | None = None,
        topics: Topics = (),
        order: Literal["none", "key", "total"] | None = None,
        partitions: int | None = None,
        ack_wait: float | timedelta | None = None,
        backoff: Iterable[float | timedelta] = (),
        max_deliver: int | None = None,
        dead_letter: str | None = None,
        max_in_flight: int | None = None,
        prefetch: int | None = None,
        lease: float | timedelta | None = None,
        if_exists: bool = False,
    ) -> Sink[V]:
        """Joins a consumer group, and creates it if it does not exist. Each event goes to one consumer of the group,
        until it is acknowledged. The options `from_`, `lease`, `max_in_flight` and `prefetch` are those of this
        consumer. All others belong to the group: its first consumer sets them, and later ones leave them out or give
        the same. They may add `backoff`, `max_deliver` and `dead_letter`; other changes need `edit_group`. Use it
        with `with` or `for`, or by itself.

        Args:
            from_: Where a new group starts. `"first"`, `"end"`, a `datetime` with a time zone, `{"behind": id}`, `{"time": seconds since 1970}` or `{"last": number}`. Default: with events that are published from now on.
            topics: Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
            order: Which events come in order: `none` (the default), the events of one `key`, or all of them (`total`).
            partitions: For an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one consumer at a time. Default: 64.
            ack_wait: How long a consumer may take to acknowledge an event; then it is delivered again. In seconds. Default: 30 s.
            backoff: The pauses before the second, third … delivery of an event; the last one is used for all that follow. In seconds. Default: no pause.
            max_deliver: How often an event is delivered at most; then it is a dead letter. Default: no limit.
            dead_letter: The name of the stream that gets the dead letters, with the reason in the header "ponos-reason", and the last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened without a scope, that is the scope with its own name. Default: they are dropped.
            max_in_flight: How many events may be delivered and not acknowledged at the same time. Default: 1,000.
            prefetch: How many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256.
            lease: How long this consumer keeps its events without a heartbeat, from 1 s to 5 min. In seconds. Default: 5 s.
            if_exists: Joins only if the stream exists, and never creates it again. Otherwise the error is `NotFoundError`.

        Errors: `InvalidError` for a bad name or option, or if the group has other options; `NotFoundError` as for
        `reader`.
        Consistency: a new group gets every event that is published after this returns.
        Cost: two round trips.

            client = ponos.sync.open("memory://")
            jobs = client.stream("jobs", codec=ponos.json)
            with jobs.sink("billing", ack_wait=10.0, backoff=[1.0, 5.0]) as billing:
                jobs.publish("created", {"id": 7})
                for event in billing:
                    if event.kind == "event":
                        print("bill", event.value)
                        event.ack()
                        break
            assert (jobs.info()).groups[0].pending == 0
        """
        return self._open(
            Sink[V],
            "stream.sink",
            group,
            [
                from_,
                topics,
                order,
                partitions,
                ack_wait,
                list(backoff),
                max_deliver,
                dead_letter,
                max_in_flight,
                prefetch,
                lease,
                if_exists,
            ],
        )

    def serve(
        self,
        group: str,
        handler: Callable[[Delivery[V]], object],
        *,
        from_: Start | None = None,
        topics: Topics = (),
        order: Literal["none", "key", "total"] | None = None,
        partitions: int | None = None,
        ack_wait: float | timedelta | None = None,
        backoff: Iterable[float | timedelta] = (),
        max_deliver: int | None = None,
        dead_letter: str | None = None,
        max_in_flight: int | None = None,
        prefetch: int | None = None,
        lease: float | timedelta | None = None,
        if_exists: bool = False,
        concurrency: int | None = None,
        grace: float | timedelta | None = None,
        share_with: Serving[Any] | None = None,
    ) -> Serving[V]:
        """Joins a consumer group, and calls a handler for each event. If the handler returns, the event is acknowledged.
        If it fails, the error is logged and the event is delivered again, after the `backoff` of the group. A group
        without one waits 100 ms, and twice as long after each further failure, up to 30 s. By default this never
        ends: set `max_deliver` and `dead_letter` to limit it. Use it with `with`, or by itself.

        Handlers run in threads, which cannot be interrupted: `ponos.cancellation` tells a handler that it is
        cancelled.

        The event stays with its handler as long as it runs: its `ack_wait` starts again and again. If this process
        loses the event, for example because it cannot reach the engine for too long, the handler is cancelled. A
        handler may also acknowledge the event itself, for example with `ack_with`, as its last action.

        Args:
            from_: Where a new group starts. `"first"`, `"end"`, a `datetime` with a time zone, `{"behind": id}`, `{"time": seconds since 1970}` or `{"last": number}`. Default: with events that are published from now on.
            topics: Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
            order: Which events come in order: `none` (the default), the events of one `key`, or all of them (`total`).
            partitions: For an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one consumer at a time. Default: 64.
            ack_wait: How long a consumer may take to acknowledge an event; then it is delivered again. In seconds. Default: 30 s.
            backoff: The pauses before the second, third … delivery of an event; the last one is used for all that follow. In seconds. Default: no pause.
            max_deliver: How often an event is delivered at most; then it is a dead letter. Default: no limit.
            dead_letter: The name of the stream that gets the dead letters, with the reason in the header "ponos-reason", and the last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened without a scope, that is the scope with its own name. Default: they are dropped.
            max_in_flight: How many events may be delivered and not acknowledged at the same time. Default: 1,000.
            prefetch: How many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256.
            lease: How long this consumer keeps its events without a heartbeat, from 1 s to 5 min. In seconds. Default: 5 s.
            if_exists: Joins only if the stream exists, and never creates it again. Otherwise the error is `NotFoundError`.
            concurrency: How many events may be processed at the same time. Default: 64.
            grace: How long handlers may continue after `close`, before they are cancelled. In seconds. Default: 10 s.
            share_with: Another consumer, usually of another stream, whose `concurrency` then limits the handlers of both, in fair shares. Any number can share a limit. Each has its own handler and other options, and is closed by itself. Default: a limit of its own.

        Errors: as `sink`; `InvalidError` for a concurrency below 1 or over 100,000.
        Consistency: at least once. If the process dies, other consumers get the events that its handlers were working
        on.
        Cost: as `sink`, and a round trip for each acknowledgement; concurrent ones share it.

            client = ponos.sync.open("memory://")
            parcels = client.stream("parcels", codec=ponos.json)
            sent = threading.Event()

            def send(event: ponos.sync.Delivery[object]) -> None:
                print("send", event.value)
                sent.set()

            with parcels.serve("post", send, concurrency=8):
                parcels.publish("packed", {"id": 7})
                sent.wait()
            assert (parcels.info()).groups[0].pending == 0
        """
        return self._open(
            lambda handle: Serving(handle, {"event": handler}),
            "stream.serve",
            group,
            [
                from_,
                topics,
                order,
                partitions,
                ack_wait,
                list(backoff),
                max_deliver,
                dead_letter,
                max_in_flight,
                prefetch,
                lease,
                if_exists,
                concurrency,
                grace,
                getattr(share_with, "_handle", share_with),
            ],
        )

    def info(self) -> StreamInfo | None:
        """Returns the length, the size and the settings of the stream, and the state of its groups; nothing if it does
        not exist.
        """
        found = do(self._ask, "stream.info")
        return None if found is None else StreamInfo._of(found)

    def release(self) -> None:
        """Ends this handle: its readers end, and its sinks leave their groups. Other handles of the stream go on, and
        the stream itself stays at the engine. A second call does nothing.
        """
        do(self._ask, "stream.release")

    def close(self) -> None:
        """Ends all handles of the stream in this client, each as `release` does. It warns if that ends a reader or sink
        of another handle. A second call does nothing.
        """
        do(self._ask, "stream.close")

    @property
    def stored_codec(self) -> str:
        """Returns the name of the codec that the stream has. With `inspect` it may be another than it was opened with."""
        return self._ask("stream.stored_codec")

    def events(self, start: Start, max: int) -> list[StoredEvent]:
        """Reads a page of up to `max` events or about 16 MiB, without waiting for new ones. The next page starts behind
        the last event, and is empty at the end.

        Errors: as `reader`; `InvalidError` unless `max` is from 1 to 10,000.
        Cost: a few round trips, and one for each 200 events.
        """
        return [StoredEvent._of(each) for each in do(self._ask, "stream.events", start, max)]

    def group(self, group: str) -> GroupDetails:
        """Returns the options, the position and the consumers of a group, and why its events wait.

        Errors: `NotFoundError` if there is no such group.
        Cost: three round trips.
        """
        return GroupDetails._of(do(self._ask, "stream.group", group))

    def history(self, group: str) -> list[GroupSample]:
        """Returns the numbers of a group over the last day, oldest first: one sample a minute for the last hour, and
        four an hour before that. Its consumers store them, so there are none of a time without consumers, or in which
        nothing changed.

        Errors: `NotFoundError` if there is no such group.
        Cost: two round trips.
        """
        return [GroupSample._of(each) for each in do(self._ask, "stream.history", group)]

    def preview_seek(self, group: str, start: Start) -> SeekPreview:
        """Says how many events `seek` would drop, and how many it would deliver again. It changes nothing.

        Errors: `NotFoundError` if there is no such group.
        Cost: a few round trips.
        """
        return SeekPreview(*do(self._ask, "stream.preview_seek", group, start))

    def pending(self, group: str, max: int) -> list[PendingEvent]:
        """Lists the oldest `max` events that a group has taken and not settled.

        Errors: `NotFoundError` if there is no such group; `InvalidError` unless `max` is from 1 to 10,000.
        Cost: two round trips, and one for each run of neighbouring events.
        """
        return [PendingEvent._of(each) for each in do(self._ask, "stream.pending", group, max)]

    def why(self, group: str, *, event: str | None = None) -> Why:
        """Says why a group, or one event in it, waits, and what would end the wait.

        Args:
            event: The id of one event. Default: the whole group.

        Errors: `NotFoundError` if there is no such group or event.
        Cost: as `pending`.
        """
        return Why(*do(self._ask, "stream.why", group, [event]))

    def edit_group(
        self,
        group: str,
        *,
        ack_wait: float | timedelta | None = None,
        backoff: Iterable[float | timedelta] = (),
        max_deliver: int | None = None,
        dead_letter: str | None = None,
    ) -> None:
        """Changes options of a group, also for its running consumers. One that still asks for the old options may join,
        and gets the new ones.

        Args:
            ack_wait: How long a consumer may take to acknowledge an event. In seconds.
            backoff: The pauses before the second, third … delivery; a single 0 for no pause. In seconds.
            max_deliver: How often an event is delivered at most; 0 means no limit.
            dead_letter: The stream that gets the dead letters; empty for none.

        Errors: `NotFoundError` if there is no such group; `InvalidError` for a bad option.
        Cost: three round trips.
        """
        do(self._ask, "stream.edit_group", group, [ack_wait, list(backoff), max_deliver, dead_letter])

    def pause(self, group: str) -> None:
        """Stops the delivery to a group until it is resumed. Handlers that run go on.

        Errors: `NotFoundError` if there is no such group.
        """
        do(self._ask, "stream.pause", group)

    def resume(self, group: str) -> None:
        """Lets a paused group go on.

        Errors: `NotFoundError` if there is no such group.
        """
        do(self._ask, "stream.resume", group)

    def seek(self, group: str, start: Start) -> None:
        """Moves a group back or forward, as if it were created with this start. Its pending events are dropped, and
        their handlers cancelled.

        Errors: `NotFoundError` if there is no such group.
        Cost: a few round trips.
        """
        do(self._ask, "stream.seek", group, start)

    def skip(self, group: str, id: str) -> bool:
        """Settles a pending event for one group, without a dead letter; returns whether it was pending. Its handler is
        cancelled.

        Errors: `NotFoundError` if there is no such group.
        Cost: three round trips.
        """
        return do(self._ask, "stream.skip", group, id)

    def redrive(self, group: str, *, event: str | None = LEFT_OUT, max: int | None = None) -> Redriven:
        """Delivers the dead letters of a group to that group again, with their old ids and a new count of deliveries.

        Args:
            event: Only that of this event: the id in its header "ponos-id". Default: all of the group.
            max: The most dead letters to send, oldest first; up to 10,000. Default: 1,000.

        Errors: `NotFoundError` if there is no such group; `InvalidError` if it has no `dead_letter`; `ConflictError`
        if events are trimmed meanwhile.
        Consistency: at least once, if a failed call is repeated.
        Cost: it reads the dead-letter stream, and takes up to three round trips for each letter.
        """
        return Redriven(*do(self._ask, "stream.redrive", group, by_name(event=event, max=max)))

    def purge(self) -> int:
        """Trims all events, and returns how many they were. Groups and delayed events stay. Readers and groups get a gap
        for the events that they had not fetched.
        """
        return do(self._ask, "stream.purge")

    def _open(self, kind: Callable[[Any], T], *args: object) -> T:
        return kind(do(self._ask, *args))

    @property
    def name(self) -> str:
        """The stream's name."""
        return self._name

    @property
    def codec(self) -> str:
        """The name of the stream's codec."""
        return self._codec.name

    def __repr__(self) -> str:
        return f"<ponos.sync.Stream {self.name!r}>"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()


class Txn(Generic[V]):
    """A transaction being put together; nothing happens before `commit`, or the end of `with`.

    If all conditions hold, the operations before `otherwise` are done, else those after it. Each sees what those
    before it have done. One that is refused (a bound, a wrong type) refuses the whole. Calls can be chained:

        client = ponos.sync.open("memory://")
        accounts = client.map("accounts", codec=ponos.json)
        accounts.set("a", 10)
        done = accounts.txn().when("a", value=10).incr("a", -4).incr("b", 4).commit()
        assert done.matched and accounts.snapshot() == {"a": 6, "b": 4}

        with accounts.txn() as t:  # commits at the end, unless the block raises
            t.when("lock", absent=True).set("lock", "me", ttl=10.0)
            t.otherwise().incr("missed")
        assert t.result.matched
    """

    result: TxnDone | None
    """What was done; `None` before."""

    __slots__ = {
        "_branch": "",
        "_encode": "",
        "_map": "",
        "_parts": "",
        "result": "What was done; `None` before.",
    }

    def __init__(self, map: MapCalls[V]) -> None:
        self._map, self._encode = map, map._encode
        self._parts: list[list[Any]] = [[], [], []]
        self._branch = 1
        self.result = None

    def otherwise(self) -> Self:
        """From here on, operations are for the case that a condition does not hold."""
        self._branch = 2
        return self

    def commit(self) -> TxnDone:
        """Does it.

        Errors: `InvalidError` if it is empty (or committed before), has over 1,000 parts, or a part is bad;
        `ConflictError` or `InvalidError` if an operation is refused: nothing has changed then.
        Consistency: all of it has one revision, and no reader sees half of it.
        Cost: one round trip.
        """
        parts, self._parts = self._parts, [[], [], []]
        self.result = TxnDone(*do(self._map._ask, "map.txn", *parts))
        return self.result

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is None and self.result is None:
            self.commit()

    def when(
        self,
        key: str,
        *,
        present: bool = False,
        revision: int | None = None,
        value: V | NotGiven = ...,
        absent: bool = False,
    ) -> Self:
        """Adds a condition on one key. Call it again for more conditions.

        Args:
            present: The key is present.
            revision: This revision was the last to change the key.
            value: The key has exactly this value.
            absent: The key is absent.
        """
        self._parts[0].append([key, [present, revision, given(value, self._encode), absent]])
        return self

    def set(
        self,
        key: str,
        value: V,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
        if_absent: bool = False,
        ttl: float | timedelta | None = None,
    ) -> Self:
        """Sets a key, like `set` of the map.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.
            if_absent: Only if the key is absent.
            ttl: How long the entry lives, by the engine's clock: from 1 ms to 100 years. In seconds. Default: for ever.
        """
        self._parts[self._branch].append(
            [
                "set",
                key,
                self._encode(value),
                [if_present, if_revision, given(if_value, self._encode), if_absent, ttl],
            ]
        )
        return self

    def delete(
        self,
        key: str,
        *,
        if_present: bool = False,
        if_revision: int | None = None,
        if_value: V | NotGiven = ...,
    ) -> Self:
        """Removes a key, like `delete` of the map.

        Args:
            if_present: Only if the key is present.
            if_revision: Only if this revision was the last to change the key.
            if_value: Only if the key has exactly this value.
        """
        self._parts[self._branch].append(
            ["delete", key, [if_present, if_revision, given(if_value, self._encode)]]
        )
        return self

    def incr(self, key: str, by: int = 1, *, min: int | None = None, max: int | None = None) -> Self:
        """Adds to an integer counter.

        Args:
            min: The smallest result that is allowed. Default: no limit.
            max: The largest result that is allowed. Default: no limit.
        """
        self._parts[self._branch].append(["incr", key, by, [min, max]])
        return self

    def incr_float(self, key: str, by: float, *, min: float | None = None, max: float | None = None) -> Self:
        """Adds to a floating-point counter.

        Args:
            min: The smallest result that is allowed. Default: no limit.
            max: The largest result that is allowed. Default: no limit.
        """
        self._parts[self._branch].append(["incr_float", key, by, [min, max]])
        return self

    def list_append(self, key: str, items: Iterable[V]) -> Self:
        """Appends items to a list."""
        self._parts[self._branch].append(["list_append", key, encode_all(self._encode, items)])
        return self

    def list_append_unique(self, key: str, items: Iterable[V]) -> Self:
        """Appends only those items that the list does not contain yet."""
        self._parts[self._branch].append(["list_append_unique", key, encode_all(self._encode, items)])
        return self

    def list_remove(self, key: str, items: Iterable[V]) -> Self:
        """Removes every occurrence of the items from a list."""
        self._parts[self._branch].append(["list_remove", key, encode_all(self._encode, items)])
        return self

    def set_add(self, key: str, items: Iterable[V]) -> Self:
        """Adds members to a set."""
        self._parts[self._branch].append(["set_add", key, encode_all(self._encode, items)])
        return self

    def set_remove(self, key: str, items: Iterable[V]) -> Self:
        """Removes members from a set."""
        self._parts[self._branch].append(["set_remove", key, encode_all(self._encode, items)])
        return self

    def touch(self, key: str, ttl: float | timedelta | None) -> Self:
        """Gives an entry a new time to live, counted from now, or none."""
        self._parts[self._branch].append(["touch", key, ttl])
        return self


class Job(Held[V]):
    """A task that a handler works on: `job.progress("3 of 7")` says how far it is. What is written by it is refused
    if another worker has the task by then.

    If the task is not done when the handler returns, call `give_up`, `decline`, `postpone` or `leave_open`
    before.

    Errors: `SuspendedError` if the task goes on in a later run, and `FencedError` if another worker has it: pass
    these on; `InvalidError` for a name that is used twice in a run, and for a call inside a step of a workflow.
    Errors: `SuspendedError` if the task goes on in a later run, and `FencedError` if another worker has it: pass
    these on.
    """

    __slots__ = ()

    @property
    def id(self) -> str:
        """Returns the id of its task."""
        return self._ask("job.id")

    @property
    def kind(self) -> str:
        """Returns its kind."""
        return self._ask("job.kind")

    @property
    def name(self) -> str:
        """Returns its kind, under the name that an `Invocation` of a command has for it."""
        return self._ask("job.name")

    @property
    def payload(self) -> V:
        """Returns its payload."""
        return (self._ask("job.payload")).decoded()

    @property
    def version(self) -> int:
        """Returns the version of its payload."""
        return self._ask("job.version")

    def remembers(self, name: str) -> bool:
        """Returns whether this run or an earlier one has a checkpoint of this name that is done."""
        return self._ask("job.remembers", name)

    @overload
    def recall(self, name: str, *, type: type[T]) -> T:
        """Returns the value that `remember` or `once` has stored under this name.

        Args:
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: `NotFoundError` if there is none.
        """

    @overload
    def recall(self, name: str, *, type: None = None) -> V: ...

    @overload
    def recall(self, name: str, *, type: UnionType) -> Any: ...

    def recall(self, name: str, *, type: object = None) -> Any:
        """Returns the value that `remember` or `once` has stored under this name.

        Args:
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: `NotFoundError` if there is none.
        """
        found = self._ask("job.recall", name)
        return form_of(self._codec, name, type).result(found)

    @property
    def key(self) -> str:
        """Returns its key; empty if it has none."""
        return self._ask("job.key")

    @property
    def tenant(self) -> str:
        """Returns its tenant; empty if it has none."""
        return self._ask("job.tenant")

    @property
    def attempt(self) -> int:
        """Returns the number of this attempt, from 1: one more than the number of failures."""
        return self._ask("job.attempt")

    @property
    def batch_succeeded(self) -> int:
        """Returns how many tasks of the batch succeeded, if this task was added to run after them."""
        return self._ask("job.batch_succeeded")

    @property
    def batch_failed(self) -> int:
        """Returns how many tasks of the batch failed or were cancelled, if this task was added to run after them."""
        return self._ask("job.batch_failed")

    @property
    def fence(self) -> int:
        """Returns a fencing token: a number that is higher for each later run in the pool. Send it with writes to other
        systems. If they keep the highest one for each task or key, they can refuse writes of a worker that has lost
        the task.
        """
        return self._ask("job.fence")

    @property
    def headers(self) -> dict[str, bytes]:
        """Returns the headers that its task was added with, sorted by name."""
        return dict(self._ask("job.headers"))

    def header(self, name: str) -> str:
        """Returns the header of this name as text; empty if there is none."""
        return self._ask("job.header", name)

    @property
    def time_left(self) -> float | None:
        """Returns the time until its `time_limit` ends, if it has one. In seconds."""
        found = self._ask("job.time_left")
        return None if found is None else found / 1e6

    @property
    def stop_reason(self) -> Literal["draining", "cancelled", "deadline", "fenced", "closed"] | None:
        """Returns why its handler should stop, if it should: the worker closes and it may finish ("draining"), the task
        was cancelled or its grace is over ("cancelled"), its time limit has ended ("deadline"), or the worker has
        lost it or it is suspended ("fenced").

        It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect
        that must not be repeated.
        """
        return self._ask("job.stop_reason")

    def results(self) -> list[V | None]:
        """Returns the results of the tasks that it came `after`, or of its batch, in their order. There is nothing in
        the place of a task that has failed, was cancelled or has returned nothing.

        Errors: `FencedError` if another worker has the task by now: stop; `ClosedError`, `TimeoutError`,
        `UnavailableError`.
        Cost: one round trip.
        """
        return [
            None if each is None else self._codec.decode_result(each.encoded())
            for each in do(self._ask, "job.results")
        ]

    def progress(self, text: str) -> None:
        """Reports the progress of the task; `info` and `watch_progress` of the task show it. A replay does not report it
        again.

        Errors: `FencedError` if another worker has the task by now: stop; `InvalidError` above `max_value`;
        `ClosedError`, `TimeoutError`, `UnavailableError`.
        Cost: one round trip, which concurrent calls share.
        """
        do(self._ask, "job.progress", text)

    def report_ready(self) -> None:
        """Reports that a resident has started well, which `wait_ready` of its task waits for. One that calls `receive`
        need not call this.

        Errors: `InvalidError` for a task that is no resident; `FencedError` if another worker has it by now: stop.
        Cost: one round trip, which concurrent calls share.
        """
        do(self._ask, "job.report_ready")

    def log(self, text: str) -> None:
        """Adds a line to the log of the task, which `logs` of the task and its page in the dashboard show. A line is cut
        after 2,000 bytes. A replay does not add it again.

        Errors: `FencedError` if another worker has the task by now: stop.
        Consistency: the line is sent at once, and is stored before the task ends. A crash loses at most the last
        line.
        Cost: one write; the call waits only for earlier lines.
        """
        do(self._ask, "job.log", text)

    def enqueue(
        self,
        kind: str,
        payload: V,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> str:
        """Adds a child task to the same pool, unless another worker has this task by now, and returns its id. It has the
        same tenant, if the options name none.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: `FencedError` if another worker has the task by now: stop; those of the pool's `enqueue`.
        Consistency: when this returns, the child is stored. A replay gets the same id, and adds nothing. A retry adds
        those children again that no checkpoint has followed: give each a `task_id` to get it once.
        Cost: one round trip.
        """
        return do(
            self._ask,
            "job.enqueue",
            kind,
            self._encode(payload),
            [
                task_id,
                key,
                at_once,
                tenant,
                priority,
                delay,
                not_before,
                expires,
                time_limit,
                retries,
                retry_after,
                unique,
                unique_until_start,
                unique_for,
                debounce,
                debounce_max,
                park,
                version,
                wait_for_room,
                after,
                moves,
                any_worker,
                headers,
                keep_result,
                retry_after_max,
                detached,
                reuse_id,
            ],
        )

    def remember(self, name: str, result: V) -> None:
        """Stores the result of a finished part of the task, so that a retry can skip that part: see `remembers` and
        `recall`. `once` does all three.

        Errors: as `progress`.
        Consistency: it is kept until the task is done. If the worker dies before this returns, the part may run
        again.
        Cost: one round trip, which concurrent calls share.
        """
        do(self._ask, "job.remember", name, current_origin(), self._encode(result))

    def receive(self) -> bool:
        """Waits for the next message to a resident, and returns whether there is one. If not, the resident ends here,
        and its handler returns.

        Messages come in order. Several that wait are handed out one after the other, and count together: the answers
        and the kept state are stored with them, in one atomic step, when the handler asks for more. If the handler
        fails before that, its next run gets them again.

        Errors: `InvalidError` for a task that was not started by `dispatch`; `FencedError` if another worker has the
        resident by now: that one gets the messages.
        Cost: one round trip, which concurrent calls share.
        """
        return do(self._ask, "job.receive")

    def done_with(self, result: V, step: Step) -> None:
        """Ends the task with this result, together with a step on maps and streams: all is stored, or nothing. What the
        handler returns after that changes nothing.

        So the effects of a task are exact, however often it runs. The pool and all maps and streams of the step have
        to be in one scope.

        Errors: `FencedError` if another worker has the task by now; `ConflictError` if a condition of the step does
        not hold; `InvalidError` if a part of the step is not in the scope of the pool; the errors of its parts. Then
        nothing was stored, and the task continues.
        Cost: one round trip.

            client = ponos.sync.open("memory://")
            shop = client.scope("shop")
            orders, stock = shop.pool("orders"), shop.map("stock", codec=ponos.json)

            def sell(job: ponos.sync.Job[bytes]) -> None:
                job.done_with(b"sold", ponos.sync.Step().map(stock.txn().incr("pens", -1)))

            with orders.work({"sell": sell}):
                assert (orders.enqueue("sell", b"")).result() == b"sold"
            assert stock["pens"] == -1
        """
        do(self._ask, "job.done_with", self._encode(result), getattr(step, "_parts", step))

    def ack_with(self, step: Step) -> None:
        """Ends the messages that the resident has received so far, together with a step on maps and streams: the kept
        state, the answers and the step are stored, or nothing.

        Errors: as `done_with`. After an error, `receive` returns the messages again.
        """
        do(self._ask, "job.ack_with", getattr(step, "_parts", step))

    @property
    def message(self) -> V:
        """Returns the payload of the last message to the resident."""
        return (self._ask("job.message")).decoded()

    @property
    def asks(self) -> bool:
        """Returns whether the last message is a request, which the resident has to `answer`."""
        return self._ask("job.asks")

    def answer(self, payload: V) -> None:
        """Answers the last message, if it was a request. The caller gets the answer when the handler receives the next
        message.
        """
        self._ask("job.answer", self._encode(payload))

    def keep(self, state: V) -> None:
        """Keeps the state of the resident, together with the last message. Its next run gets it, on whatever worker."""
        self._ask("job.keep", self._encode(state))

    @property
    def kept(self) -> V | None:
        """Returns the state that the resident has kept last, also in an earlier run; nothing if there is none."""
        found = self._ask("job.kept")
        return None if found is None else found.decoded()

    def give_up(self, reason: str) -> None:
        """Makes the task a dead letter with this reason when the handler returns or fails: it is not retried."""
        self._ask("job.give_up", reason)

    def decline(self, reason: str) -> None:
        """Says that this worker cannot run the task, for example because a newer program has written its payload. When
        the handler returns or fails, the task goes to another worker without using a retry. If all have declined it,
        the attempt fails with this reason.

        A handler that fails because the payload cannot be decoded declines its task without this call.
        """
        self._ask("job.decline", reason)

    def postpone(self, pause: float | timedelta) -> None:
        """Runs the task again after this time, when the handler has returned. This does not count as a retry."""
        self._ask("job.postpone", pause)

    def leave_open(self, within: float | timedelta) -> str:
        """Leaves the task open when the handler returns, and returns a token. Any program can then end the task with
        this token, by `complete` or `fail` of the pool. If that does not happen within this time, the task is
        retried.
        """
        return self._ask("job.leave_open", within)

    def sleep(self, name: str, time: float | timedelta) -> None:
        """Waits for this time, counted from the first run that gets here. Unless that is short, the task is suspended:
        its handler is stopped, it holds no worker, and afterwards the handler is called again from its top.

        Cost: one round trip; none if it is stored.
        """
        with ThreadWait(self, name):
            do(self._ask, "job.sleep", name, current_origin(), time)

    @overload
    def wait(self, name: str, *, timeout: float | timedelta | None = None, type: type[T]) -> T | None:
        """Waits for the `signal` of this name and returns its value; nothing if the `timeout` is over first. The signal
        may have come earlier. Meanwhile the task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Consistency: all runs get the same outcome.
        Cost: one round trip, and one more for a time-out.
        """

    @overload
    def wait(
        self, name: str, *, timeout: float | timedelta | None = None, type: UnionType | None = None
    ) -> Any: ...

    def wait(self, name: str, *, timeout: float | timedelta | None = None, type: object = None) -> Any:
        """Waits for the `signal` of this name and returns its value; nothing if the `timeout` is over first. The signal
        may have come earlier. Meanwhile the task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Consistency: all runs get the same outcome.
        Cost: one round trip, and one more for a time-out.
        """
        with ThreadWait(self, name):
            found = do(self._ask, "job.wait", name, current_origin(), [timeout])
        return (
            None if found is None else read_stored(self, name, form_of(self._codec, name, type).result, found)
        )

    def first(self, name: str, among: Topics, *, timeout: float | timedelta | None = None) -> str:
        """Waits until one of several checkpoints has its outcome, and returns the name of that; empty text if the
        `timeout` is over first. They are signals, or children of `start`. The call that waits for that checkpoint
        then returns its value at once.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.

        Consistency: all runs get the same name.
        Cost: three round trips; none if it is stored.
        """
        with ThreadWait(self, name):
            return do(self._ask, "job.first", name, current_origin(), among, [timeout])

    @overload
    def call(
        self,
        name: str,
        kind: str,
        payload: object,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
        timeout: float | timedelta | None = None,
        type: type[T],
    ) -> T:
        """Adds a child task, once for all runs, and returns its result: `start`, and then `join`.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
            timeout: How long it waits at most, counted from the first run that gets here. Then the child is cancelled, unless another task has added it or waits for it. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: those of both.
        Cost: two round trips; none if it is stored.
        """

    @overload
    def call(
        self,
        name: str,
        kind: str,
        payload: object,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
        timeout: float | timedelta | None = None,
        type: UnionType | None = None,
    ) -> Any: ...

    def call(
        self,
        name: str,
        kind: str,
        payload: object,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
        timeout: float | timedelta | None = None,
        type: object = None,
    ) -> Any:
        """Adds a child task, once for all runs, and returns its result: `start`, and then `join`.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
            timeout: How long it waits at most, counted from the first run that gets here. Then the child is cancelled, unless another task has added it or waits for it. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: those of both.
        Cost: two round trips; none if it is stored.
        """
        with ThreadWait(self, name):
            found = do(
                self._ask,
                "job.call",
                name,
                current_origin(),
                kind,
                encode_any(self._codec, payload),
                [
                    task_id,
                    key,
                    at_once,
                    tenant,
                    priority,
                    delay,
                    not_before,
                    expires,
                    time_limit,
                    retries,
                    retry_after,
                    unique,
                    unique_until_start,
                    unique_for,
                    debounce,
                    debounce_max,
                    park,
                    version,
                    wait_for_room,
                    after,
                    moves,
                    any_worker,
                    headers,
                    keep_result,
                    retry_after_max,
                    detached,
                    reuse_id,
                    timeout,
                ],
            )
        return read_stored(self, name, form_of(self._codec, name, type).result, found)

    def start(
        self,
        name: str,
        kind: str,
        payload: object,
        *,
        task_id: str | None = None,
        key: str | None = None,
        at_once: int | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        delay: float | timedelta | None = None,
        not_before: float | datetime | None = None,
        expires: float | timedelta | None = None,
        time_limit: float | timedelta | None = None,
        retries: int | None = None,
        retry_after: float | timedelta | None = None,
        unique: str | None = None,
        unique_until_start: bool = False,
        unique_for: float | timedelta | None = None,
        debounce: float | timedelta | None = None,
        debounce_max: float | timedelta | None = None,
        park: bool = False,
        version: int | None = None,
        wait_for_room: float | timedelta | None = None,
        after: Topics = (),
        moves: Literal["always", "idle", "never"] | None = None,
        any_worker: bool = False,
        headers: Headers | None = None,
        keep_result: bool | None = None,
        retry_after_max: float | timedelta | None = None,
        detached: bool = False,
        reuse_id: bool = False,
    ) -> str:
        """Adds a child task, once for all runs, and returns its id. It has the tenant, the priority and the headers of
        this task, unless the options name them. A child that no other task waits for is cancelled when this task is
        done or cancelled, unless it is `detached`.

        Args:
            task_id: Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
            key: Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default: none.
            at_once: How many tasks of its key may run at the same time. Default: 1.
            tenant: The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
            priority: The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0, or for the child of a durable function that of its parent.
            delay: How long to wait before it may start. In seconds. Default: no delay.
            not_before: The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
            expires: After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`. In seconds. Default: no limit.
            time_limit: How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still counts for concurrency, key and limits. In seconds. Default: as its kind says, or no limit.
            retries: How often it is retried after a failure. Default: as its kind says, or 5.
            after: The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
            retry_after: The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of up to a half is taken off. In seconds. Default: as its kind says, or 1 s.
            unique: A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
            unique_until_start: Its `unique` name is free again as soon as it starts. Default: when it has ended.
            unique_for: How long its `unique` name stays taken from now on, whether the task has ended or not. In seconds. Default: until it has ended.
            debounce: How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the options, and the wait begins again. In seconds. Default: it does not wait.
            debounce_max: How long `debounce` may delay it in all. In seconds. Default: no limit.
            park: It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and they continue.
            version: The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
            wait_for_room: How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order. In seconds. Default: it fails at once.
            moves: It matters only for residents: a running task never moves because workers join or leave.
            any_worker: Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
            headers: Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
            keep_result: Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
            retry_after_max: The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind. In seconds. Default: 5 min, or `retry_after` if that is longer.
            detached: As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
            reuse_id: Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.

        Errors: those of the pool's `enqueue`, where each run gets a `ConflictError` again; `InvalidError` for a child
        with the key of this task.
        Cost: one round trip; none if it is stored.
        """
        return do(
            self._ask,
            "job.start",
            name,
            current_origin(),
            kind,
            encode_any(self._codec, payload),
            [
                task_id,
                key,
                at_once,
                tenant,
                priority,
                delay,
                not_before,
                expires,
                time_limit,
                retries,
                retry_after,
                unique,
                unique_until_start,
                unique_for,
                debounce,
                debounce_max,
                park,
                version,
                wait_for_room,
                after,
                moves,
                any_worker,
                headers,
                keep_result,
                retry_after_max,
                detached,
                reuse_id,
            ],
        )

    @overload
    def join(self, name: str, *, timeout: float | timedelta | None = None, type: type[T]) -> T:
        """Waits until the child that `start` has added under this name has ended, and returns its result. Meanwhile the
        task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: `ConflictError` if the child is a dead letter, or was cancelled or deleted; `TimeoutError` if the
        `timeout` is over first: the child goes on, and can be joined again. Each run gets the same error.
        Cost: one round trip, and two more with a time-out; none if it is stored.
        """

    @overload
    def join(
        self, name: str, *, timeout: float | timedelta | None = None, type: UnionType | None = None
    ) -> Any: ...

    def join(self, name: str, *, timeout: float | timedelta | None = None, type: object = None) -> Any:
        """Waits until the child that `start` has added under this name has ended, and returns its result. Meanwhile the
        task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: `ConflictError` if the child is a dead letter, or was cancelled or deleted; `TimeoutError` if the
        `timeout` is over first: the child goes on, and can be joined again. Each run gets the same error.
        Cost: one round trip, and two more with a time-out; none if it is stored.
        """
        with ThreadWait(self, name):
            found = do(self._ask, "job.join", name, current_origin(), [timeout])
        return read_stored(self, name, form_of(self._codec, name, type).result, found)

    def once_with(self, name: str, step: Step) -> None:
        """Does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it counts exactly
        once, however often the task runs. The pool and all maps and streams of the step have to be in one scope.

        Errors: `ConflictError` if a condition of the step does not hold: each run gets that.
        Cost: one round trip; none if it is stored.
        """
        do(self._ask, "job.once_with", name, current_origin(), getattr(step, "_parts", step))

    def token_of(self, name: str) -> str:
        """Returns a text that is the same for this name in all runs of this task, and for no other. Give it to another
        system as the idempotency key of a request inside `once`. It has up to 32 ASCII characters.
        """
        return self._ask("job.token_of", name)

    def again(self, payload: V) -> None:
        """Begins the task again when the handler has returned, with this payload and without checkpoints. It keeps its
        id, its key, its options, and the signals that it has not taken. In a `workflow` it ends the run at once, as a
        suspension does.
        """
        self._ask("job.again", self._encode(payload))

    def output(self, text: str) -> None:
        """Adds a chunk of text to the output of the task, which `watch_output` of the task reads in any program. If its
        step or its attempt does not succeed, readers are told to discard it. A replay does not write it again.

        Errors: `LimitedError` above 4 MiB, where each chunk counts 8 bytes and the name of its step too;
        `InvalidError` for a resident.
        Consistency: it is stored before the next checkpoint, and before the task ends.
        Cost: it does not wait. The chunks of 100 ms share one write.
        """
        do(self._ask, "job.output", current_origin(), text)

    def publish(self, name: str, value: object) -> None:
        """Stores a value under a name, in the place of the last one. `published` of the task reads it in any program,
        for as long as the task is kept. A replay does not set it back.

        Errors: `LimitedError` if all values and their names have over 64 KiB.
        Cost: one round trip, which sends all values of the task.
        """
        do(self._ask, "job.publish", name, current_origin(), encode_any(self._codec, value))

    def spend(self, budget: str, estimate: int) -> str:
        """Takes an estimate from a budget of the pool, and returns a receipt for `settle`. Call it just before the
        request that it pays for; in a durable function, inside the step.

        If the budget is used up, the handler is stopped as in a suspension. The task goes back to its place in the
        queue, and uses no retry. If the next run would repeat an earlier spend or another step, the call waits
        instead.

        Errors: `NotFoundError` for an unknown budget; `InvalidError` for an estimate above its rate.
        Consistency: each call counts once, and a replay does not count. An estimate that is never settled stays
        spent.
        Cost: one round trip, which concurrent calls share.
        """
        return do(self._ask, "job.spend", current_origin(), budget, estimate)

    def settle(self, receipt: str, cost: int) -> None:
        """Replaces the estimate of a `spend` with its true cost. What that frees goes to the tasks that wait.

        Errors: `InvalidError` for a text that is no receipt.
        Consistency: only the first call for a receipt counts. A later step of its task may make it, unless the worker
        has died in between. If the engine cannot be reached, the estimate stays, with a warning.
        Cost: one round trip, which concurrent calls share.
        """
        do(self._ask, "job.settle", receipt, cost)

    def hold_kind(self, time: float | timedelta) -> None:
        """Keeps all tasks of its kind queued for this time, as the header "Retry-After" asks. The call does not return:
        the handler is stopped as in a suspension, once its other steps have ended. The task goes back to its place in
        the queue, and uses no retry. `resume` of the pool ends a hold early.

        Errors: `InvalidError` for a resident, or for over 366 days.
        Cost: one round trip.
        """
        do(self._ask, "job.hold_kind", current_origin(), time)

    def hold_tenant(self, time: float | timedelta) -> None:
        """Keeps all tasks of its tenant queued for this time, as `hold_kind` does."""
        do(self._ask, "job.hold_tenant", current_origin(), time)

    @overload
    def next_message(self, name: str, *, timeout: float | timedelta | None = None, type: type[T]) -> T | None:
        """Waits for the next message in the mailbox of this name, and returns it; nothing if the `timeout` is over
        first. Meanwhile the task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: as `sleep`.
        Consistency: all runs get the same messages and time-outs.
        Cost: a checkpoint, and another for a `timeout`.
        """

    @overload
    def next_message(
        self, name: str, *, timeout: float | timedelta | None = None, type: UnionType | None = None
    ) -> Any: ...

    def next_message(
        self, name: str, *, timeout: float | timedelta | None = None, type: object = None
    ) -> Any:
        """Waits for the next message in the mailbox of this name, and returns it; nothing if the `timeout` is over
        first. Meanwhile the task is suspended, as in `sleep`.

        Args:
            timeout: How long it waits at most, counted from the first run that gets here. In seconds. Default: no limit.
            type: The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the codec of the pool reads the value.

        Errors: as `sleep`.
        Consistency: all runs get the same messages and time-outs.
        Cost: a checkpoint, and another for a `timeout`.
        """
        with ThreadWait(self, name):
            found = do(self._ask, "job.next_message", name, current_origin(), [timeout])
        return (
            None if found is None else read_stored(self, name, form_of(self._codec, name, type).result, found)
        )

    def is_new(self, name: str) -> bool:
        """Returns whether this task takes the new way at a change of the code. That is false if an earlier run has
        already gone past this place without asking. The answer is stored, so it is the same in all later runs. If it
        is true, a workflow diverges on code that lacks this call, such as the old code in a rolling deploy: see
        `assume_new`.

        Errors: `InvalidError` if another call has this name; as `sleep`.
        Cost: one round trip; none if it is stored.
        """
        return do(self._ask, "job.is_new", name)

    def assume_new(self, name: str) -> None:
        """Takes the place of `is_new` once the old way is removed from the code. Keep it while tasks that have called
        `is_new` are unfinished.

        Errors: as `is_new`.
        Cost: one round trip; none if it is stored.
        """
        do(self._ask, "job.assume_new", name)

    def now(self, name: str) -> float:
        """Returns the time at which the first run got here, by the engine's clock. In seconds since 1970.

        Errors: as `sleep`.
        Cost: one round trip; none if it is stored.
        """
        return do(self._ask, "job.now", name)

    def uuid(self, name: str) -> str:
        """Returns a UUID that is the same in all runs. It follows from `token_of`, so it is no secret.

        Errors: as `sleep`.
        Cost: one round trip; none if it is stored.
        """
        return do(self._ask, "job.uuid", name)

    def dead_letter(self) -> TaskInfo:
        """Returns the dead letter for which `on_dead` has added this task, as it was at its death.

        Errors: `InvalidError` for any other task; `FencedError` if this run is over.
        Cost: two round trips.
        """
        return TaskInfo(*do(self._ask, "job.dead_letter"))

    def answer_to(self, name: str, answer: object) -> None:
        """Answers the last message of this mailbox, if its sender has asked. Otherwise it does nothing.

        Errors: `InvalidError` above `max_value`, and before the first message of that mailbox.
        """
        self._ask("job.answer_to", name, encode_any(self._codec, answer))

    @property
    def cancel_cause(self) -> str:
        """Why a task that `compensates` ends, once a call has failed for that reason: "cancelled" or "expired".
        Otherwise it is empty.
        """
        return self._ask("job.cancel_cause")

    def rename(self, earlier: str, name: str) -> None:
        """Says that the step, sleep or child `name` was called `earlier` before. A task that has a checkpoint with the
        earlier name goes on with that, and `token_of` stays the same. Call it before both, and keep it while tasks
        with the earlier name are unfinished.

        Errors: `InvalidError` if this run has used `name` already.
        """
        self._ask("job.rename", earlier, name)

    def __iter__(self) -> Iterator[V]:
        """Yields the messages of a resident, until it ends: see `receive`."""
        while self.receive():
            yield self.message

    @overload
    def once(
        self,
        name: str,
        run: Callable[[], object],
        *,
        type: type[T],
        retries: int | None = None,
        timeout: float | timedelta | None = None,
        retry_after: float | timedelta | None = None,
        retry_after_max: float | timedelta | None = None,
        retry_if: Callable[[BaseException], bool] | None = None,
    ) -> T:
        """Calls a function and stores its result as a checkpoint. Each later run of the task gets the stored result, and
        does not call it. The result may be empty.

        Args:
            type: The type that the result is restored as. Default: the function's return annotation.
            retries: After an error only the function is retried, so many times. Then each run gets a `ConflictError`, whose `__cause__` is a copy of the last error. Default: the error passes.
            timeout: How long each try may take. The function runs in a thread of its own, which is then left behind, and the try fails with `TimeoutError`. In seconds. Default: no limit.
            retry_after: The pause before the first of its `retries`. It doubles with each failure. In seconds. Default: that of the task, or 1 s with `retry_after_max`.
            retry_after_max: The longest pause between its `retries`. In seconds. Default: that of the task, or 5 min with `retry_after`.
            retry_if: Whether an error of the function gets its `retries`. If not, it is stored at once. A `timeout` always gets them. Default: each error does.

        Errors: those of the function. If the handler fails with one, the next attempt calls the function again. If it
        goes on, later runs get a copy of the error, with its class, its text and its simple fields. `InvalidError` if
        its result cannot be stored: then it is not; `SuspendedError` and `FencedError` if this run is over: pass
        these on.
        Consistency: if the worker dies before the result is stored, the function is called again: see `token_of`. A
        name that is used twice gives the first result, and a warning.
        Cost: one round trip, which concurrent calls share; none if it is stored.
        """

    @overload
    def once(
        self,
        name: str,
        run: Callable[[], T],
        *,
        type: object = None,
        retries: int | None = None,
        timeout: float | timedelta | None = None,
        retry_after: float | timedelta | None = None,
        retry_after_max: float | timedelta | None = None,
        retry_if: Callable[[BaseException], bool] | None = None,
    ) -> T: ...

    def once(
        self,
        name: str,
        run: Callable[[], Any],
        *,
        type: object = None,
        retries: int | None = None,
        timeout: float | timedelta | None = None,
        retry_after: float | timedelta | None = None,
        retry_after_max: float | timedelta | None = None,
        retry_if: Callable[[BaseException], bool] | None = None,
    ) -> Any:
        """Calls a function and stores its result as a checkpoint. Each later run of the task gets the stored result, and
        does not call it. The result may be empty.

        Args:
            type: The type that the result is restored as. Default: the function's return annotation.
            retries: After an error only the function is retried, so many times. Then each run gets a `ConflictError`, whose `__cause__` is a copy of the last error. Default: the error passes.
            timeout: How long each try may take. The function runs in a thread of its own, which is then left behind, and the try fails with `TimeoutError`. In seconds. Default: no limit.
            retry_after: The pause before the first of its `retries`. It doubles with each failure. In seconds. Default: that of the task, or 1 s with `retry_after_max`.
            retry_after_max: The longest pause between its `retries`. In seconds. Default: that of the task, or 5 min with `retry_after`.
            retry_if: Whether an error of the function gets its `retries`. If not, it is stored at once. A `timeout` always gets them. Default: each error does.

        Errors: those of the function. If the handler fails with one, the next attempt calls the function again. If it
        goes on, later runs get a copy of the error, with its class, its text and its simple fields. `InvalidError` if
        its result cannot be stored: then it is not; `SuspendedError` and `FencedError` if this run is over: pass
        these on.
        Consistency: if the worker dies before the result is stored, the function is called again: see `token_of`. A
        name that is used twice gives the first result, and a warning.
        Cost: one round trip, which concurrent calls share; none if it is stored.
        """
        form = form_of(self._codec, name, type, run)
        if (retry_after, retry_after_max, retry_if) != (None, None, None):
            self._local("job.set_backoff", name, retries, retry_after, retry_after_max)
        Once(self, name, run, form, retries, timeout, retry_if).in_thread()
        return read_stored(self, name, form.decode, self._stored(name))

    # The job of a child process passes these on to its worker.
    def _checkpoint(self, operation: str, *args: object) -> Any:
        return do(self._ask, operation, *args)

    def _join_called(self, name: str, type: object, timeout: object) -> Any:
        with ThreadWait(self, name):
            found = do(self._ask, "job.join_called", name, current_origin(), [timeout])
        return read_stored(self, name, form_of(self._codec, name, type).result, found)

    def _check_timeout(self, timeout: object) -> None:
        self._ask("job.check_timeout", [timeout])

    def _local(self, operation: str, *args: object) -> Any:
        return self._ask(operation, *args)

    def _tell(self, operation: str, *args: object) -> None:
        self._ask(operation, *args)

    def _gathered(self) -> list[Any]:
        return [type(self)(each, self._codec) for each in self._ask("job.gathered")]

    def _stored(self, name: str) -> bytes:
        return self._ask("job.recall", name).encoded()

    def __repr__(self) -> str:
        return f"<ponos.sync.Job {self.kind!r} {self.id}>"


class Worker(Handled[V]):
    """Handlers that run tasks of a pool, begun by `Pool.work`, until it is closed, or its pool or client is; also if
    nobody keeps it. `with` closes it at the end.
    """

    __slots__ = ()

    _of = "worker"
    _job: Any = Job

    @property
    def running(self) -> int:
        """Returns how many tasks it is running."""
        return self._ask("worker.running")

    def ended(self) -> None:
        """Waits until it has ended, because the worker, its pool or its client was closed."""
        self._until("worker.ended")

    def close(self) -> None:
        """Closes the worker. It takes no more tasks. Running tasks may finish within the `grace`; after that they are
        cancelled and run elsewhere, which does not count as a retry. It waits two more seconds for them to end.
        """
        self._until("worker.close")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


# Both forms have the same class: only type checkers see one whose answers wait.
if TYPE_CHECKING:
    _V = TypeVar("_V")

    @final
    class Delivery(DeliveryCalls, StreamEvent[_V]):
        """An event that a sink gave, to be answered once: with `ack`, `nack`, `term` or `ack_with`. Unanswered, it is
        delivered again when its `ack_wait` is over. A copy of it for another process is an event: nobody can answer
        that.
        """

        def _ask(self, op: str, *args: object) -> _V:
            """Asks its sink about it."""

        _waits: bool
        """Whether that waits for the answer, as all of `ponos.sync` does."""
        _group: str
        """The name of its group, for traces."""
        count: int
        """How often it has been delivered, this time included."""
else:
    from .._ponos import Delivery


class Watcher(Feed[MapEvent[V]]):
    """The changes of a map, in order, with their data and without gaps, until the map or the watcher is closed.

    It records changes from the moment it is created, not from the first read. If the program is slow and more
    than `watch_queue` events wait, events of the same key are merged into one. No change is lost silently.

    Use it with `for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (by
    Ctrl-C, say): the next loop goes on where this one was.
    """

    __slots__ = ()

    _take, _wait, _close = "watch.take", "watch.wait", "watch.close"

    def close(self) -> None:
        """Ends it, also for a loop that is waiting for an item. A second call does nothing."""
        self._handle._ask(self._close)
        self._buffer.clear()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Subscription(Feed[TopicEvent[V]]):
    """A subscriber's queue of messages and gaps. A payload that the codec cannot read is an error of that message
    alone. It ends when it is closed, or its peer has ended.

    Use it with `for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (by
    Ctrl-C, say): the next loop goes on where this one was.
    """

    __slots__ = ()

    _take, _wait, _close = "subscription.take", "subscription.wait", "subscription.close"
    _read: ClassVar[Any] = staticmethod(topic_event)

    def close(self) -> None:
        """Unsubscribes. Unread messages go to the other members of its queue group, or are dropped. A second call does
        nothing.
        """
        self._buffer.clear()
        do(self._handle._ask, "subscription.close")


class Sink(Feed[Delivery[V] | Gap | Deleted]):
    """A consumer of a group. The consumers of a group share the events of a stream. Acknowledge each event, or give
    it back. Gaps and deletions, as a reader gets them, need no answer.

    The `ack_wait` of an event begins when the program gets it, not when it is prefetched. Closing the sink gives
    all events that are not acknowledged to other consumers at once. If the engine cannot be reached for most of
    its `lease`, the sink delivers nothing: by then other consumers may have its events.

    Use it with `for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (by
    Ctrl-C, say): the next loop goes on where this one was.
    """

    __slots__ = ()

    _take, _wait, _close = "sink.take", "sink.wait", "sink.close"
    _ahead = 1

    def ack(self, events: Iterable[Delivery[V] | Gap | Deleted]) -> None:
        """Acknowledges several events. When this returns, none of them is delivered again. Gaps and deletions among them
        are ignored.

        Errors: the first error, if there is one; the other events are acknowledged anyway.
        Cost: one round trip for all.
        """
        do(self._handle._ask, "sink.ack", [each for each in events if not isinstance(each, NEWS)])

    def close(self) -> None:
        """Leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged go to
        other consumers at once. A second call does nothing.

        Errors: `TimeoutError` or `UnavailableError` if the engine cannot be reached; then others get the events after
        its `lease`.
        """
        self._buffer.clear()
        do(self._handle._ask, "sink.close")


class Reader(Feed[StreamEvent[V] | Gap | Deleted]):
    """Every event of a stream from its start on, in order, each once.

    Besides events, a reader returns two other items. A gap says that events were trimmed before they could be
    read. A deletion says that the stream was deleted; what follows belongs to the new stream of that name. If the
    engine cannot be reached, the reader waits. It ends when the stream or the reader is closed.

    Use it with `for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (by
    Ctrl-C, say): the next loop goes on where this one was.
    """

    __slots__ = ()

    _take, _wait, _close = "reader.take", "reader.wait", "reader.close"

    @property
    def position(self) -> str:
        """Returns the position of the reader. Another reader that starts there continues after the last item that this
        one has returned. In a stream with parts, it has an id for each part.
        """
        return self._handle._ask("reader.position", len(self._buffer))

    def close(self) -> None:
        """Ends it, also for a loop that is waiting for an item. A second call does nothing."""
        self._handle._ask(self._close)
        self._buffer.clear()


class MergedReader(Feed[Merged[V]]):
    """Several streams, read as one. Events are ordered by time, then by the number of the stream; events of one
    stream always keep their order. Gaps and deletions come at their place in the stream. It ends when all streams
    are closed, or when this reader is.

    Use it with `for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (by
    Ctrl-C, say): the next loop goes on where this one was.
    """

    __slots__ = ()

    _take, _wait, _close = "merged.take", "merged.wait", "merged.close"

    def close(self) -> None:
        """Ends it, also for a loop that is waiting for an item. A second call does nothing."""
        self._handle._ask(self._close)
        self._buffer.clear()


class Map(Reads[V], MapCalls[V]):
    """A handle to a replicated map, made by `client.map`: share it between threads.

    Reading is that of a `collections.abc.Mapping` over the local copy: no round trip, never an error. It goes
    on, on the last known state, while the engine is out of reach, after `close`, and in a forked child.

    Writes are atomic at the engine, applied at most once even if the answer is lost, and visible here when they return;
    other nodes see them when the change arrives. They cost one round trip; on Redis, writes that meet share it. All
    raise `InvalidError` for a bad key (empty, over 64 KiB) or value (over `max_value`), `ClosedError`, `TimeoutError`,
    `UnavailableError` (see `PonosError.maybe_applied`). To interrupt one leaves it open whether it is applied.
    """

    __slots__ = ("_codec", "_encode", "_name", "_origin")
    __eq__ = object.__eq__
    __hash__ = object.__hash__

    def __init__(self, of: Handle[V], codec: Codec[V], name: str) -> None:
        self._codec, self._encode, self._name = codec, codec.encode, name

    def snapshot(self) -> Snapshot[V]:
        """The whole map at one revision.

        Cost: O(1); it keeps what it shows in memory.

            client = ponos.sync.open("memory://")
            prices = client.map("prices", codec=ponos.json)
            prices.set("btc", 64_000)
            before = prices.snapshot()
            prices.set("btc", 64_100)
            assert before == {"btc": 64_000}
        """
        return Snapshot(self._ask("map.snapshot"))

    def keys(self) -> KeysView[str]:
        """The keys of one revision, in no order: those of a snapshot."""
        return self.snapshot().keys()

    def values(self) -> ValuesView[V]:
        """The values of one revision, in no order: those of a snapshot."""
        return self.snapshot().values()

    def items(self) -> ItemsView[str, V]:
        """The entries of one revision, in no order: those of a snapshot."""
        return self.snapshot().items()

    def watch(
        self,
        *patterns: str,
        prefix: str | None = None,
        from_: str | int = "now",
        start: str | int | None = None,
    ) -> Watcher[V]:
        r"""The changes from `from_` on of the keys that match one of `patterns` or begin with `prefix`; of all keys
        without either.

        A pattern is a key, or a glob: `*` stands for any characters, `?` for one, `\` takes the next one literally.
        The watcher is registered when this returns. `from_` is `"now"` (a `synced` event, then the changes),
        `"snapshot"` (a `set` for every entry, by key, then `synced`, then the changes), or a `position` (the changes
        after it, then `synced`, then the rest; `resynced` and a `set` for every entry if the log does not reach back so
        far, or the map has another history by now). A number is a revision of the present generation.

        Args:
            prefix: It also watches the keys that begin with this text. Default: none.
            from_: Where it begins: `"now"`, `"snapshot"`, a `position` or a revision. Default: `"now"`.
            start: The deprecated name of `from_`.

        Errors: `InvalidError` for another `from_`; `ClosedError` in a forked child.
        Consistency: an event comes after the local copy shows its change.
        Cost: no round trip, but for a revision; memory as `Watcher` says.

            client = ponos.sync.open("memory://")
            prices = client.map("prices", codec=ponos.json)
            with prices.watch("btc*", from_="snapshot") as changes:
                prices.set("btc", 64_000)
                for change in changes:
                    if change.kind == "set":
                        break
            assert (change.key, change.value, change.old) == ("btc", 64_000, None)
        """
        from_ = from_ if start is None else renamed("start", "from_", start)
        prefixes = [] if prefix is None else [{"prefix": prefix}]
        return Watcher(self._ask("map.watch", [*patterns, *prefixes] or "*", from_))

    def __repr__(self) -> str:
        return f"<ponos.sync.Map {self.name!r} of {len(self)} keys at revision {self.revision}>"


class Scope(ScopeCalls):
    """Maps and streams that can be changed together in one step, made by `client.scope`: see `Step`.

    On Redis they are in one hash slot. Errors: its maps and streams refuse a bad name.
    """

    __slots__ = ("_adopted", "_engine", "_scope")

    def __init__(self, handle: Handle[Any], scope: str | None, scheme: str = "", engine: int = 0) -> None:
        super().__init__(handle, name=scheme)
        self._scope, self._engine, self._adopted = scope, engine, dict[str, object]()

    def _opened(self, op: str, name: str, codec: Codec[Any] | None, options: list[object]) -> Any:
        codec = known(codec).for_tasks() if op == "client.pool" else known(codec)
        handle = do(self._ask, op, name, codec.name, options)
        made: Any = {"client.map": Map, "client.stream": Stream, "client.pool": Pool}[op]
        made = made(handle if codec is raw else Handle(handle, codec=codec), codec, name)
        made._origin = (self._engine, op, name, codec.name, options)
        return made

    def __repr__(self) -> str:
        return f"<ponos.sync.Scope {self._scope!r}>"


class Client(Scope, ClientCalls):
    """A client of one engine, made by `ponos.sync.open`: share it between threads.

    Close it, or use it as a context manager. In a forked child it is closed: open a new one there.
    """

    __slots__ = ()

    def scope(self, name: str) -> Scope:
        """A scope, which its maps and streams have in front of their names: they can be changed together in one step.

        Cost: none; it opens nothing.

            client = ponos.sync.open("memory://")
            office = client.scope("office")
            letters, counts = office.stream("letters"), office.map("counts")
        """
        return Scope(self._handle, "" if name is None else name, "", self._engine)  # None is for no scope

    def adopt(self, step: Step) -> Step:
        """The same step on maps and streams of this client, which it opens and keeps open. A step that was pickled, to be done
        by another process, needs this there.

        Errors: `InvalidError` if the step was made with a client of another URL or other options; those of `map` and `stream`.
        Cost: that of opening what is not open yet.
        """
        adopted = Step()
        for origin, (_, *part) in zip(step._origins, step._parts, strict=True):
            if origin[0] != self._engine:
                raise InvalidError(f"{origin[2]!r} was opened by a client with another URL or other options")
            handle = self._adopted[repr(origin)] = do(self._ask, *origin[1:])
            adopted._add(origin, [handle, *part])
        return adopted

    def statuses(self) -> Iterator[Literal["live", "lost", "refused", "closed"]]:
        """The status now, and each time that it has changed, up to `"closed"`: `for status in client.statuses()`. A change
        that is over before the loop comes back for the next one is not given."""
        yield (status := self.status)
        while status != "closed":
            yield (status := do(self._ask, "client.status_after", status))

    def __repr__(self) -> str:
        return f"<ponos.sync.Client of {self._name}>"


class Step:
    """What is done to maps and streams in one step, all or nothing; nothing happens before `commit`, or before an event
    is acknowledged with it (`Delivery.ack_with`). They are of one scope, that of the event: see `Client.scope`."""

    __slots__ = ("_origins", "_parts")

    def __init__(self) -> None:
        self._parts: list[list[Any]] = []
        #: For each part, how its map or stream was opened.
        self._origins: list[tuple[Any, ...]] = []

    def _add(self, origin: tuple[Any, ...], part: list[Any]) -> Step:
        self._origins.append(origin)
        self._parts.append(part)
        return self

    def __copy__(self) -> Step:
        copy = Step()
        copy._origins, copy._parts = [*self._origins], [*self._parts]
        return copy

    def __reduce__(self) -> tuple[object, ...]:
        parts = [[None, *part[1:]] for part in self._parts]  # handles mean nothing in another process
        return Step, (), (None, {"_origins": self._origins, "_parts": parts})

    def map(self, txn: Txn[Any]) -> Step:
        """Writes to a map what a transaction says; its conditions are conditions of the step. Once for each map."""
        return self._add(txn._map._origin, [txn._map, *txn._parts])

    def publish(self, stream: Stream[V], *messages: Message[V]) -> Step:
        """Publishes to a stream. Once for each stream."""
        return self._add(stream._origin, [stream._handle, packed(messages, stream._encode)])

    def commit(self) -> None:
        """Does it, without an event.

        Errors: `InvalidError` if it is empty, leaves its scope, has a bad part or over 1,000 parts; `ConflictError` if a condition does not
        hold: nothing has changed then; those of its parts.
        Consistency: when this returns, the maps show it here, and nobody ever sees a part of it alone at the engine.
        Cost: one round trip.

            client = ponos.sync.open("memory://")
            shop = client.scope("shop")
            stock, sales = shop.map("stock", codec=ponos.json), shop.stream("sales", codec=ponos.text)
            step = ponos.sync.Step().map(stock.txn().incr("pen", -1)).publish(sales, ponos.Message("sold", "pen"))
            step.commit()
            assert stock["pen"] == -1
        """
        do(Handle(waits=True)._ask, "step.commit", self._parts)
