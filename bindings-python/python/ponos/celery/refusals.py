"""What Celery has and this module lacks, each with its equivalent in Ponos."""

from __future__ import annotations

from collections.abc import Callable
from typing import NoReturn

from .exceptions import Unsupported

_WORKFLOW = "declare a workflow on app.ponos, which calls its tasks one after the other or together"
_MIDDLEWARE = "use app.ponos.middleware, or the hooks on_start and on_stop of app.ponos"
_OPERATING = "use the command ponos, its dashboard, or app.ponos.open_sync().pool"
_JSON = "payloads and results are JSON"

#: By the name of an option, a setting without its prefix, or a call.
_EQUIVALENTS = {
    **dict.fromkeys(
        ["chain", "link", "link_error", "on_error", "replace"],
        f"{_WORKFLOW}; or give pool.enqueue the option after",
    ),
    **dict.fromkeys(
        ["group", "chunks", "map", "starmap", "GroupResult"], f"{_WORKFLOW}; or call pool.enqueue_many"
    ),
    "chord": f"{_WORKFLOW}; or call pool.enqueue_batch_with, with then_needs_success=True",
    "soft_time_limit": "give time_limit, which kills the task's process",
    **dict.fromkeys(
        ["rate_limit", "default_rate_limit"],
        "call pool.limit_kind(name, rate=…), which counts over all workers",
    ),
    **dict.fromkeys(
        ["priority", "default_priority", "queue_max_priority"],
        "Celery's brokers disagree on its order, so set call.options['priority'] in app.ponos.middleware: higher ones start first",
    ),
    "acks_late": "a task always runs again if its worker dies",
    "reject_on_worker_lost": "a task runs again if its worker dies, and fails if only its own process does",
    "django-db": "give any other result_backend, and read results by AsyncResult or in the dashboard",
    "global_keyprefix": "give each project its own ponos_pool",
    "enable_utc": "set timezone",
    **dict.fromkeys(["pool", "autoscale"], "give `ponos worker` --processes, or --processes 0 for threads"),
    **dict.fromkeys(["use_ssl", "read_url", "write_url"], "put it into broker_url"),
    **dict.fromkeys(["parent_id", "root_id", "correlation_id", "request"], "pass it in headers"),
    "serializer": _JSON,
    "compression": _JSON,
    **dict.fromkeys(["exchange", "routing_key"], "give a queue"),
    "scheduler": "each worker sets beat_schedule; for schedules that change at run time, call pool.schedule",
    "solar": "call pool.enqueue with not_before",
    "annotations": "give the options to each task",
    "signature": "call app.send_task, or task.s(…)",
    "signature as a value": "pass the task's name and arguments, and call app.send_task",
    "register_type": "pass plain values, or give the class a method __json__",
    "retry": "a retry keeps the queue, the expiry and the time limit of its task, so add a new task with apply_async",
    "apply_async": "let it pass on each call that has the option retries",
    "update_state": "only a task that runs in this process has a state of its own, until its function ends",
    **dict.fromkeys(["on_message", "on_interval"], "read state and info in a loop"),
    "signals": _MIDDLEWARE,
    **dict.fromkeys(["control", "events", "backend", "connection", "connection_for_write"], _OPERATING),
    **dict.fromkeys(["worker_main", "start"], "run `ponos worker module:app`"),
}


#: The options that have one value here.
_ONLY_VALUES = {"serializer": "json", "acks_late": True, "reject_on_worker_lost": False, "pool": "prefork"}


class _UnsupportedAttribute(Unsupported, AttributeError):
    """`hasattr` and mocks expect an `AttributeError`."""


def _message(what: str, name: str) -> str:
    advice = _EQUIVALENTS.get(name, "leave it out, or use the ponos.App in app.ponos")
    return f"ponos.celery does not have {what}: {advice}"


def refuse(what: str, name: str) -> NoReturn:
    """Raises `Unsupported` for something that is called `name` in the table of equivalents."""
    raise Unsupported(_message(what, name))


def refuse_attribute(owner: str, name: str) -> NoReturn:
    """The `__getattr__` of a class that has more members in Celery."""
    raise _UnsupportedAttribute(_message(f"{owner}.{name}", name))


def refusing(name: str) -> Callable[..., NoReturn]:
    """A function that refuses each call."""
    return lambda *_args, **_named: refuse(name, name)


def check_value(what: str, name: str, value: object, where: str = "") -> None:
    """Refuses an option unless it has no value, or the only one that it has here."""
    if value is not None and value != _ONLY_VALUES.get(name):
        # Settings may hold passwords, so only a value that tells the options apart is shown.
        refuse(f"{what}={value!r}{where}" if name in _ONLY_VALUES else f"{what}{where}", name)
