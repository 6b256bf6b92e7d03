"""The example of an order is one durable function in all languages."""

import subprocess

import ponos
import ponos.sync
import pytest
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.workers import LANGUAGES, PATIENT, order_command, ready


def worker(language, url):
    return ready(order_command(language), "work", url + PATIENT)


@pytest.mark.parametrize("language", LANGUAGES)
def test_one_order_is_shipped_and_one_is_refunded(language: str) -> None:
    printed = subprocess.check_output(order_command(language), text=True, timeout=HANG_SECONDS)
    assert printed.splitlines() == [
        "charged 500",
        "shipped: label 1, label 2",
        "charged 500",
        "refunded 500",
        "refunded",
    ]


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_orders_have_the_same_results_under_crashes(language: str) -> None:
    command = [*order_command(language), "run", "memory://?crash=always"]
    printed = subprocess.check_output(command, text=True, timeout=HANG_SECONDS)
    # A print has no idempotency key, so each one inside `once` comes twice.
    assert printed.splitlines() == [
        *["charged 500"] * 2,
        "shipped: label 1, label 2",
        *["charged 500"] * 2,
        *["refunded 500"] * 2,
        "refunded",
    ]


def test_an_order_outlives_its_worker_and_ends_in_another_language(url: str) -> None:
    with ponos.sync.open(url + PATIENT) as client:
        shop = client.scope("shop")
        pool = shop.pool("orders", codec=ponos.json)
        with worker("python", url) as first:
            task = pool.enqueue("order", {"item": "pen", "cents": 500})
            until(lambda: task.info().state == "waiting")
            first.kill()
            assert first.communicate(timeout=HANG_SECONDS)[0] == "charged 500\n"

        with worker("go", url) as second:
            task.signal("approval", {"approved": True, "boxes": 2})
            assert task.result(timeout=HANG_SECONDS) == {
                "status": "shipped",
                "labels": ["label 1", "label 2"],
            }
            second.terminate()
            assert second.communicate(timeout=HANG_SECONDS)[0] == ""
            assert second.returncode == 0

        assert shop.map("stock", codec=ponos.json)["pen"] == -1
