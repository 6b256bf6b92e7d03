"""Empties the store after each of Django's tests, if that store can only be the test's own."""

from __future__ import annotations

import sys
from typing import Any

from django.db import connections
from django.db.backends.base.creation import TEST_DATABASE_PREFIX

from .. import App, sync, write_hook
from ..values.declared import warn_once
from ..values.hints import cached
from .database import is_url_of

CURE = "use a TransactionTestCase with the option database, or give your test settings the url memory://"

#: The apps that tests have used, each with the alias of its database if it has one.
_used: dict[App[Any], str | None] = {}


def is_in_test_run() -> bool:
    """Django's test runner and its test cases create the outbox."""
    return hasattr(sys.modules.get("django.core.mail"), "outbox") and "django.test.testcases" in sys.modules


def empty_after_tests(app: App[Any], database: str | None) -> None:
    """To be called at each use of an app."""
    if not is_in_test_run():
        return
    if app not in _used:
        _used[app] = database
        _follow_tests()
    if database is not None and not is_test_store(app, database):
        warn_once(
            f"a test uses the real database {database!r}, because Django has made no test database: {CURE}"
        )


def is_test_store(app: App[Any], database: str | None) -> bool:
    """Any other url may be that of production. Django makes a test database only if a test asks for it."""
    if app.url.startswith("memory:"):
        return True
    if database is None or not is_url_of(database, app.url):
        return False
    settings = connections[database].settings_dict
    return str(settings["NAME"]).startswith(settings["TEST"]["NAME"] or TEST_DATABASE_PREFIX)


@cached
def _follow_tests() -> None:
    """Django has no signal for the end of a test. pytest-django calls this method too."""
    test_case: Any = sys.modules["django.test.testcases"].SimpleTestCase
    post_teardown = test_case._post_teardown

    def post_teardown_and_empty(test: Any) -> None:
        post_teardown(test)
        for app, database in _used.copy().items():
            # The name of a real database may look like that of a test database.
            if is_test_store(app, database) and (app.url.startswith("memory:") or database in test.databases):
                _empty(app)

    test_case._post_teardown = post_teardown_and_empty


def _empty(app: App[Any]) -> None:
    objects = app.open_sync().client.objects().objects
    if not objects:
        return
    # A client closes its own handles of what it destroys.
    with sync.open(app.url) as client, write_hook.muted():
        destroy = {"map": client.destroy_map, "stream": client.destroy_stream, "pool": client.destroy_pool}
        for each in objects:
            destroy[each.kind](each.name, in_scope=each.scope)
