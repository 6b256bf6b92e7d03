"""Stories in the project of docs/celery.md."""

from contextlib import suppress

import django
from effects import value
from mysite.celery import app
from ponos_testing.waiting import until

django.setup()

from django.contrib.auth.models import User
from django.db import transaction
from shop.models import Export, export
from shop.tasks import welcome


def names():
    return [each.name for each in Export.objects.exclude(name="barrier")]


def story_commit():
    """`delay_on_commit`, `apply_async_on_commit`"""
    with suppress(ZeroDivisionError), transaction.atomic():
        export.delay_on_commit("rolled back")
        raise ZeroDivisionError
    with transaction.atomic():
        export.apply_async_on_commit(["committed"])
    first = until(names)
    value(export.delay("barrier"))
    return first, names()


def story_id_in_a_column():
    result = export.delay("column")
    value(result)
    stored = str(Export.objects.get(name="column").task_id)
    return stored == result.id, app.AsyncResult(stored).state


def story_error_of_a_model():
    result = welcome.delay(-1)
    until(result.ready)
    return result.failed() and type(result.result).__name__ == User.DoesNotExist.__name__


def story_zone():
    return app.conf.timezone
