"""The arguments and the result of a task function as plain JSON, which any language can write and read."""

from __future__ import annotations

import inspect
import re
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from functools import cached_property
from inspect import Parameter, Signature
from types import GenericAlias, SimpleNamespace, UnionType
from typing import Any, TypeVar, TypeVarTuple, Union, Unpack, get_args, get_origin, get_type_hints

from .. import hosting
from ..calls import Job

STARRED = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


class Arguments:
    """The parameters of a function. Its payload is an object with the arguments by name; an array gives them by position."""

    def __init__(
        self, function: Callable[..., object], kind: str = "", strict: bool = False, takes_many: bool = False
    ) -> None:
        self._kind = kind
        self._strict = strict
        self._takes_many = takes_many
        self._names = _globals_of(function)
        signature = _signature(function)
        parameters = list(signature.parameters.values())
        first, others = next(iter(parameters), None), parameters[1:]
        is_first = first is not None and first.kind not in (Parameter.KEYWORD_ONLY, Parameter.VAR_KEYWORD)
        written = self._hint(first.annotation) if first else None
        if takes_many:  # the hint of one job counts
            written = next(iter(get_args(written)), Any)
        hint = hosting.unwrapped(written)
        is_job = is_first and (_is_job(hint) or (hint is None and getattr(first, "name", "") == "job"))
        is_open = is_first and _is_open(hint if isinstance(written, TypeVar) else written)
        needs_more = any(each.default is each.empty and each.kind not in STARRED for each in others)
        #: Whether it is a handler as `Pool.work` takes them, which gets only the job.
        self.is_handler = (is_job or is_open) and not needs_more
        #: Whether it gets the job before its arguments.
        self.takes_job = is_job or (is_open and first is not None and first.name == "job")
        self._signature = signature.replace(parameters=others) if self.takes_job else signature
        kinds = {each.kind for each in self._signature.parameters.values()}
        #: Whether all its parameters are ordinary. A call with all of them needs no `Signature.bind`, which is slow.
        self._is_plain = kinds <= {Parameter.POSITIONAL_OR_KEYWORD}
        values = get_args(hint)[0] if is_job and _is_job(get_origin(hint)) else Any
        declared = self._declared(values, "a value of the job")
        #: The `V` of its `Job[V]`, unless that is plain JSON.
        self.job_values = declared if declared.needs_conversion() else None

    def _declared(self, hint: Any, what: str) -> hosting.Declared:
        return hosting.Declared(hint or Any, f"{what} of {self._kind!r}", strict=self._strict)

    def _hint(self, annotation: object) -> Any:
        """What an annotation means. Of a name that only type checkers have, nothing is known, unless it is that of a job."""
        if annotation is Parameter.empty:
            return Any
        try:
            return get_type_hints(SimpleNamespace(__annotations__={"it": annotation}), self._names)["it"]
        except Exception:  # noqa: BLE001 (an annotation may be any expression)
            # The text of a forward reference also names its function.
            written = re.sub(r"owner=<.*?>", "", str(annotation))
            return Job if "Job" in written else None

    @cached_property
    def _types(self) -> dict[str, hosting.Declared]:
        # Not before the first task: they may name classes further down in their module.
        types = {}
        for name, each in self._signature.parameters.items():
            hint = hosting.usable_hint(self._hint(each.annotation) or Any)
            if each.kind is Parameter.VAR_POSITIONAL:
                hint = _unpacked(hint) or GenericAlias(tuple, (hint, ...))
            elif each.kind is Parameter.VAR_KEYWORD:
                hint = _unpacked(hint) or GenericAlias(dict, (str, hint))
            types[name] = self._declared(hint, f"the argument {name}")
        return types

    @cached_property
    def returned(self) -> hosting.Declared:
        """The type of its result."""
        hint = self._hint(self._signature.return_annotation)
        if get_origin(hint) in (Awaitable, Coroutine) and get_args(hint):
            hint = get_args(hint)[-1]
        return self._declared(_one_result(hint) if self._takes_many else hint, "the result")

    def payload(self, args: tuple[Any, ...], named: Mapping[str, Any]) -> dict[str, Any]:
        """The payload of a call; a `TypeError` if the function does not take these arguments, or one would arrive changed."""
        if self._is_plain and len(args) == len(self._types) and not named:
            return {
                name: self._types[name].write(value) for name, value in zip(self._types, args, strict=True)
            }
        payload: dict[str, Any] = {}
        for name, value in self._signature.bind(*args, **named).arguments.items():
            written = self._types[name].write(value)
            is_spread = self._signature.parameters[name].kind is Parameter.VAR_KEYWORD
            if is_spread:
                self._check_keywords(written)
            payload |= written if is_spread else {name: written}
        return payload

    def _check_keywords(self, keywords: Mapping[str, Any]) -> None:
        """In a payload, such a keyword would take the place of the parameter with its name."""
        for name, each in self._signature.parameters.items():
            if name in keywords and each.kind in (Parameter.VAR_POSITIONAL, Parameter.POSITIONAL_ONLY):
                raise TypeError(
                    f"the keyword {name} of {self._kind!r} has the name of a parameter: rename that parameter"
                )

    def call(self, payload: object) -> tuple[Sequence[Any], Mapping[str, Any]]:
        """The positional and the named arguments of a payload; a `TypeError` or another error if it does not fit."""
        if self._is_plain and isinstance(payload, dict) and payload.keys() == self._types.keys():
            return [declared.read(payload[name]) for name, declared in self._types.items()], {}
        if isinstance(payload, list):
            bound = self._signature.bind(*payload)
        elif isinstance(payload, dict) or payload is None:
            args, named = self._split(dict(payload or {}))
            bound = self._signature.bind(*args, **named)
        else:
            raise TypeError(f"it has to be an object or an array, not {type(payload).__name__}")
        for name, value in bound.arguments.items():
            written = list(value) if isinstance(value, tuple) else value  # `bind` makes a tuple of `*args`
            bound.arguments[name] = self._types[name].read(written)
        return bound.args, bound.kwargs

    def _split(self, named: dict[str, Any]) -> tuple[list[Any], dict[str, Any]]:
        """Takes out those that can be given by position, up to the first that is missing."""
        args: list[Any] = []
        for name, each in self._signature.parameters.items():
            if each.kind is Parameter.VAR_POSITIONAL:
                args += named.pop(name, ())
            elif name in named and each.kind in (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD):
                args.append(named.pop(name))
            else:
                break
        return args, named


