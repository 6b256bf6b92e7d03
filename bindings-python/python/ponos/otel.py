"""OpenTelemetry spans for tasks and events. It needs `opentelemetry-api`: install `ponos[otel]`.

The context travels in headers, written by the global propagator, so a trace continues in any language.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import Any, Protocol, TypeVar, cast, overload

from opentelemetry import context, propagate, trace
from opentelemetry.context import Context
from opentelemetry.trace import Link, Span, SpanKind, StatusCode

from . import App, Enqueue, Job, Message, Middleware, StreamEvent, __version__, cancellation
from .encode import Headers
from .error import PonosError
from .errors import SuspendedError
from .hosting import is_suspended, kept_result
from .once import around_steps
from .outcomes import failure_of_return

__all__ = ["instrument", "process", "send", "send_batch"]

P = TypeVar("P")
V = TypeVar("V")

_tracer = trace.get_tracer("ponos", __version__)

#: The key of a handler's job in its context. The spans within the handler ask that job whether it is suspended.
_JOB = context.create_key("ponos.job")


class _Stream(Protocol):
    @property
    def name(self) -> str: ...


def instrument(pool: P, *, name_by_kind: bool = False) -> P:
    """Gives each enqueue, handler and step a span. An `App` is changed; of a pool, use the one that is returned.

    Args:
        name_by_kind: The name of a span has the kind of its task, as in `process send`. Default: it has the name of the pool.
    """
    middleware, name = (
        (pool.middleware, pool.pool) if isinstance(pool, App) else (Middleware(), cast(Any, pool).name)
    )

    @middleware.around_enqueue
    def enqueue(call: Enqueue) -> Iterator[None]:
        # The runs of a schedule do not belong to the request that has declared it.
        if call.method == "schedule":
            yield
            return
        given = call.options.get("headers")
        with _send(name, len(call.payloads), [given], {"messaging.ponos.kind": call.kind}) as [headers]:
            if name_by_kind:
                trace.get_current_span().update_name(f"send {call.kind}")
            call.options["headers"] = headers
            yield

    @middleware.around_handler
    def handle(job: Job[Any]) -> Iterator[None]:
        about = {
            "messaging.message.id": job.id,
            "messaging.ponos.kind": job.kind,
            "messaging.ponos.attempt": job.attempt,
        }
        creation = context.set_value(_JOB, job, _extract(job.headers))
        with _process(name, creation, about) as span, _step_spans():
            if name_by_kind:
                span.update_name(f"process {job.kind}")
            yield
            if (failure := failure_of_return(job, kept_result())) is not None:
                _fail(span, "task_failed", failure)

    return pool if isinstance(pool, App) else middleware.wrap(pool)


@overload
def send(stream: _Stream) -> AbstractContextManager[dict[str, str]]: ...
@overload
def send(stream: _Stream, headers: Headers | None) -> AbstractContextManager[Headers]: ...
def send(stream: _Stream, headers: Headers | None = None) -> AbstractContextManager[Headers]:
    """A span for a publish. It gives `headers` with a trace context: their own, or else that of the span."""
    return _send_one(stream.name, headers)


@contextmanager
def send_batch(stream: _Stream, messages: Iterable[Message[V]]) -> Iterator[list[Message[V]]]:
    """A span for `publish_batch`. It gives the messages, each with a trace context: its own, or else that of the span."""
    batch = list(messages)
    with _send(stream.name, len(batch), [message.headers for message in batch], {}) as traced:
        yield [replace(message, headers=headers) for message, headers in zip(batch, traced, strict=True)]


def process(stream: _Stream, event: StreamEvent[Any]) -> AbstractContextManager[Span]:
    """A span for the work on an event, in the trace of its publisher."""
    about = {"messaging.message.id": event.id}
    if group := getattr(event, "_group", None):
        about["messaging.consumer.group.name"] = group
    return _process(stream.name, _extract(event.headers), about)


@contextmanager
def _send_one(name: str, headers: Headers | None) -> Iterator[Headers]:
    with _send(name, 1, [headers], {}) as [traced]:
        yield traced


@contextmanager
def _send(
    name: str, count: int, given: Sequence[Headers | None], about: Mapping[str, Any]
) -> Iterator[list[Headers]]:
    """The span of `count` messages. It links to the headers that have a context, and writes its own into the others."""
    copies = [dict(headers or {}) for headers in given]
    found = [_link(_extract(headers)) for headers in copies]
    # Only a span whose context travels with a message is a producer.
    kind = SpanKind.CLIENT if all(found) else SpanKind.PRODUCER
    if count != 1:
        about = {**about, "messaging.batch.message_count": count}
    with _span("send", kind, name, found, about):
        yield [headers if link else _inject(headers) for headers, link in zip(copies, found, strict=True)]


@contextmanager
def _process(name: str, creation: Context, about: Mapping[str, Any]) -> Iterator[Span]:
    # The current span is not the parent, so a link keeps the way to it.
    links = [_link(creation), _link(context.get_current())]
    token = context.attach(creation)
    try:
        with _span("process", SpanKind.CONSUMER, name, links, about) as span:
            yield span
    finally:
        context.detach(token)


@contextmanager
def _span(
    operation: str, kind: SpanKind, name: str, links: Iterable[Link | None], about: Mapping[str, Any]
) -> Iterator[Span]:
    attributes = {
        "messaging.system": "ponos",
        "messaging.operation.name": operation,
        "messaging.operation.type": operation,
        "messaging.destination.name": name,
        **about,
    }
    with _recorded(f"{operation} {name}", kind, attributes, [link for link in links if link]) as span:
        yield span


@contextmanager
def _step_spans() -> Iterator[None]:
    outer = around_steps.get()
    around_steps.set(
        lambda name: _recorded(f"step {name}", SpanKind.INTERNAL, {"messaging.ponos.step": name}, [])
    )
    try:
        yield
    finally:
        around_steps.set(outer)  # `reset` would fail if the handler has gone on in another context


@contextmanager
def _recorded(
    name: str, kind: SpanKind, attributes: Mapping[str, Any], links: Sequence[Link]
) -> Iterator[Span]:
    with _tracer.start_as_current_span(
        name,
        kind=kind,
        attributes=attributes,
        links=links,
        # OpenTelemetry would miss a cancellation, which is how a time limit ends a handler.
        record_exception=False,
        set_status_on_exception=False,
    ) as span:
        try:
            yield span
        except BaseException as error:
            if _is_failure(error):
                span.record_exception(error)
                _fail(span, _error_type(error), str(error))
            raise


def _fail(span: Span, error_type: str, message: str) -> None:
    span.set_attribute("error.type", error_type)
    span.set_status(StatusCode.ERROR, message)


def _is_failure(error: BaseException) -> bool:
    """A task that waits has not failed, nor has a generator that is closed."""
    if isinstance(error, (SuspendedError, GeneratorExit)):
        return False
    job = cast("Job[Any] | None", context.get_value(_JOB))
    if job is None:
        return True
    # A child process cannot ask the core. There a suspended run looks fenced.
    return not is_suspended(job) if hasattr(job, "_ask") else cancellation() != "fenced"


def _error_type(error: BaseException) -> str:
    if isinstance(error, PonosError):
        return error.kind
    of = type(error)
    return f"{of.__module__}.{of.__qualname__}".removeprefix("builtins.")


def _link(to: Context) -> Link | None:
    span = trace.get_current_span(to).get_span_context()
    return Link(span) if span.is_valid else None


def _extract(headers: Headers) -> Context:
    carrier = {name: _text(value) for name, value in headers.items()}
    # From an empty context: work without a trace does not join that in which the worker was started.
    return propagate.extract(carrier, Context())


def _text(value: object) -> str:
    """A value of a wrong type is left to the call, whose error says what is wrong."""
    is_binary = isinstance(value, (bytes, bytearray, memoryview))
    return str(cast(bytes, value), errors="replace") if is_binary else str(value)


def _inject(headers: Headers) -> Headers:
    """Adds the current context. The caller's baggage needs no span, so it stays."""
    carrier: dict[str, str] = {}
    propagate.inject(carrier)
    if "baggage" in headers:
        carrier.pop("baggage", None)
    return {**headers, **carrier}
