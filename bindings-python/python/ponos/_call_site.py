"""What a caller does with a result.

In a `def` handler, `job.receive()` returned a coroutine in 0.1.0 and a `bool` in 0.2.0. No value is both, because `bool` can have
no subclass. So the caller's next instructions decide.
"""

from __future__ import annotations

import dis
from functools import lru_cache
from types import CodeType, FrameType
from typing import Literal

#: The beginnings of the names of instructions that test a value, or copy it for `:=` or `match`.
TESTS = ("POP_JUMP", "JUMP_IF", "TO_BOOL", "UNARY_NOT", "COPY")
#: The instructions of `is True`. Python has two ways to load a constant.
COMPARISONS = (["LOAD_COMMON_CONSTANT", "IS_OP"], ["LOAD_CONST", "IS_OP"])
#: A function that uses one of these names may give a variable to an event loop.
LOOP_NAMES = frozenset({"asyncio", "run_coroutine_threadsafe", "run_until_complete"})


def may_await(caller: FrameType | None) -> bool:
    """Whether the result of the call that this frame is making may be given to an event loop."""
    while caller:
        use = _cached_use(caller.f_code, caller.f_lasti)
        if use != "returned":
            return use == "passed on"
        caller = caller.f_back
    return False


def _use(code: CodeType, call_offset: int) -> Literal["read", "passed on", "returned"]:
    following = [
        instruction.opname
        for instruction in dis.get_instructions(code)
        if instruction.offset > call_offset and instruction.opname != "EXTENDED_ARG"
    ]
    if following[0] == "RETURN_VALUE":
        return "returned"
    if following[0].startswith(TESTS) or following[:2] in COMPARISONS:
        return "read"
    if following[0].startswith(("STORE_", "BUILD_")) and LOOP_NAMES.isdisjoint(code.co_names):
        return "read"
    return "passed on"


_cached_use = lru_cache(maxsize=256)(_use)
