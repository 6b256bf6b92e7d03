"""What the copy of an error has in place of the records, headers and responses of HTTP clients."""

from __future__ import annotations

import json
from typing import Any


class Record(dict[str, Any]):
    """A dictionary whose items are attributes too, as in the errors of Stripe."""

    def __getattr__(self, name: str) -> Any:
        try:
            return self[name]
        except KeyError:
            raise AttributeError(f"the stored copy of the error has no {name!r}") from None

    def to_dict(self) -> dict[str, Any]:
        return dict(self)


class Headers(dict[str, Any]):
    """Its keys are in lower case, and it is asked in any case."""

    def __getitem__(self, name: str) -> Any:
        return super().__getitem__(name.lower())

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and super().__contains__(name.lower())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.lower(), default)


class Response:
    """One of httpx or requests. Without a stored `content`, its body raises `AttributeError`, and never reads as empty."""

    content: bytes

    def __init__(self, fields: dict[str, Any]) -> None:
        vars(self).update({"headers": Headers()} | fields)

    def __bool__(self) -> bool:
        # Only requests has `ok`, and there it is the truth of the response.
        return bool(getattr(self, "ok", True))

    def __repr__(self) -> str:
        return f"<Response [{getattr(self, 'status_code', None)}]>"

    @property
    def text(self) -> str:
        return self.content.decode(getattr(self, "encoding", None) or "utf-8", errors="replace")

    def json(self, **options: Any) -> Any:
        return json.loads(self.content, **options)
