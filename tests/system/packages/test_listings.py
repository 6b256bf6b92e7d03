"""The checks of released APIs notice what is gone, and allow what is added."""

import pytest
from kotlin_api import Declaration
from listing import ROOT
from main import SURFACES

pytestmark = pytest.mark.tier("ci")


@pytest.mark.parametrize(
    ("surface", "present", "absent"),
    [
        (
            "command",
            "ponos serve --resp VALUE",
            ["ponos serve --resp", "ponos ls --resp VALUE", "ponos gone"],
        ),
        ("dashboard", "POST /api/pool/drain", ["GET /api/pool/drain", "POST /api/gone/drain", "page gone"]),
        (
            "sidecar",
            "http PUT /v1/stores/NAME/KEY?ttl",
            ["http GET /v1/stores/NAME/KEY?ttl", "http PUT /v1/status", "probes GET /gone"],
        ),
        ("urls", "redis://?username", ["redis://?ca", "redis://?gone_password", "ring://?db", "gone://?db"]),
        ("urls", "sqlite://?sync", ["sqlite://?schema"]),
        ("urls", "postgres://?ApplicationName", ["postgres://?sync"]),
        ("metrics", "ponos_tasks{state}", ["ponos_tasks{gone}", "ponos_tasks counter", "ponos_gone gauge"]),
        ("features", "ponos/sqlite", ["ponos/gone", "ponos/default enables sqlite"]),
        ("tracing", "otelponos Send", ["otelponos start"]),
    ],
)
def test_a_name_that_the_product_lacks_is_reported(surface: str, present: str, absent: list[str]) -> None:
    listing = "\n".join([present, *absent])
    assert list(SURFACES[surface](ROOT).broken(listing)) == absent


def test_the_next_release_can_list_every_metric() -> None:
    """The listing fails if its workload gives no sample of a declared metric."""
    listing = SURFACES["metrics"](ROOT).listing()
    assert "ponos_losses_total counter" in listing.splitlines()


@pytest.mark.parametrize(
    ("old", "new", "is_compatible"),
    [
        ("a: Int", "a: Int | b: Int = default", True),
        ("a: Int", "a: Int? = default", True),
        ("run: Function0<Unit>", "a: Int = default | run: Function0<Unit>", True),
        ("run: Function0<Unit>", "run: Function0<Unit> | a: Int = default", False),
        ("a: Int", "a: Int | b: Int", False),
        ("a: Int", "b: Int", False),
        ("a: Int?", "a: Int", False),
        ("a: Int = default", "a: Int", False),
        ("a: Int | b: Int", "b: Int | a: Int", False),
        ("a: Int | b: Int = default", "a: Int", False),
    ],
)
def test_kotlin_parameters_may_only_grow(old: str, new: str, is_compatible: bool) -> None:
    was, now = (Declaration.parse(f"Pool.work | fun: Unit | {each}") for each in (old, new))
    assert now.replaces(was) == is_compatible
