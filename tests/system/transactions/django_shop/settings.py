"""A project whose backend `default` is that of the guide. The port is in PGPORT."""

import os
from typing import Any

from ponos_testing.pages import block

SECRET_KEY = "for tests"
USE_TZ = True
INSTALLED_APPS = ["ponos.django", "django_shop"]

_POSTGRES = {"ENGINE": "django.db.backends.postgresql", "HOST": "127.0.0.1", "USER": "ponos"}
DATABASES = {
    "default": _POSTGRES | {"NAME": os.environ.get("SHOP_DATABASE", "absent")},
    "other": _POSTGRES | {"NAME": "postgres"},
    "file": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"},
}

TASKS: dict[str, Any] = {}
exec(block("docs/transactions.md", "python", "# settings.py"))  # noqa: S102 (it is the guide's)
