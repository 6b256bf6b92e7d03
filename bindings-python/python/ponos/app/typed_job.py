"""The job of a function that declares the type of its values, as `job: ponos.Job[Cart]` does."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from typing import Any

from .. import hosting
from ..codec import json
from .awaiting import on_event_loop


class TypedJob:
    """Converts what a job with the codec `ponos.json` reads and writes. Its calls are awaited if those of the job are."""

    def __init__(self, job: Any, values: hosting.Declared) -> None:
        self._job = job
        self._values = values

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        return self._job.__class__

    def __getattr__(self, name: str) -> Any:
        return getattr(self._job, name)

    def __repr__(self) -> str:
        return repr(self._job)

    def _read(self, part: str, plain: Any) -> Any:
        try:
            return self._values.read(plain)
        except TypeError as error:
            self._job.decline(f"its {part} does not fit the function: {str(error)!a}")
            raise

    @property
    def payload(self) -> Any:
        with hosting.restoring():
            plain = self._job.payload
        return self._read("payload", plain)

    @property
    def message(self) -> Any:
        return self._read("message", self._job.message)

    @property
    def kept(self) -> Any:
        kept = self._job.kept
        return None if kept is None else self._values.read(kept)

    def keep(self, state: Any) -> None:
        self._job.keep(self._values.write(state))

    def answer(self, payload: Any) -> None:
        self._job.answer(self._values.write_result(payload))

    def _written(self, payload: Any) -> Any:
        try:
            json.encode(payload)  # such as the payload of another task function
        except TypeError:
            return self._values.write(payload)
        return payload

    def enqueue(self, kind: str, payload: Any, **options: Any) -> Any:
        return self._job.enqueue(kind, self._written(payload), **options)

    def again(self, payload: Any) -> None:
        self._job.again(self._written(payload))

    def recall(self, name: str, *, type: object = None) -> Any:
        if type is not None:
            return self._job.recall(name, type=type)
        return self._values.read_result(self._job.recall(name))

    def remember(self, name: str, result: Any) -> Any:
        return self._job.remember(name, self._values.write_result(result))

    def done_with(self, result: Any, step: Any) -> Any:
        return self._job.done_with(self._values.write_result(result), step)

    def once(self, name: str, run: Callable[[], Any], *, type: object = None, **options: Any) -> Any:
        return self._job.once(name, run, type=self._values if type is None else type, **options)

    def results(self) -> Any:
        def restore(results: list[Any]) -> list[Any]:
            return [self._values.read_result(each) for each in results]

        async def awaited(results: Awaitable[list[Any]]) -> list[Any]:
            return restore(await results)

        results = self._job.results()
        return awaited(results) if on_event_loop() else restore(results)

    def __iter__(self) -> Iterator[Any]:
        return (self._read("message", message) for message in self._job)

    async def __aiter__(self) -> AsyncIterator[Any]:
        async for message in self._job:
            yield self._read("message", message)
