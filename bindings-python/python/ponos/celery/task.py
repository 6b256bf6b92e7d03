"""The class of tasks."""

from __future__ import annotations

import inspect
import random
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import TYPE_CHECKING, Any
from uuid import uuid4

from . import payloads
from .attempt import run_eagerly
from .calls import check_options
from .canvas import Signature, signature
from .current import current
from .exceptions import Ignore, MaxRetriesExceededError, Retry
from .refusals import refuse, refuse_attribute
from .request import Context, attempt_by_id, innermost, pop, push, request_of, serving
from .result import AsyncResult, EagerResult, report
from .retrying import check_retry_options, is_retry_of, send_retry

#: The options that `apply_async` also takes by position. An override may pass them on like that.
_POSITIONAL = ("task_id", "producer", "link", "link_error", "shadow")


def uuid() -> str:
    """A new id for a task."""
    return str(uuid4())


class Task:
    """What `@app.task` and `@shared_task` make of a function. A subclass can be the `base` of tasks, with options and hooks."""

    name: str = ""
    """Default: the module and the name of its function."""
    queue: str | None = None
    """Default: as the setting `task_routes` says, or `task_default_queue`."""
    ignore_result: bool | None = None
    """Whether its result is dropped. Default: the setting `task_ignore_result`."""
    track_started: bool = False
    """Whether its state is `STARTED` while it runs."""
    time_limit: float | None = None
    """After so many seconds its process is killed. Default: the setting `task_time_limit`."""
    expires: float | datetime | None = None
    """The default of `apply_async`."""
    typing: bool = True
    """Whether `apply_async` checks the arguments against the function's signature."""
    max_retries: int | None = 3
    """How often `retry` has it run again. `None` is no limit."""
    default_retry_delay: float = 180
    """The pause before a retry, in seconds."""
    autoretry_for: Sequence[type[BaseException]] = ()
    """The exceptions that call `retry`."""
    dont_autoretry_for: Sequence[type[BaseException]] = ()
    """Those among them that do not."""
    retry_kwargs: Mapping[str, Any] | None = None
    """What `autoretry_for` gives to `retry`."""
    retry_backoff: bool | float = False
    """The first pause of `autoretry_for`, in seconds. It doubles with each retry."""
    retry_backoff_max: float = 600
    """The longest such pause, in seconds."""
    retry_jitter: bool = True
    """Whether such a pause is a random part of its length."""
    run: Callable[..., Any]
    """Its function."""
    MaxRetriesExceededError = MaxRetriesExceededError
    """That of `exceptions`."""

    _app: Any = None

    @property
    def app(self) -> Any:
        """Its app."""
        return self._app or current.app()

    @property
    def request(self) -> Context:
        """The call that runs."""
        return request_of(self)

    def push_request(self, **fields: Any) -> None:
        """Sets `request`, for a test that calls the task or its `run` itself."""
        push(self, self.request._with(**fields))

    def pop_request(self) -> None:
        """Undoes `push_request`."""
        pop(self)

    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        """Runs the function here."""
        request = self.request
        # An attempt calls this too, because a base may override it.
        if not request._awaits_call:
            request = request._with(args=args, kwargs=kwargs, task=self.name)
        request._awaits_call = False
        with serving(self, request):
            try:
                return self.run(*args, **kwargs)
            except Retry, Ignore:
                raise
            except tuple(self.dont_autoretry_for):
                raise
            except tuple(self.autoretry_for) as error:
                raise self.retry(exc=error, **self._options_of_autoretry())  # noqa: B904 (it may be that error)

    def _options_of_autoretry(self) -> dict[str, Any]:
        options = dict(self.retry_kwargs or {})
        if self.request._run.max_retries is not None:
            options["max_retries"] = self.request._run.max_retries
        if self.retry_backoff:
            pause = min(int(self.retry_backoff_max), max(1, int(self.retry_backoff)) << self.request.retries)
            options["countdown"] = random.randrange(pause + 1) if self.retry_jitter else pause
        return options

    def delay(self, /, *args: Any, **kwargs: Any) -> AsyncResult:
        """Adds a task with these arguments."""
        return self.apply_async(args, kwargs)

    def apply_async(
        self,
        args: Sequence[Any] | None = None,
        kwargs: Mapping[str, Any] | None = None,
        *more: Any,
        **options: Any,
    ) -> AsyncResult:
        """Adds a task. `Celery.send_task` lists the options.

        Errors: `TypeError` for arguments that the function does not take; those of `Celery.send_task`.
        """
        args, kwargs = args or (), kwargs or {}
        options |= dict(zip(_POSITIONAL[: len(more)], more, strict=True))
        if self.typing:
            inspect.signature(self.run, follow_wrapped=False).bind(*args, **kwargs)
        if not self.app.conf.task_always_eager or is_retry_of(self.request, options):
            sent: AsyncResult = self.app.send_task(self.name, args, kwargs, **options)
            return sent
        args, kwargs = payloads.read(payloads.write([args, kwargs]))
        return self.apply(args, kwargs, **options)

    def delay_on_commit(self, /, *args: Any, **kwargs: Any) -> None:
        """As `delay`, when Django's transaction commits."""
        self.apply_async_on_commit(args, kwargs)

    def apply_async_on_commit(self, *args: Any, **options: Any) -> None:
        """As `apply_async`, when Django's transaction commits."""
        from django.db import transaction  # which only such a project has

        transaction.on_commit(partial(self.apply_async, *args, **options))

    def apply(
        self,
        args: Sequence[Any] | None = None,
        kwargs: Mapping[str, Any] | None = None,
        *,
        task_id: str | None = None,
        headers: Mapping[str, Any] | None = None,
        retries: int = 0,
        throw: bool | None = None,
        **options: Any,
    ) -> EagerResult:
        """Runs the task here, with its hooks. Its retries follow at once. The options of `apply_async` have no effect.

        Args:
            task_id: Its id. Default: a new UUID.
            headers: Those of its request.
            retries: How many retries it has had.
            throw: Whether this call raises its exception. Default: the setting `task_eager_propagates`.
        """
        check_options(options)
        request = Context(task_id or uuid(), args or (), kwargs or {}, retries, self.name, headers)
        parent = innermost()
        request.parent_id, request.root_id = parent.id, parent.root_id or request.id
        request.is_eager = True
        request.delivery_info = {"is_eager": True}
        throws = self.app.conf.task_eager_propagates if throw is None else throw
        return run_eagerly(self, request, throws=throws)

    def retry(
        self,
        args: Sequence[Any] | None = None,
        kwargs: Mapping[str, Any] | None = None,
        exc: BaseException | None = None,
        throw: bool = True,
        eta: datetime | None = None,
        countdown: float | None = None,
        max_retries: int | None = None,
        **options: Any,
    ) -> Retry:
        """Has the task run again, and raises `Retry`. If its retries are used up, it raises `exc` or `MaxRetriesExceededError`.

        Errors: `Unsupported` for any further option of `apply_async` but `headers`.
        """
        check_retry_options(options)
        request = self.request
        if request.called_directly:
            raise exc or Retry("the task was called directly, so it cannot be retried")
        request._run.max_retries = max_retries
        limit = self.max_retries if max_retries is None else max_retries
        if limit is not None and request.retries >= limit:
            raise exc or MaxRetriesExceededError(f"{self.name} has used its {limit} retries")
        if not eta and countdown is None:
            countdown = self.default_retry_delay
        args = request.args if args is None else args
        kwargs = request.kwargs if kwargs is None else kwargs
        retry = Retry(exc=exc, when=eta or countdown)
        send_retry(self, request, args, kwargs, retry, countdown=countdown, eta=eta, **options)
        if throw:
            raise retry
        return retry

    def update_state(
        self, task_id: str | None = None, state: str | None = None, meta: object = None, **options: object
    ) -> None:
        """Gives the running task a state of its own, until this attempt ends. Another thread names it by its `task_id`."""
        for name in options:
            refuse(f"update_state with {name}", name)
        is_own = task_id is None or task_id == self.request.id
        request = self.request if is_own else attempt_by_id(self.app, str(task_id))
        if request is None:
            refuse("update_state of another task", "update_state")
        if request.job is not None:
            if request._run.outcome is not None:
                refuse("update_state in a hook after the function", "update_state")
            request._run.own_state = {"state": state, "meta": payloads.write(meta)}
            report(request.job, **request._run.own_state)

    def s(self, /, *args: Any, **kwargs: Any) -> Signature:
        """The signature of a call."""
        return Signature(self, args, kwargs)

    def si(self, /, *args: Any, **kwargs: Any) -> Signature:
        """A signature that takes no further arguments."""
        return Signature(self, args, kwargs, immutable=True)

    def signature(
        self,
        args: Sequence[Any] = (),
        kwargs: Mapping[str, Any] | None = None,
        options: Mapping[str, Any] | None = None,
        **more: Any,
    ) -> Signature:
        """The signature of a call with options."""
        return signature(self, args, kwargs, options, **more)

    def AsyncResult(self, task_id: object) -> AsyncResult:
        """The result of a call, by its id."""
        return AsyncResult(task_id, app=self.app)

    def before_start(self, task_id: Any, args: Any, kwargs: Any) -> None:
        """A hook before each attempt."""

    def on_success(self, retval: Any, task_id: Any, args: Any, kwargs: Any) -> None:
        """A hook after the function has returned."""

    def on_retry(self, exc: Any, task_id: Any, args: Any, kwargs: Any, einfo: Any) -> None:
        """A hook after an attempt that is retried."""

    def on_failure(self, exc: Any, task_id: Any, args: Any, kwargs: Any, einfo: Any) -> None:
        """A hook after an exception that is not retried."""

    def after_return(
        self, status: Any, retval: Any, task_id: Any, args: Any, kwargs: Any, einfo: Any
    ) -> None:
        """A hook after `on_success` or `on_failure`."""

    def __repr__(self) -> str:
        return f"<@task: {self.name}>"

    if not TYPE_CHECKING:  # a type checker still finds misspelt names

        def __setattr__(self, name, value):
            if name in ("priority", "rate_limit", "soft_time_limit") and value is not None:
                refuse_attribute("Task", name)
            super().__setattr__(name, value)

        def __getattr__(self, name):
            refuse_attribute("Task", name)
