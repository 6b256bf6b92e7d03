"""Handlers that get many tasks in one call."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any

from .failure import described
from .outcomes import encoded_result

MARK = "_ponos_takes_many"

Convert = Callable[[Any, object], object]


def many(handler: Callable[[list[Any]], object]) -> Callable[[Any], object]:
    """Makes a handler of a function that takes a list of jobs. The option `together` of its kind says how many it gets at most.

    The function returns a list with a result or an exception for each job, in their order, or `None` if all are done without one.
    If it raises, each task has failed once. Their retries share smaller calls and the last is alone, so only a bad task is given up.
    Middleware runs once for a call, with the job of its first task. Such jobs refuse durable calls.

        async def shout(jobs):
            return [job.payload.upper() for job in jobs]

        client = await ponos.open("memory://")
        pool = await client.pool("words", codec=ponos.text)
        async with pool.work({"shout": ponos.many(shout)}, defaults={"shout": {"together": 100}}):
            task = await pool.enqueue("shout", "hello")
            assert await task.result() == "HELLO"
    """
    return handler_with(handler, lambda job: job, lambda job, result: result)


def handler_with(
    handler: Callable[[list[Any]], object], view: Callable[[Any], Any], convert: Convert
) -> Callable[[Any], object]:
    """As `many`. The function gets the `view` of each job, and what it returns for a job passes `convert`."""
    if not callable(handler):
        raise TypeError(f"many takes a function, not {handler!r}")
    if getattr(handler, MARK, False):
        return handler

    async def end_later(call: Any, jobs: list[Any], results: Awaitable[object]) -> None:
        _end(call, jobs, await results, convert)

    def called(call: Any) -> Awaitable[None] | None:
        jobs = call._gathered()
        # A copy, which the function may sort or empty. All tasks may have been cancelled just now.
        results = handler([view(job) for job in jobs]) if jobs else None
        if inspect.isawaitable(results):
            return end_later(call, jobs, results)
        _end(call, jobs, results, convert)
        return None

    async def awaited(call: Any) -> None:
        if (ending := called(call)) is not None:
            await ending

    is_async = any(map(inspect.iscoroutinefunction, (handler, type(handler).__call__)))
    made: Callable[[Any], object] = awaited if is_async else called
    made.__module__ = getattr(handler, "__module__", __name__)
    setattr(made, MARK, True)
    return made


def _end(call: Any, jobs: list[Any], results: object, convert: Convert) -> None:
    if results is None:
        results = [None] * len(jobs)
    if isinstance(results, (str, bytes, Mapping, set)) or not isinstance(results, Iterable):
        raise TypeError(
            f"a handler for many returns a list with a result for each job, not a {type(results).__name__}"
        )
    ordered = list(results)
    ends = [_end_of(job, convert(job, result)) for job, result in zip(jobs, ordered, strict=False)]
    # The core refuses another number of results.
    call._ask("job.end_gathered", ends + [0] * (len(ordered) - len(ends)))


def _end_of(job: Any, result: object) -> list[object]:
    if isinstance(result, BaseException):
        return [0, None, described(result)]
    return [0, encoded_result(job._codec, job, result)]
