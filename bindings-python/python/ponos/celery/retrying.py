"""A retry passes the task's `apply_async`, as in Celery. It then adds no task, but has the running one start again."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from . import payloads, states
from .calls import NEEDLESS_OPTIONS, check_options
from .exceptions import Retry
from .refusals import check_value, refuse
from .request import Context
from .routes import name_of_queue

#: The options of `apply_async` that the pool cannot change for a task that it has.
_FIXED = ("expires", "ignore_result", "queue", "task_id", "time_limit")

_OPTIONS = {"args", "countdown", "eta", "exc", "headers", "kwargs", "max_retries", "throw"}


def check_retry_options(options: Mapping[str, Any], where: str = "") -> None:
    """Refuses the arguments of `Task.retry` that have no translation."""
    for name in options.keys() - _OPTIONS - NEEDLESS_OPTIONS:
        check_value(f"retry with {name}", "retry" if name in _FIXED else name, options[name], where)


def send_retry(task: Any, request: Context, args: Any, kwargs: Any, retry: Retry, **options: Any) -> None:
    """Leaves the retry and its call in the run of the request."""
    run = request._run
    if request.job is not None and run.outcome == states.SUCCESS:
        refuse("a retry of a task that has succeeded", "retry")
    headers = options.pop("headers", request.headers or {})
    options |= {"headers": headers and dict(headers), "retries": request.retries + 1}
    if request.is_eager:
        run.retry = retry
        run.next_call = {"args": args, "kwargs": kwargs} | {
            key: options[key] for key in ("headers", "retries")
        }
        return
    task.apply_async(args, kwargs, **options | _fixed_options(request))
    # A test that has made the request itself may have patched `apply_async`.
    if run.retry is None and request.job is not None:
        refuse(f"an apply_async that holds back a retry of {task.name}", "apply_async")
    if run.retry is not None:
        retry.when = run.retry.when
        run.retry = retry


def is_retry_of(request: Context, options: Mapping[str, Any]) -> bool:
    """Whether a call with these options is the retry of the request."""
    return not request.called_directly and "retries" in options and options.get("task_id") == request.id


def accept_retry(
    request: Context, args: Sequence[Any], kwargs: Mapping[str, Any], options: Mapping[str, Any]
) -> None:
    """Takes the retry as `apply_async` has passed it on."""
    check_options({name: value for name, value in options.items() if name != "retries"})
    for name, fixed in _fixed_options(request).items():
        given = options.get(name)
        if given is not None and (name_of_queue(given) if name == "queue" else given) != fixed:
            refuse(f"an apply_async that changes the {name} of a retry", "retry")
    call = {"args": args, "kwargs": kwargs, "headers": options.get("headers") or None}
    request._run.next_call = payloads.write(call) | {"retries": options["retries"]}
    request._run.retry = Retry(when=options.get("countdown") or options.get("eta") or 0)


def _fixed_options(request: Context) -> dict[str, Any]:
    known = {"queue": (request.delivery_info or {}).get("routing_key"), "task_id": request.id}
    return {name: request._run.call.get(name) for name in _FIXED} | known
