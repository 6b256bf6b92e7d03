"""The arguments and the result of a task function as plain JSON, which any language can write and read."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from functools import cached_property
from inspect import Parameter, Signature
from types import SimpleNamespace, UnionType
from typing import Any, TypeVar, Union, get_args, get_origin, get_type_hints

from .._generated.objects import Job
from ..codec import json

STARRED = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


class Arguments:
    """The parameters of a function. Its payload is an object with the arguments by name; an array gives them by position."""

    def __init__(self, function: Callable[..., object]) -> None:
        self._names = getattr(inspect.unwrap(function), "__globals__", {})
        signature = _signature(function)
        parameters = list(signature.parameters.values())
        first, others = next(iter(parameters), None), parameters[1:]
        is_first = first is not None and first.kind is not Parameter.KEYWORD_ONLY
        hint = self._hint(first.annotation) if first else None
        is_job = is_first and (_is_job(hint) or (hint is None and getattr(first, "name", "") == "job"))
        is_open = is_first and (
            hint in (Any, object) or isinstance(hint, TypeVar) or getattr(hint, "_is_protocol", False)
        )
        needs_more = any(each.default is each.empty and each.kind not in STARRED for each in others)
        #: Whether it is a handler as `Pool.work` takes them, which gets only the job.
        self.is_handler = (is_job or is_open) and not needs_more
        #: Whether it gets the job before its arguments.
        self.takes_job = is_job or (is_open and first is not None and first.name == "job")
        self._signature = signature.replace(parameters=others) if self.takes_job else signature

    def _hint(self, annotation: object) -> Any:
        """What an annotation means. Of a name that only type checkers have, nothing is known, unless it is that of a job."""
        if annotation is Parameter.empty:
            return Any
        try:
            return get_type_hints(SimpleNamespace(__annotations__={"it": annotation}), self._names)["it"]
        except (NameError, AttributeError, SyntaxError, TypeError):
            return Job if "Job" in str(annotation) else None

    @cached_property
    def _hints(self) -> dict[str, Any]:
        # Not before the first task: they may name classes further down in their module.
        hints = {name: self._hint(each.annotation) for name, each in self._signature.parameters.items()}
        return hints | {"return": self._hint(self._signature.return_annotation)}

    def payload(self, args: tuple[Any, ...], named: Mapping[str, Any]) -> dict[str, Any]:
        """The payload of a call; a `TypeError` if the function does not take these arguments."""
        payload: dict[str, Any] = {}
        for name, value in self._signature.bind(*args, **named).arguments.items():
            payload |= (
                value if self._signature.parameters[name].kind is Parameter.VAR_KEYWORD else {name: value}
            )
        return {name: plain(value) for name, value in payload.items()}

    def call(self, payload: object) -> inspect.BoundArguments:
        """The call of a payload; a `TypeError` or another error if it does not fit."""
        if isinstance(payload, list):
            bound = self._signature.bind(*payload)
        elif isinstance(payload, dict) or payload is None:
            args, named = self._split(dict(payload or {}))
            bound = self._signature.bind(*args, **named)
        else:
            raise TypeError(f"it has to be an object or an array, not {type(payload).__name__}")
        for name, value in bound.arguments.items():
            hint, kind = self._hints[name], self._signature.parameters[name].kind
            if kind in STARRED:
                hint = tuple[hint, ...] if kind is Parameter.VAR_POSITIONAL else dict[str, hint]  # type: ignore[valid-type]
            bound.arguments[name] = restored(hint, value)
        return bound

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

    def result(self, value: object) -> Any:
        """A stored result as the function has returned it."""
        return restored(self._hints["return"], value)


def _signature(function: Callable[..., object]) -> Signature:
    """That of the outermost wrapper that names its parameters: a decorator may take a job and pass on something else."""
    while True:
        try:
            signature = inspect.signature(function, follow_wrapped=False)
        except ValueError:  # it is built in
            return Signature([Parameter("job", Parameter.POSITIONAL_ONLY)])
        passes_on = all(each.kind in STARRED for each in signature.parameters.values())
        if not passes_on or not hasattr(function, "__wrapped__"):
            return signature
        if inspect.ismethod(function):
            return inspect.signature(function)
        function = function.__wrapped__


def _is_job(hint: Any) -> bool:
    if get_origin(hint) in (Union, UnionType):
        return any(map(_is_job, get_args(hint)))
    kind = get_origin(hint) or hint
    return getattr(kind, "__name__", "") == "Job" and kind.__module__.startswith("ponos.")


def _is_model(kind: object) -> bool:
    return hasattr(kind, "model_validate_json") or hasattr(kind, "__struct_fields__")


def plain(value: Any) -> Any:
    """A value with its dataclasses, pydantic models and msgspec structs as dictionaries."""
    if isinstance(value, dict):
        return {key: plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(each) for each in value]
    if is_dataclass(type(value)):
        return {field.name: plain(getattr(value, field.name)) for field in fields(value)}
    return json.decode(json(type(value)).encode(value)) if _is_model(type(value)) else value


def restored(hint: Any, value: Any) -> Any:
    """What a type hint says, made of what JSON has. Other values stay as they are: their types are not checked."""
    origin, args = get_origin(hint), get_args(hint)
    if value is None:
        return None
    if origin is None and (is_dataclass(hint) or _is_model(hint)):
        return json(hint).decode(json.encode(value))
    if origin in (Union, UnionType):
        choices = [each for each in args if each is not type(None)]
        return restored(choices[0], value) if len(choices) == 1 else value
    if origin is tuple and args[-1:] != (...,):
        return tuple(restored(*each) for each in zip(args, value, strict=True))
    if args and isinstance(value, (list, tuple)):
        return (tuple if origin is tuple else list)(restored(args[0], each) for each in value)
    if len(args) == 2 and isinstance(value, dict):
        return {int(key) if args[0] is int else key: restored(args[1], each) for key, each in value.items()}
    return value
