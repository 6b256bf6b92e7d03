"""The steps of each driver's producer, and their expected results.

To place an order, a producer inserts its row, enqueues an `invoice` by a typed task and a `receipt` by plain SQL, publishes an event and
signals the task `t.cart`. It does that in the trace of TRACEPARENT, in these transactions:

1. "committed", which commits. The producer then reads the result of its invoice.
2. "rolled back", which rolls back.
3. "before", then "undone" in a savepoint that rolls back, and "released" in one that does not. This commits.
4. "slow", which commits after a pause.
"""

import json
from collections.abc import Callable
from typing import Any

import ponos.sync
from ponos_testing.waiting import HANG_SECONDS
from shop import Shop

TRACE = "0af7651916cd43dd8448eb211c80319c"
TRACEPARENT = f"00-{TRACE}-b7ad6b7169203331-01"
DAY = "2030-01-02"

BEFORE_PAUSE = ["before", "committed", "released"]
KEPT = sorted([*BEFORE_PAUSE, "quick", "slow"])
DROPPED = ["rolled back", "undone"]


def check(shop: Shop, produce: Callable[[Callable[[], None]], None]) -> None:
    """Runs a producer, which calls the function that it gets for its pause."""
    started: list[str] = []

    def handle(job: ponos.sync.Job[Any]) -> dict[str, Any]:
        item = job.payload["item"]
        started.append(item)
        rows = shop.sql("SELECT id FROM orders WHERE item = %s", item)
        trace = bytes(job.headers.get("traceparent", b"")).decode()
        return {"item": item, "day": job.payload.get("day", DAY), "rows": len(rows), "trace": trace}

    def collect(job: ponos.sync.Job[Any]) -> dict[str, Any]:
        job.wait("end")
        return {item: job.wait(item, timeout=0) for item in KEPT + DROPPED}

    def pause() -> None:
        _place_quickly(shop)
        # So the pool has looked for requests since the open transaction has made its own.
        assert _items_of(shop, "receipt") == sorted([*BEFORE_PAUSE, "quick"])
        assert "slow" not in started
        assert sorted(_placed(shop)) == sorted([*BEFORE_PAUSE, "quick"])

    cart = shop.pool.enqueue("cart", None, task_id="cart")
    shop.work(invoice=handle, receipt=handle, cart=collect)
    produce(pause)

    assert sorted(shop.sql("SELECT item FROM orders")) == KEPT
    assert _items_of(shop, "receipt") == KEPT
    assert _items_of(shop, "invoice") == KEPT
    assert shop.sql("SELECT refused FROM ponos.requests") == []
    assert shop.sql("SELECT DISTINCT priority FROM ponos.tasks WHERE kind = 'invoice'") == [7]
    for result in _results_of(shop, "invoice"):
        assert (result["day"][:10], result["trace"][3:35]) == (DAY, TRACE)
    events = _placed(shop)
    assert sorted(events) == KEPT
    assert {bytes(event.headers["traceparent"]).decode()[3:35] for event in events.values()} == {TRACE}
    cart.signal("end", True)
    signals = {item: {"item": item} for item in KEPT} | dict.fromkeys(DROPPED)
    assert cart.result(timeout=HANG_SECONDS) == signals


def _place_quickly(shop: Shop) -> None:
    """Another transaction does the same to the same pool, stream and task."""
    order, headers = {"item": "quick"}, {"traceparent": TRACEPARENT}
    values = {"order": json.dumps(order), "headers": json.dumps(headers)}
    connection = shop.connect()
    with connection.transaction():
        connection.execute("INSERT INTO orders (item) VALUES ('quick')")
        for call in (
            "enqueue('shop', 'invoice', %(order)s::text, priority => 7, headers => %(headers)s)",
            "enqueue('shop', 'receipt', %(order)s::text)",
            "publish('orders', 'placed', %(order)s::text, headers => %(headers)s)",
            "signal('shop', 't.cart', 'quick', %(order)s::text)",
        ):
            connection.execute(f"SELECT ponos.{call}", values)


def _results_of(shop: Shop, kind: str) -> list[Any]:
    shop.wait_until_applied()
    ids = shop.sql("SELECT id FROM ponos.tasks WHERE kind = %s", kind)
    return [shop.pool.task(id).result(timeout=HANG_SECONDS) for id in ids]


def _items_of(shop: Shop, kind: str) -> list[str]:
    results = _results_of(shop, kind)
    assert [result for result in results if result["rows"] != 1] == [], "a task has not found its row"
    return sorted(result["item"] for result in results)


def _placed(shop: Shop) -> dict[str, Any]:
    events = shop.events()
    by_item = {event.value["item"]: event for event in events}
    assert len(by_item) == len(events)
    return by_item
