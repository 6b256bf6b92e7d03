"""Whether a function is awaited, and whether its caller can await."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from inspect import iscoroutine, iscoroutinefunction
from typing import Any


def is_async(function: object) -> bool:
    """Whether it is an `async def` function, or an object that is called as one."""
    return iscoroutinefunction(function) or iscoroutinefunction(type(function).__call__)


def on_event_loop() -> bool:
    """Whether an event loop runs on this thread."""
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True


def then(answer: Any, step: Callable[[Any], Any]) -> Any:
    """What a function makes of the answer to a call. It is awaited if the call is."""

    async def awaited() -> Any:
        made = step(await answer)
        return await made if iscoroutine(made) else made

    return awaited() if iscoroutine(answer) else step(answer)
