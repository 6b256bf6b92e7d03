"""The argument of a handler of `Store.register`."""

from __future__ import annotations

from typing import Protocol, TypeVar

V_co = TypeVar("V_co", covariant=True)


class Invocation(Protocol[V_co]):
    """A call of a command without state, as a handler of `Store.register` gets it, also in `ponos.sync`."""

    @property
    def name(self) -> str:
        """The name that the handler is registered under."""

    @property
    def key(self) -> str:
        """The key that the caller has named."""

    @property
    def payload(self) -> V_co:
        """The value that the caller has sent."""