def _one_result(hint: Any) -> Any:
    """The `R` of `list[R | Exception]`."""
    if get_origin(hint) is UnionType:  # the function may also return `None`
        hint = next(filter(get_args, get_args(hint)), Any)
    item = next(iter(get_args(hint)), Any)
    members = get_args(item) if get_origin(item) is UnionType else (item,)
    results = tuple(each for each in members if BaseException not in getattr(each, "__mro__", ()))
    return Union[results] if results else Any  # noqa: UP007 (their number is not known)


def _globals_of(function: Callable[..., object]) -> dict[str, Any]:
    """The names for its annotations. Those of a callable object are in the module of its class."""
    function = inspect.unwrap(function)
    owner = function if hasattr(function, "__globals__") else type(function).__call__
    return getattr(owner, "__globals__", {})


def _signature(function: Callable[..., object]) -> Signature:
    """That of the outermost wrapper that names its parameters: a decorator may take a job and pass on something else."""
    while True:
        try:
            signature = hosting.signature_of(function, follow_wrapped=False)
        except ValueError:  # it is built in
            return Signature([Parameter("job", Parameter.POSITIONAL_ONLY)])
        passes_on = all(each.kind in STARRED for each in signature.parameters.values())
        if not passes_on or not hasattr(function, "__wrapped__"):
            return signature
        if inspect.ismethod(function):
            return hosting.signature_of(function)
        function = function.__wrapped__


def _unpacked(hint: Any) -> Any:
    """The type of all starred arguments together, if the hint is one like `*tuple[int, str]` or `Unpack[Options]`."""
    if getattr(hint, "__unpacked__", False):
        return GenericAlias(tuple, get_args(hint))
    if get_origin(hint) is Unpack and not isinstance(get_args(hint)[0], TypeVarTuple):
        return get_args(hint)[0]
    return None


def _is_open(hint: Any) -> bool:
    """Whether a job would fit it, as any other value."""
    return hint in (Any, object) or getattr(hint, "_is_protocol", False)


def _is_job(hint: Any) -> bool:
    if get_origin(hint) is UnionType:
        return any(_is_job(hosting.unwrapped(each)) for each in get_args(hint))
    kind = get_origin(hint) or hint
    return getattr(kind, "__name__", "") == "Job" and kind.__module__.startswith("ponos.")
