"""HTTP requests to the servers of a test."""

import urllib.request

from .waiting import HANG_SECONDS


def request(url: str, method: str = "GET", headers: dict[str, str] | None = None) -> str:
    """Returns the body. It ignores the machine's proxy, which could not reach loopback."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    message = urllib.request.Request(url, method=method, headers=headers or {})
    with opener.open(message, timeout=HANG_SECONDS) as answer:
        body: bytes = answer.read()
    return body.decode()
