"""Whether a function is awaited, and whether its caller can await."""

from __future__ import annotations

import asyncio
from inspect import iscoroutinefunction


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
