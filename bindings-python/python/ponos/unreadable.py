"""A stored value that the code cannot decode. A workflow stops then, because any way on would be another one than before."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .failure import described


def read_stored(job: Any, name: str, decode: Callable[[Any], Any], stored: object) -> Any:
    """The decoded value of a checkpoint."""
    try:
        return decode(stored)
    except Exception as error:
        job._tell("job.note_unreadable", described(error).partition("\n")[0], name)
        raise
