"""Errors in the shapes that libraries give theirs. A handler reads the code of each from its fields."""

import enum
import json
from collections import UserDict


class Record(dict):
    """Its items are attributes too, as in the SDK of a payment service."""

    def __getattr__(self, name):
        try:
            return self[name]
        except KeyError:
            raise AttributeError(name) from None


class CardError(Exception):
    def __init__(self, message, *, code):
        super().__init__(message)
        self.error = Record(payment_intent=Record(last_payment_error=Record(decline_code=code)))


class Response:
    def __init__(self, status_code, body):
        self.status_code = status_code
        self.headers = UserDict({"retry-after": "7", "set-cookie": "session=1"})
        self._content = json.dumps(body).encode()

    @property
    def content(self):
        return self._content

    @property
    def text(self):
        return self._content.decode()

    def json(self):
        return json.loads(self._content)


class HttpStatusError(Exception):
    def __init__(self, message, *, response):
        super().__init__(message)
        self.response = response


class Status(enum.Enum):
    ALREADY_EXISTS = (6, "soft")
    ABORTED = (10, "hard")


class RpcError(Exception):
    def __init__(self, status, details):
        super().__init__("the call has failed")
        self.status = status
        self.details = details


class NetworkError(Exception):
    pass


LIBRARY_ERRORS = (CardError, HttpStatusError, RpcError, NetworkError)


def raise_error(family, code):
    if family == "card":
        raise CardError("the card was declined", code=code)
    if family == "http":
        raise HttpStatusError("client error", response=Response(402, {"errors": [{"code": code}]}))
    if family == "rpc":
        status = Status.ALREADY_EXISTS if code == "soft" else Status.ABORTED
        raise RpcError(status, [{"authorization_id": "a1"}])
    cause = ConnectionResetError(104, "reset") if code == "soft" else TimeoutError(110, "timed out")
    raise NetworkError("the request has failed") from cause


def describe(error):
    if isinstance(error, CardError):
        return f"card {error.error.payment_intent.last_payment_error.decline_code}"
    if isinstance(error, HttpStatusError):
        response = error.response
        is_whole = response.status_code == 402 and response.headers["retry-after"] == "7"
        return f"http {is_whole and response.json()['errors'][0]['code']}"
    if isinstance(error, RpcError):
        is_whole = error.details[0]["authorization_id"] == "a1"
        return f"rpc {is_whole and ('soft' if error.status is Status.ALREADY_EXISTS else 'hard')}"
    is_reset = isinstance(error.__cause__, ConnectionResetError) and error.__cause__.errno == 104
    return f"network {'soft' if is_reset else 'hard'}"
