"""The signature of one call. Celery's ways to combine several are refused."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, NoReturn

from .refusals import refuse, refuse_attribute, refusing

chain = refusing("chain")
"""Refused: declare a workflow, or give `Pool.enqueue` the option `after`."""
chord = refusing("chord")
"""Refused: declare a workflow, or call `Pool.enqueue_batch_with`."""
chunks = refusing("chunks")
"""Refused: declare a workflow, or call `Pool.enqueue_many`."""
group = refusing("group")
"""Refused: declare a workflow, or call `Pool.enqueue_many`."""


@dataclass
class Signature:
    """A task with arguments and options, as `task.s(…)` returns it."""

    type: Any
    """The task."""
    args: Sequence[Any] = ()
    """Its positional arguments."""
    kwargs: Mapping[str, Any] = field(default_factory=dict)
    """Its keyword arguments."""
    options: dict[str, Any] = field(default_factory=dict)
    """Those of `Task.apply_async`."""
    immutable: bool = False
    """Whether it ignores further arguments."""

    __or__ = __ror__ = refusing("chain")

    def __json__(self) -> NoReturn:
        refuse("a signature as an argument or a result", "signature as a value")

    if not TYPE_CHECKING:  # a type checker still finds misspelt names

        def __getattr__(self, name):
            refuse_attribute("Signature", name)

    def _merged(self, args: Sequence[Any] | None, kwargs: Mapping[str, Any] | None) -> tuple[Any, Any]:
        return (
            (self.args, self.kwargs)
            if self.immutable
            else ((*(args or ()), *self.args), {**self.kwargs, **(kwargs or {})})
        )

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        all_args, all_kwargs = self._merged(args, kwargs)
        return self.type(*all_args, **all_kwargs)

    def delay(self, *args: Any, **kwargs: Any) -> Any:
        """See `Task.delay`. These arguments come before its own."""
        return self.apply_async(args, kwargs)

    def apply_async(
        self, args: Sequence[Any] | None = None, kwargs: Mapping[str, Any] | None = None, **options: Any
    ) -> Any:
        """See `Task.apply_async`."""
        return self.type.apply_async(*self._merged(args, kwargs), **(self.options | options))

    def apply(
        self, args: Sequence[Any] | None = None, kwargs: Mapping[str, Any] | None = None, **options: Any
    ) -> Any:
        """See `Task.apply`."""
        return self.type.apply(*self._merged(args, kwargs), **(self.options | options))

    def set(self, immutable: bool | None = None, **options: Any) -> Signature:
        """Adds options of `apply_async`."""
        self.immutable = self.immutable if immutable is None else immutable
        self.options |= options
        return self

    def clone(
        self, args: Sequence[Any] | None = None, kwargs: Mapping[str, Any] | None = None, **options: Any
    ) -> Signature:
        """A copy with further arguments and options. These arguments come before its own."""
        all_args, all_kwargs = self._merged(args, kwargs)
        return replace(self, args=tuple(all_args), kwargs=dict(all_kwargs), options=self.options | options)


def signature(
    task: Any,
    args: Sequence[Any] = (),
    kwargs: Mapping[str, Any] | None = None,
    options: Mapping[str, Any] | None = None,
    **more: Any,
) -> Signature:
    """The signature of a call of this task."""
    if isinstance(task, str):
        refuse("a signature of a name", "signature")
    immutable = bool(more.pop("immutable", False))
    return Signature(task, args or (), kwargs or {}, {**(options or {}), **more}, immutable)
