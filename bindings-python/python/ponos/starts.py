"""@generated from bindings-core/src/api by `make generate`: places where reading a stream begins."""

from __future__ import annotations

from datetime import datetime
from typing import Literal, ReadOnly, TypeAlias, TypedDict


class Behind(TypedDict):
    """With the event after this one, or after the position of a reader. What is gone by then comes as a gap."""

    behind: ReadOnly[str]
    """With the event after this one, or after the position of a reader. What is gone by then comes as a gap."""


class Time(TypedDict):
    """With the first event that was published at this time (seconds since 1970, or a `datetime` with a time zone) or
    later.
    """

    time: ReadOnly[float | datetime]
    """With the first event that was published at this time (seconds since 1970, or a `datetime` with a time zone) or
    later.
    """


class Last(TypedDict):
    """With the last events, this many."""

    last: ReadOnly[int]
    """With the last events, this many."""


Start: TypeAlias = Literal["first", "end"] | datetime | Behind | Time | Last
"""Where a group or a reader starts. A `datetime` is one with a time zone."""
