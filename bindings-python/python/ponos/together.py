"""Handlers that get many tasks in one call."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable, Iterable, Mapping
from itertools import chain, repeat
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

    def called(call: Any) -> Awaitable[None] | None:
        jobs = call._gathered()
        views = [view(job) for job in jobs]
        # The function may sort its list. Its results are then in the new order.
        given = list(views)

        def end(results: object) -> None:
            places = {id(each): place for place, each in enumerate(views)}
            _end(call, jobs, [places.get(id(each)) for each in given], results, convert)

        async def end_later(results: Awaitable[object]) -> None:
            end(await results)

        # All tasks may have been cancelled just now.
        results = handler(given) if jobs else None
        if inspect.isawaitable(results):
            return end_later(results)
        end(results)
        return None

    async def awaited(call: Any) -> None:
        if (ending := called(call)) is not None:
            await ending

    is_async = any(map(inspect.iscoroutinefunction, (handler, type(handler).__call__)))
    made: Callable[[Any], object] = awaited if is_async else called
    made.__module__ = getattr(handler, "__module__", __name__)
    setattr(made, MARK, True)
    return made


def _end(call: Any, jobs: list[Any], order: list[int | None], results: object, convert: Convert) -> None:
    if results is None:
        order = list(range(len(jobs)))
        results = [None] * len(jobs)
    if isinstance(results, (str, bytes, Mapping, set)) or not isinstance(results, Iterable):
        raise TypeError(
            f"a handler for many returns a list with a result for each job, not a {type(results).__name__}"
        )

    def end_of(place: int | None, result: object) -> object:
        if place is None:
            return len(jobs)  # the core refuses a result without a task
        job = jobs[place]
        result = convert(job, result)
        if isinstance(result, BaseException):
            return [place, None, described(result)]
        return [place, encoded_result(job._codec, job, result)]

    call._ask("job.end_gathered", list(map(end_of, chain(order, repeat(None)), results, strict=False)))
