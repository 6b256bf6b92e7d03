"""The Python driver of the scenarios: does what requests say with the installed package, and asserts nothing.

Requests and answers are JSON lines, as tests/programs/conductor/src/driver/session.rs describes them. An operation is called by its name, so a
new one needs nothing here.
"""

import asyncio
import inspect
import itertools
import json
import sys
from collections.abc import Callable
from functools import partial
from typing import Any

import ponos

#: What requests have made, and what handlers were given, by name.
OBJECTS: dict[str, Any] = {}

CODECS: dict[str, ponos.Codec[Any]] = {"bytes": ponos.bytes, "text": ponos.text, "json": ponos.json}

calls = itertools.count()


def read(given: dict[str, Any]) -> Any:
    """What an object of JSON stands for."""
    match given:
        case {"hex": text}:
            return bytes.fromhex(text)
        case {"object": name}:
            return OBJECTS[name]
        case {"handler": name}:
            return partial(handle, name)
        case {"do": operation, "on": of, "args": args} if "id" not in given:
            return call(operation, of, *args)
        case {"topic": _}:
            return ponos.Message(**given)
        case {"codec": name}:
            return given | {"codec": CODECS[name]}
    return given


def shown(of: Any) -> Any:
    """What JSON has for what it does not know."""
    if isinstance(of, bytes):
        return {"hex": of.hex()}
    if isinstance(of, frozenset):
        return sorted(of, key=str)
    if isinstance(of, ponos.Merged):
        return shown(of.item) | {"stream": of.stream, "late": of.late}
    return of.to_dict() | ({"kind": of.kind} if hasattr(of, "kind") else {})


def say(what: dict[str, Any]) -> None:
    print(json.dumps(what, default=shown), flush=True)


async def handle(by: str, given: Any) -> Any:
    """A handler: it ends as a request says."""
    call = f"{by}/{next(calls)}"
    end = asyncio.get_running_loop().create_future()
    OBJECTS[call], OBJECTS[f"{call}/end"] = given, end
    say({"called": call, "event": given if isinstance(given, ponos.Delivery) else None})
    return await end


def end(call: asyncio.Future[Any], result: Any, failure: str | None) -> None:
    if call.cancelled():
        return
    if failure is None:
        call.set_result(result)
    else:
        call.set_exception(ValueError(failure))


def watch(of: Any, filter: Any = "*", **options: Any) -> Any:
    if isinstance(filter, dict):
        return of.watch(**filter, **options)
    return of.watch(*([filter] if isinstance(filter, str) else filter), **options)


#: What Python has a form of its own for.
FORMS: dict[str, Callable[..., Any]] = {
    "call.end": end,
    # The members of a set in their order.
    "map.get": lambda of, key: of.items_of(key) if isinstance(of.get(key), frozenset) else of.get(key),
    "map.contains": lambda of, key: key in of,
    "map.keys": list,
    "map.len": len,
    "map.entries": lambda of: list(of.items()),
    "step": lambda _: ponos.Step(),
    "map.watch": watch,
}


async def next_item(on: str, of: Any, within: float) -> list[Any]:
    """The next item, which requests name by its number; none at the end."""
    try:
        async with asyncio.timeout(within):
            item = await anext(of)
    except TimeoutError:
        raise ponos.TimeoutError("nothing came in time") from None
    except StopAsyncIteration:
        return []
    if getattr(item, "kind", None) == "event":
        OBJECTS[f"{on}/{item.seq}"] = item
    return [item]


def call(operation: str, of: Any, *args: Any) -> Any:
    """Calls the method of an object, or a function of the package; the options come last."""
    *args, options = args
    form = FORMS.get(operation)
    member = partial(form, of) if form else getattr(ponos if of is None else of, operation.split(".")[-1])
    return member(*args, **options) if callable(member) else member


async def run(request: dict[str, Any]) -> Any:
    if "within_ms" in request:
        return await next_item(request["as"], request["on"], request["within_ms"] / 1e3)
    done = call(request["do"], request["on"], *request["args"])
    if inspect.isawaitable(done):
        done = await done
    if request.get("as"):
        OBJECTS[request["as"]] = done
        return None
    return done


async def answer(line: str) -> None:
    request = json.loads(line, object_hook=read)
    try:
        say({"id": request["id"], "ok": await run(request)})
    except ponos.PonosError as error:
        failure = {name: getattr(error, name) for name in ("kind", "maybe_applied")}
        say({"id": request["id"], "error": failure | {"message": str(error)}})


async def main() -> None:
    # Any other error ends the driver.
    async with asyncio.TaskGroup() as requests:
        while line := await asyncio.to_thread(sys.stdin.readline):
            requests.create_task(answer(line))
        sys.exit()  # and with it what still waits


asyncio.run(main())
