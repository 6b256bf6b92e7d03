"""What the pool makes of the end of a handler. Spans, signals and logs ask here, so that they report the stored outcome."""

from __future__ import annotations

from typing import Any

from . import log_text
from .failure import described

_log = log_text.logger("ponos.serve")


def refuse_result(job: Any, error: Exception) -> bool:
    """The result cannot be encoded. Gives the task up, unless nobody reads that result, and returns whether it has."""
    is_given_up: bool = job._ask("job.refuse_result", described(error))
    if is_given_up:
        _log.error("the result of %s %s cannot be encoded", job.kind, job.id, exc_info=error)
    return is_given_up


def encoded_result(codec: Any, job: Any, result: object) -> bytes | None:
    """What is stored of a result. The work is done, so an error of the codec must not bring a retry."""
    if result is None:
        return None
    try:
        return _encode(codec, result)
    except Exception as error:  # noqa: BLE001 (a codec may raise anything)
        refuse_result(job, error)
        return None


def _encode(codec: Any, result: object) -> bytes:
    data = codec.encode_result(result)
    return b"".join([data.encode() if isinstance(data, str) else data])


def failure_of_return(job: Any, result: object) -> str | None:
    """Why the attempt fails although its handler returns this result."""
    size = 0
    try:
        size = 0 if result is None else len(_encode(job._codec, result))
    except Exception as error:  # noqa: BLE001 (it is logged when the handler has returned)
        job._ask("job.refuse_result", described(error))
    failure: str | None = job._ask("job.failure_of_return", size)
    return failure


def is_last_attempt(job: Any) -> bool:
    """Whether the task is given up if this attempt fails."""
    return bool(job._ask("job.is_last_attempt"))


def retry_after(job: Any, seconds: float) -> None:
    """If this attempt fails, the task is retried after this time, even if it has no retries left."""
    job._ask("job.retry_after", seconds)
