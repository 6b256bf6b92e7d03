"""The calls that most Celery code uses, on a pool of Ponos. Import from `ponos.celery` in place of `celery`.

    from ponos.celery import Celery

    app = Celery("shop", broker="redis://localhost:6379")

    @app.task
    def add(x, y):
        return x + y

`ponos worker tasks:app` runs the tasks and the schedules. All else of Celery is refused by name, with its equivalent.
"""

from . import exceptions, schedules, states  # noqa: F401 (programs use them as attributes)
from .app import Celery, current_app, shared_task
from .canvas import Signature, chain, chord, chunks, group, signature
from .request import current_task
from .result import AsyncResult
from .task import Task, uuid

__all__ = [
    "AsyncResult",
    "Celery",
    "Signature",
    "Task",
    "chain",
    "chord",
    "chunks",
    "current_app",
    "current_task",
    "group",
    "shared_task",
    "signature",
    "uuid",
]
