"""@generated from bindings-core/src/api by `make generate`: the functions of this package."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
from os import PathLike, fspath
from typing import Any, TypeVar, overload
from zlib import crc32

from .._ponos import Handle
from ..blocking import do
from ..encode import Topics
from ..starts import Start
from .calls import Client, MergedReader, Ring, Stream

V = TypeVar("V")


def opened(url: str, options: list[object]) -> Client:
    """What `ponos.sync.open` gives."""
    engine = crc32(ascii((url, options)).encode())  # tells engines apart, without their passwords
    return Client(do(Handle(waits=True)._ask, "open", url, options), None, url.split(":", 1)[0], engine)


def joined(operation: str, url: str, options: list[object]) -> Ring:
    """What `ponos.sync.join_ring` and `ponos.sync.connect_ring` give."""
    return Ring(do(Handle(waits=True)._ask, operation, url, options))


def merged(streams: Iterable[Stream[Any]], options: list[object]) -> MergedReader[Any]:
    """What `ponos.sync.merge` gives."""
    # What is no stream is for the core to refuse.
    handles: list[Any] = [getattr(stream, "_handle", stream) for stream in streams]
    return MergedReader(Handle(do(Handle(waits=True)._ask, "stream.merge", handles, options), codec=handles))


def open(
    url: str,
    *,
    user: str | None = None,
    password: str | None = None,
    timeout: float | timedelta | None = None,
    connect_timeout: float | timedelta | None = None,
    max_value: int | None = None,
    log_len: int | None = None,
    prefix: str | None = None,
    tls: bool | None = None,
    ca: str | PathLike[str] | None = None,
    cert: str | PathLike[str] | None = None,
    key: str | PathLike[str] | None = None,
    sentinel_password: str | None = None,
) -> Client:
    """Opens a client of the engine that the URL names. "memory://name" keeps the data in this process; it lasts
    until the last client of that name is closed, or dropped with all its maps and streams. "sqlite://ponos.db" is
    a file that the processes of one machine share. "postgres://user:password@host:5432/database" is read as libpq
    reads it. "redis://user:password@host:6379/0" is a Redis server; use "rediss://" for TLS, and
    "unix:///run/redis.sock?db=0" for a socket. The address of any node of a Redis Cluster opens the cluster;
    "redis+sentinel://host1,host2/name" follows the primary that sentinels name. Use it with `with`, or by itself.

    The URL can have parameters after "?": "timeout" (of each call, such as "5s"), "max_value" (in bytes) and
    "log_len"; for SQLite also "sync" and "create"; for Postgres also "schema", "migrate" and "listen_url"; for
    Redis also "prefix" and "connect_timeout"; for "rediss" also "ca", "cert" and "key"; for memory and Postgres
    also "clock=test", see `advance`. User, password and parameters can be given as options instead. With
    "confirm=replica" a write returns when a replica has it.

    Args:
        user: The ACL user.
        password: The password.
        timeout: How long a call may take. In seconds. Default: 5 s.
        connect_timeout: How long the first connection may take. In seconds. Default: 5 s.
        max_value: The largest value in bytes. Default: 1 MiB.
        log_len: How many log entries the engine keeps for each map. A client that was disconnected for longer has to load the map again. Default: 10,000.
        prefix: The prefix of every key and channel in Redis. Default: "ponos:".
        tls: Whether to encrypt the connection: "redis://" with it is the same as "rediss://". Default: as the URL says.
        ca: A PEM file with the certificate authorities to trust instead of the public ones, or with the server's own certificate.
        cert: A PEM file with the certificate of this client; needs `key`.
        key: A PEM file with the private key of the certificate.
        sentinel_password: The password of the sentinels, if it is not that of the servers.

    Errors: `InvalidError` for a bad URL, an unknown parameter or a refused login; `UnavailableError` or
    `TimeoutError` if the engine does not answer in time.
    Cost: two connections to a primary, however many maps and streams are opened.

        with ponos.sync.open("memory://") as client:
            greetings = client.map("greetings", codec=ponos.text)
            greetings.set("en", "hello")
    """
    return opened(
        url,
        [
            user,
            password,
            timeout,
            connect_timeout,
            max_value,
            log_len,
            prefix,
            tls,
            ca and fspath(ca),
            cert and fspath(cert),
            key and fspath(key),
            sentinel_password,
        ],
    )


def join_ring(
    url: str,
    *,
    peers: Topics = (),
    secret: str | None = None,
    advertise: str | None = None,
    old_secret: str | None = None,
    registry_password: str | None = None,
    start_when_down: bool = False,
    data_dir: str | PathLike[str] | None = None,
) -> Ring:
    """Makes this process a peer of a ring. "ring://127.0.0.1:7400/name" says where the peer listens, and the name of
    the ring. Give all peers the same list of `peers`: the ring begins when more than half of them are there. Use
    it with `with`, or by itself.

    A peer without a list begins a ring alone, unless others contact it within two seconds that know its ring: so
    the first peer can be restarted as it was started. At port 0 it does not wait. If two rings of one name meet,
    they become one: the ring that began first takes in the peers of the other, with all that they have. Of a key
    that both have, the later "set" counts; what an "incr" or a condition has created in the later ring does not
    replace what the other one has.

    The list can also have "dns:peers.example:7400" for all addresses of a host name,
    "srv:_ring._tcp.peers.example" for the hosts and ports of a service by its SRV records ("…@10.0.0.1:8600"
    names a name server that knows them, such as Consul's), and "file:/etc/peers" for a file with an address in
    each line; they are looked up every two seconds. Then "min_members" in the URL says how many peers begin the
    ring: more than half of all.

    With a registry in the list, the ring also replaces dead members by itself: "k8s:app=shop" for the pods with
    these labels, "etcd:10.0.0.9:2379" or "zk:10.0.0.9:2181". The guide has their logins, and the parameters
    "lost" and "evict".

    The URL can have parameters after "?": "peers=10.0.0.5:7400,10.0.0.6:7400", "min_members", "secret",
    "old_secret", "advertise", "copies" (on how many peers each key is kept, default 3), "partitions", "id" (the
    name of this peer, if its address can change), "zone", "weight", "timeout", "join_timeout", "leave_timeout",
    "max_value" and "max_memory" (about how much the keys of this peer may take before writes are refused, such as
    "512MB"). With "ca", "cert" and "key" (PEM files) connections are encrypted, and each peer shows a certificate
    that the authority "ca" has signed.

    Args:
        peers: Where the other peers are: addresses such as "10.0.0.5:7400".
        secret: A secret that all peers of the ring have. It is needed if other machines can reach this peer.
        advertise: Where others reach this peer, if it listens at "0.0.0.0".
        old_secret: The secret that some peers still have, while the ring changes to `secret`.
        registry_password: The password of "registry_user" in etcd or ZooKeeper.
        start_when_down: A client starts although it finds no ring within two seconds. It keeps looking, and until then its calls fail, or limiters answer as their "when_down" says.
        data_dir: A folder in which the peer also keeps its keys. A write is acknowledged when it is flushed, so the ring survives the end of all peers. Each peer needs its own. A client has no use for it.

    Errors: `InvalidError` for a bad URL or file of peers, or if the address is in use; `UnavailableError` if the
    peer is not in a ring after 30 seconds: the message says who was not there, or why it has refused.
    Consistency: when this returns, the peer is a member and takes calls; it gets the keys that it has to keep
    later: see `ready` of its status.
    Cost: a connection to and from each peer.

        ring = ponos.sync.join_ring("ring://127.0.0.1:0")  # a ring of one peer
        users = ring.store("users", codec=ponos.text)
        users.set("ann", "admin")
        assert users.get("ann") == "admin"
        ring.leave()
    """
    return joined(
        "join_ring",
        url,
        [
            peers,
            secret,
            advertise,
            old_secret,
            registry_password,
            start_when_down,
            data_dir and fspath(data_dir),
        ],
    )


def connect_ring(
    url: str,
    *,
    peers: Topics = (),
    secret: str | None = None,
    advertise: str | None = None,
    old_secret: str | None = None,
    registry_password: str | None = None,
    start_when_down: bool = False,
    data_dir: str | PathLike[str] | None = None,
) -> Ring:
    """Connects to a ring as a client, which holds no data and does not listen. It is no member: nothing moves when
    it comes or goes. "ring://10.0.0.5:7400/name" names any member and the ring; `peers` may name more, or take
    its place: "ring:///name?peers=k8s:app=shop". It needs the secret or the certificates of the ring. Use it with
    `with`, or by itself.

    Args:
        peers: Where the other peers are: addresses such as "10.0.0.5:7400".
        secret: A secret that all peers of the ring have. It is needed if other machines can reach this peer.
        advertise: Where others reach this peer, if it listens at "0.0.0.0".
        old_secret: The secret that some peers still have, while the ring changes to `secret`.
        registry_password: The password of "registry_user" in etcd or ZooKeeper.
        start_when_down: A client starts although it finds no ring within two seconds. It keeps looking, and until then its calls fail, or limiters answer as their "when_down" says.
        data_dir: A folder in which the peer also keeps its keys. A write is acknowledged when it is flushed, so the ring survives the end of all peers. Each peer needs its own. A client has no use for it.

    Errors: `InvalidError` for a bad URL; `UnavailableError` if no ring is found within 30 seconds, unless it has
    `start_when_down`.
    Consistency: its calls are as those of a peer.
    Cost: a connection to each member.
    """
    return joined(
        "connect_ring",
        url,
        [
            peers,
            secret,
            advertise,
            old_secret,
            registry_password,
            start_when_down,
            data_dir and fspath(data_dir),
        ],
    )


@overload
def merge(
    streams: Iterable[Stream[V]],
    *,
    from_: Start | None = ...,
    topics: Topics = ...,
    replay: float | None = ...,
    max_wait: float | timedelta | None = ...,
) -> MergedReader[V]:
    """Reads several streams as one, ordered by time. The streams may belong to several clients, and each has its own
    codec. Use it with `with`, or by itself.

    An event waits until all other streams have shown a later one, but at most `max_wait`. An event that comes too
    late for its place is delivered at once, and marked as `late`.

    Args:
        from_: Where to start. `"first"`, `"end"`, a `datetime` with a time zone, `{"behind": id}`, `{"time": seconds since 1970}` or `{"last": number}`. Default: with events that are published from now on.
        topics: Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
        replay: Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast as possible.
        max_wait: How long an event may wait for earlier events of the other streams. In seconds. Default: 50 ms.

    Errors: `InvalidError` for no streams or a bad `max_wait`; otherwise as `reader`.
    Consistency: the order is that of the engine's clock; with several engines, each event has the time of its own
    engine.
    Cost: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait in
    memory.

        client = ponos.sync.open("memory://")
        buys, sells = client.stream("buys", codec=ponos.text), client.stream("sells", codec=ponos.json)
        with ponos.sync.merge([buys, sells]) as both:
            sells.publish("eu", {"price": 7})
            for merged in both:
                match merged:
                    case ponos.Merged(stream, ponos.StreamEvent(topic, value)):
                        assert (stream, topic, value) == (1, "eu", {"price": 7})
                        break
    """


@overload
def merge(
    streams: Iterable[Stream[Any]],
    *,
    from_: Start | None = ...,
    topics: Topics = ...,
    replay: float | None = ...,
    max_wait: float | timedelta | None = ...,
) -> MergedReader[Any]: ...


def merge(
    streams: Iterable[Stream[Any]],
    *,
    from_: Start | None = None,
    topics: Topics = (),
    replay: float | None = None,
    max_wait: float | timedelta | None = None,
) -> MergedReader[Any]:
    """Reads several streams as one, ordered by time. The streams may belong to several clients, and each has its own
    codec. Use it with `with`, or by itself.

    An event waits until all other streams have shown a later one, but at most `max_wait`. An event that comes too
    late for its place is delivered at once, and marked as `late`.

    Args:
        from_: Where to start. `"first"`, `"end"`, a `datetime` with a time zone, `{"behind": id}`, `{"time": seconds since 1970}` or `{"last": number}`. Default: with events that are published from now on.
        topics: Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
        replay: Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast as possible.
        max_wait: How long an event may wait for earlier events of the other streams. In seconds. Default: 50 ms.

    Errors: `InvalidError` for no streams or a bad `max_wait`; otherwise as `reader`.
    Consistency: the order is that of the engine's clock; with several engines, each event has the time of its own
    engine.
    Cost: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait in
    memory.

        client = ponos.sync.open("memory://")
        buys, sells = client.stream("buys", codec=ponos.text), client.stream("sells", codec=ponos.json)
        with ponos.sync.merge([buys, sells]) as both:
            sells.publish("eu", {"price": 7})
            for merged in both:
                match merged:
                    case ponos.Merged(stream, ponos.StreamEvent(topic, value)):
                        assert (stream, topic, value) == (1, "eu", {"price": 7})
                        break
    """
    return merged(streams, [from_, topics, replay, max_wait])
