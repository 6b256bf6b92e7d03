"""What is given is data."""

from __future__ import annotations

from typing import Any, ClassVar

from ._ponos import Event, Merged, StreamEvent
from .errors import InvalidError


class Data:
    """It can be printed, copied, pickled and had as a dictionary."""

    __slots__ = ()
    _names: ClassVar[str] = ""

    def to_dict(self) -> dict[str, Any]:
        """Its fields by name."""
        return {name: getattr(self, name) for name in self._names.split() or vars(self)}

    def __repr__(self) -> str:
        said = []
        for name in self._names.split():
            try:
                text = repr(getattr(self, name))
            except InvalidError as error:  # what the codec cannot read is to be printed, too
                text = repr(error)
            if text != "None":
                said.append(f"{name}={text}")
        return f"{type(self).__name__}({', '.join(said)})"


def adopt(native: Any, of: type, more: str = "") -> None:
    """Gives a class of the native half methods that are written in Python, and the names of more fields that it has."""
    native._names += more
    for name, member in vars(of).items():
        if callable(member) or isinstance(member, property):
            setattr(native, name, member)


for _class in (Event, StreamEvent, Merged):
    adopt(_class, Data)
