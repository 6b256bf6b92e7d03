"""Functions of an app that take many jobs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .. import hosting
from .arguments import Arguments
from .typed_job import TypedJob


def handler_for_many(
    function: Callable[[list[Any]], object],
    arguments: Arguments,
    is_json: bool,
    is_retried: Callable[[Exception], bool] | None,
) -> Callable[[Any], object]:
    """As `ponos.many`, with the types that the function declares. `is_retried` judges the error of each task."""
    values = arguments.job_values if is_json else None

    def typed(job: Any) -> Any:
        return job if values is None else TypedJob(job, values)

    def convert(job: Any, result: object) -> object:
        if isinstance(result, Exception) and is_retried and not is_retried(result):
            job.give_up(hosting.described(result))
        if result is None or isinstance(result, BaseException) or not is_json:
            return result
        if values is None and not arguments.returned.needs_conversion():
            return result
        try:
            return arguments.returned.write_result(result)
        except Exception as error:  # noqa: BLE001 (the work is done, and must not run again)
            hosting.refuse_result(job, error)
            return None

    return hosting.handler_with(function, typed, convert)
