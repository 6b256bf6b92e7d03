"""Rules for mismatches: which parts of a value pass as plain JSON although they do not fit their annotation."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import is_dataclass
from enum import EnumMeta
from types import NoneType, UnionType
from typing import Any, get_args, get_origin

from .hints import SCALARS, class_of, is_record

#: Says whether a value passes in place of a hint that it does not fit.
Rule = Callable[[Any, Any], bool]


def exact(hint: Any, value: Any) -> bool:
    """Nothing passes."""
    return False


def similar(hint: Any, value: Any) -> bool:
    """`None`, one scalar for another, and a base class such as `dict` for `defaultdict` pass."""
    if value is None:
        return True
    if hint in (str, int, float, bool):
        return type(value) in SCALARS
    is_base_class = type(value) in getattr(hint, "__mro__", ())
    return is_base_class and not isinstance(hint, EnumMeta)


def loose(hint: Any, value: Any) -> bool:
    """All passes, except in place of a dataclass, model or struct. Programs of 0.2.0 rely on that."""
    if value is None:
        return True
    if class_of(hint) is UnionType:
        # For `X | None`, the refusal of `X` stands.
        return len(set(get_args(hint)) - {NoneType}) > 1
    return get_origin(hint) is not None or not is_record(hint)


def stored(hint: Any, value: Any) -> bool:
    """For maps, streams and stores, where no other worker can take over: only a dataclass has to fit."""
    return loose(hint, value) or not is_dataclass(hint)


class Tolerance:
    """Applies a rule during one conversion, and collects the mismatches that it lets pass."""

    def __init__(self, rule: Rule) -> None:
        self.rule = rule
        #: Pairs of a hint and the type in its place. Values are left out, because they may be secrets.
        self.mismatches: list[tuple[Any, type]] = []

    def admit(self, hint: Any, value: Any) -> bool:
        """Whether the value passes as it is."""
        if not self.rule(hint, value):
            return False
        # `name: str = None` is too common for a warning.
        if value is not None:
            self.mismatches.append((hint, type(value)))
        return True

    def rules_from_strictest(self) -> list[Rule]:
        """Its own rule comes last."""
        stricter: list[Rule] = [exact, similar]
        if self.rule in stricter:
            stricter = stricter[: stricter.index(self.rule)]
        return [*stricter, self.rule]
