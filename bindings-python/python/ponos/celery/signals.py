"""Celery's signals. Each is refused when it is imported."""

from typing import NoReturn

from .refusals import refuse


def __getattr__(name: str) -> NoReturn:
    if name.startswith("__"):
        raise AttributeError(name)
    refuse(f"the signal {name}", "signals")
