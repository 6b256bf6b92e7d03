"""One server for all tests, and a database for each, so that the schema has its usual name."""

from collections.abc import Iterator
from contextlib import closing

import pytest
from ponos_testing.interpreter import add_libraries
from ponos_testing.paths import VENV

add_libraries(VENV / "transactions")
pytest.register_assert_rewrite("shop", "story")

from ponos_testing.postgres import Postgres
from shop import Shop


@pytest.fixture(scope="session")
def postgres() -> Iterator[Postgres]:
    with Postgres("fsync=off", "autovacuum=off") as server:
        yield server


@pytest.fixture
def shop(postgres: Postgres) -> Iterator[Shop]:
    with closing(Shop(postgres)) as shop:
        yield shop


@pytest.fixture
def django_db(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Points Django at the shop's database, as its test runner would: after the backends have been made."""
    import django
    from django.db import connections

    monkeypatch.setenv("DJANGO_SETTINGS_MODULE", "django_shop.settings")
    monkeypatch.setenv("PGPORT", str(shop.server.port))
    django.setup()
    from ponos.django.framework import task_backends

    backends = task_backends.all()
    connections["default"].settings_dict["NAME"] = shop.name
    yield
    connections.close_all()
    for backend in backends:
        backend.app.close_sync()
