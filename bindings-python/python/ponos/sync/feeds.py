"""@generated from `ponos.feeds` by `make generate`: the same without an event loop."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here.

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar

from .._ponos import Event, Merged, StreamEvent
from ..records import NEWS, Deleted, Gap, TopicEvent, topic_event
from .delivery import Delivery
from .feed import Feed
from .runtime import do

if TYPE_CHECKING:
    from typing_extensions import Self  # noqa: UP035 (there is none in the typing of 3.10)

    from .._ponos import _MapEvent as MapEvent
else:
    MapEvent = Event  # type checkers tell its kinds apart

V = TypeVar("V")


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
    all events that are not acknowledged to other consumers at once. If the engine cannot be reached for more than
    five seconds, the sink delivers nothing: by then other consumers may have its events.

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
        about five seconds.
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
        one has returned.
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
