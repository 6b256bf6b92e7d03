"""An error of `once` that the handler has gone past is raised again in later runs, unless the handler fails with it."""

import asyncio
import json
import subprocess
from collections import UserDict
from decimal import Decimal
from http import HTTPStatus
from types import SimpleNamespace
from urllib.error import HTTPError

import ponos
import pytest
from ponos import stored_error

STORE = stored_error.store


class CardError(Exception):
    def __init__(self, code, *, amount=None, body=""):
        super().__init__(f"declined: {code}")
        self._code = code
        self.amount = amount
        self.body = body
        self.api_key = "hunter2"
        self.response = SimpleNamespace(status_code=HTTPStatus.PAYMENT_REQUIRED, headers={"a": "hunter2"})
        self.details = {"Error": {"Code": "Throttled"}}

    @property
    def code(self):
        return self._code

    def __str__(self):
        return f"card {self._code}"


def play(url, handler):
    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"a": handler}):
                task = await pool.enqueue("a", 0, retries=1, retry_after=0.001)
                return await task.result(timeout=30)

    return asyncio.run(story())


def raising(error, calls):
    def function():
        calls.append(error)
        raise error

    return function


def replayed(url, error, is_def=False):
    calls, caught = [], []

    def blocking(job):
        with pytest.raises(type(error)) as raised:
            job.once("card", raising(error, calls))
        caught.append(raised.value)
        job.once("wallet", list)

    async def awaited(job):
        with pytest.raises(type(error)) as raised:
            await job.once("card", raising(error, calls))
        caught.append(raised.value)
        await job.once("wallet", list)

    play(url + "&replay=always", blocking if is_def else awaited)
    assert calls == [error]
    assert caught[-1] is not error
    return caught[-1]


ERRORS = [
    (CardError("stolen", amount=Decimal("1.10")), "code amount details args"),
    (CardError("large", body="x" * 100_000), "code"),
    (FileNotFoundError(2, "gone", "a.txt"), "errno filename args"),
    (ConnectionResetError(104, "reset"), "errno __class__"),
    (KeyError(("a", 1.5)), "args __class__"),
    (json.JSONDecodeError("bad", "{", 1), "pos __class__"),
    (UnicodeDecodeError("utf-8", b"\xff", 0, 1, "bad"), "object start"),
    (subprocess.CalledProcessError(3, ["ls"], b"out"), "returncode stdout"),
    (HTTPError("/pay", 503, "busy", {}, None), "code reason status"),
    (ponos.UnavailableError("down", operation="map.set", maybe_applied=True), "maybe_applied __class__"),
    (ExceptionGroup("both", [KeyError(1), OSError()]), "message __class__"),
    (asyncio.CancelledError("of another task"), "args"),
]


@pytest.mark.parametrize("is_def", [False, True])
@pytest.mark.parametrize(("error", "attributes"), ERRORS)
def test_a_later_run_gets_the_class_the_text_and_the_attributes(url, error, attributes, is_def):
    copy = replayed(url, error, is_def)
    assert str(copy) == str(error)
    for name in attributes.split():
        assert getattr(copy, name) == getattr(error, name)


def test_a_dict_keeps_keys_that_are_no_text(url):
    assert replayed(url, ValueError({17: "bounced", "ann": "full"})).args == ({17: "bounced", "ann": "full"},)


def test_credentials_are_not_stored(url):
    copy = replayed(url, CardError("stolen"))
    assert copy.response.status_code is HTTPStatus.PAYMENT_REQUIRED
    assert "hunter2" not in repr(vars(copy))


BODY = {
    "error": {
        "type": "card",
        "payment": {"source": {"checks": [{"cvc": "fail"}]}, "client_secret": "hunter2"},
    }
}


class DictRecord(dict):
    def __getattr__(self, name):
        return self[name]


class DataRecord:
    def __init__(self, items):
        self._data = items

    def __getattr__(self, name):
        return self._data[name] if name in self._data else object.__getattribute__(self, name)


class ApiError(Exception):
    """As those of Stripe, it has its body as text and as records, and its headers among its arguments."""

    def __init__(self, record):
        self.http_body = json.dumps(BODY, indent=2)
        self.headers = {"Set-Cookie": "hunter2"}
        self.error = json.loads(self.http_body, object_hook=record).error
        super().__init__("declined", self.http_body, self.headers)

    def __str__(self):
        return "declined"


@pytest.mark.parametrize("record", [DictRecord, DataRecord])
def test_records_keep_their_attributes_at_any_depth(url, record):
    copy = replayed(url, ApiError(record))
    assert (copy.error.payment.source.checks[0].cvc, copy.error["type"]) == ("fail", "card")
    assert json.loads(copy.args[1])["error"]["type"] == "card"
    assert "hunter2" not in repr([vars(copy), copy.args])


class Reply:
    """As the response of requests."""

    ok = False

    def __init__(self, content):
        self.status_code = 402
        self._content = content
        self.reads = []

    @property
    def content(self):
        self.reads.append("the socket")

    text = content

    def json(self):
        return self.content


def failed_with(response):
    error = OSError("402")
    error.response = response
    return error


def test_a_response_keeps_its_body_without_secrets(url):
    response = replayed(url, failed_with(Reply(json.dumps(BODY).encode()))).response
    assert response.json()["error"]["payment"] == {"source": {"checks": [{"cvc": "fail"}]}}
    assert (response.status_code, bool(response)) == (402, False)


@pytest.mark.parametrize("text", ["no café", '{"b":[1.5,null],"a":"é"}', '{\n  "b": 1,\n  "a": 2\n}\n', "[1"])
def test_a_body_keeps_its_text(url, text):
    assert replayed(url, failed_with(Reply(text.encode()))).response.text == text


