"""The events of maps and streams. The native library defines these classes, and `events.pyi` has their types."""

from ._ponos import Delivery, Event, Merged, StreamEvent

__all__ = ["Delivery", "Event", "Merged", "StreamEvent"]
