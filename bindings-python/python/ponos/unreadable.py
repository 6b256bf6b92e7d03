"""A stored value that the code cannot decode. A workflow stops then, because any way on would be another one than before."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .failure import described
from .log_text import logger
from .values.hints import cached


def read_stored(job: Any, name: str, decode: Callable[[Any], Any], stored: object) -> Any:
    """The decoded value of a checkpoint."""
    try:
        return decode(stored)
    except Exception as error:
        job._tell("job.note_unreadable", described(error).partition("\n")[0], name)
        raise


def doubt_copy(job: Any, name: str, reason: str) -> None:
    """Stops a workflow whose copy of this step's error may be unfaithful, and warns any other handler."""
    job._tell("job.note_unreadable", reason, name)
    warn_of_copy(reason)


@cached
def warn_of_copy(reason: str) -> None:
    """It warns once of each reason."""
    logger("ponos").warning(
        "the copy of a step's error may take another branch than the original, because %s", reason
    )