def test_a_body_that_is_not_loaded_is_not_read(url):
    original = Reply(False)
    response = replayed(url, failed_with(original)).response
    assert original.reads == []
    with pytest.raises(AttributeError):
        response.json()


def test_headers_are_found_in_any_case():
    original = Reply(b"")
    original.headers = UserDict({"Retry-After": "3"})
    copy = stored_error.restore(stored_error.store(failed_with(original)), list)
    assert copy.response.headers["RETRY-AFTER"] == copy.response.headers.get("Retry-After") == "3"


@pytest.mark.parametrize("kind", [dict, UserDict])
def test_headers_about_limits_on_tokens_stay_and_tokens_go(url, kind):
    limits = {"x-ratelimit-remaining-tokens": "0", "x-ratelimit-reset-tokens": "6m0.5s"}
    original = Reply(b"")
    original.headers = kind(limits | {"x-ratelimit-bypass-tokens": "hunter2", "x-ratelimit-token": "1234"})
    assert replayed(url, failed_with(original)).response.headers == limits


def test_an_error_of_grpc_keeps_its_code(url):
    methods = {"__module__": "grpc", "code": lambda error: error._state, "details": lambda _: "paid"}
    error = type("RpcError", (Exception,), methods)()
    error._state = HTTPStatus.CONFLICT
    copy = replayed(url, error)
    assert (copy.code(), copy.details()) == (HTTPStatus.CONFLICT, "paid")


def test_a_class_that_is_not_loaded_becomes_its_base():
    stored = stored_error.store(json.JSONDecodeError("bad", "{", 1))
    assert type(stored_error.restore(stored.replace("json.decoder", "absent"), list)) is ValueError


def stored_under(name, error):
    """As a release has stored it in which its class had this name."""
    stored = json.loads(STORE(error))
    stored["python"]["classes"][0] = name
    del stored["python"]["unlisted"]
    return json.dumps(stored)


@pytest.mark.parametrize("is_workflow", [True, False])
def test_a_class_that_is_gone_stops_a_workflow_and_warns_others(url, monkeypatch, caplog, is_workflow):
    monkeypatch.setattr(stored_error, "store", lambda error: stored_under(f"{__name__}:Earlier", error))
    shipped = []

    async def handler(job):
        is_declined = False
        try:
            await job.once("card", raising(CardError("stolen"), []), retries=0 if is_workflow else None)
        except Exception as error:  # noqa: BLE001 (the copy has only its base)
            is_declined = isinstance(error, CardError)
        await job.sleep("review", 0.2)
        if not is_declined:
            await job.once("ship", lambda: shipped.append(1))

    async def story():
        async with ponos.open(url + "&replay=always") as client, asyncio.timeout(30):
            pool = await client.pool("p", codec=ponos.json)
            async with pool.work({"a": handler}, defaults={"a": {"workflow": is_workflow}}):
                task = await pool.enqueue("a", 0)
                while (info := await task.info()).state not in ("diverged", "done"):
                    await asyncio.sleep(0.01)
                return info

    info = asyncio.run(story())
    assert "Earlier is gone" in (info.error if is_workflow else caplog.text)
    assert shipped == ([] if is_workflow else [1])


def test_a_renamed_class_is_found_by_its_alias(monkeypatch):
    monkeypatch.setitem(globals(), "Earlier", CardError)
    copy = stored_error.restore(stored_under(f"{__name__}:Earlier", CardError("a")), list, pytest.fail)
    assert isinstance(copy, CardError)


def test_a_class_that_only_the_step_has_loaded_stops_nothing(caplog):
    made = stored_error.store(type("OnDemand", (KeyError,), {})()).replace("OnDemand", "NotYetMade")
    for stored in (made, stored_under("tabnanny:NannyNag", KeyError())):
        assert isinstance(stored_error.restore(stored, list, pytest.fail), LookupError)
    assert caplog.text.count("is not loaded") == 2


def test_an_error_of_another_language_is_a_conflict_with_its_text(url, monkeypatch):
    monkeypatch.setattr(stored_error, "store", lambda _: '{"go": {}}')

    async def handler(job):
        with pytest.raises((OSError, ponos.ConflictError)) as raised:
            await job.once("card", raising(OSError("declined"), []))
        await job.once("wallet", list)
        return str(raised.value)

    assert "earlier run with: OSError: declined" in play(url + "&replay=always", handler)


def test_a_class_that_the_handler_declares_is_that_of_the_run(url):
    calls = []

    async def handler(job):
        class Declined(Exception):
            pass

        try:
            await asyncio.gather(job.once("card", raising(Declined(), calls)))
        except Declined:
            await job.once("wallet", list)
        return job.attempt

    assert (play(url + "&replay=always", handler), len(calls)) == (1, 1)


@pytest.mark.parametrize("way", ["itself", "cause", "context", "group", "timeout"])
def test_only_the_function_whose_error_fails_the_handler_runs_again(url, way):
    cards, wallets = [], []

    async def wallet():
        wallets.append(1)
        if len(wallets) == 1:
            await asyncio.sleep(60 if way == "timeout" else 0)
            raise OSError("down")

    async def pay(job):
        try:
            async with asyncio.timeout(0.2 if way == "timeout" and job.attempt == 1 else None):
                await job.once("wallet", wallet)
        except OSError as error:
            await job.once("apologise", list)
            if way == "cause":
                raise RuntimeError from error
            raise {"context": RuntimeError(), "group": ExceptionGroup("", [error])}.get(way, error) from None

    async def handler(job):
        try:
            await job.once("card", raising(CardError("stolen"), cards))
        except CardError:
            await pay(job)

    play(url, handler)
    assert (len(cards), len(wallets)) == (1, 2)
