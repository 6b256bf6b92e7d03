"""The app that `shared_task` and `AsyncResult` use, and objects that stand for another one."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any


class Current:
    """The app that was made last."""

    def __init__(self) -> None:
        self.chosen: Any = None
        #: Makes an app with the default settings.
        self.make_default: Callable[[], object] = lambda: None

    def app(self) -> Any:
        """That app. Without one, it is made now."""
        if self.chosen is None:
            self.make_default()
        return self.chosen


current = Current()


class Proxy:
    # It stands for what a function returns at each use, and has even the doc of that.
    __doc__ = property(
        lambda proxy: proxy._get_current_object().__doc__,
        lambda proxy, doc: setattr(proxy._get_current_object(), "__doc__", doc),
    )

    def __init__(self, get: Callable[[], object]) -> None:
        vars(self)["_get_current_object"] = get

    def __getattr__(self, name: str) -> Any:
        return getattr(self._get_current_object(), name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._get_current_object(), name, value)

    def __delattr__(self, name: str) -> None:
        delattr(self._get_current_object(), name)

    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        return self._get_current_object()(*args, **kwargs)

    def __bool__(self) -> bool:
        return self._get_current_object() is not None

    def __dir__(self) -> list[str]:
        return dir(self._get_current_object())

    def __repr__(self) -> str:
        return repr(self._get_current_object())

    @property  # type: ignore[misc]
    def __class__(self) -> type[Any]:
        """For `isinstance`."""
        return type(self._get_current_object())
