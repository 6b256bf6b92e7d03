"""A backend for Django's tasks framework: `django.tasks` of Django 6, or the backport `django-tasks` on an older Django.

    INSTALLED_APPS += ["ponos.django"]
    TASKS = {"default": {"BACKEND": "ponos.django.PonosBackend", "OPTIONS": {"url": "redis://localhost:6379"}}}

`python manage.py ponos_worker` runs the tasks.
"""

from .backend import PonosBackend, get_app
from .options import BackendOptions, RetryOptions

__all__ = ["BackendOptions", "PonosBackend", "RetryOptions", "get_app"]
