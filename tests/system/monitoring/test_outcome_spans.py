"""In Python, a span has the outcome that the pool stores, and steps have spans."""

import time

import ponos.sync
import pytest
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from ponos import otel
from ponos_testing.waiting import until

pytestmark = pytest.mark.tier("ci")


def outlasts_its_limit(job):
    while job.stop_reason is None:
        time.sleep(0.005)


@pytest.fixture
def spans_of(monkeypatch):
    exporter, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    monkeypatch.setattr(otel, "_tracer", provider.get_tracer("ponos"))

    def spans_of(handler, runs=1, **options):
        def named(name):
            return [span for span in exporter.get_finished_spans() if span.name == name]

        with ponos.sync.open("memory://") as client:
            pool = otel.instrument(client.pool("traced", codec=ponos.json), name_by_kind=True)
            with pool.work({"work": handler}):
                task = pool.enqueue("work", 0, **options)
                until(lambda: len(named("process work")) == runs and task.info().state in ("done", "dead"))
                return task.info(), named

    return spans_of


@pytest.mark.parametrize(
    ("handler", "options", "state"),
    [
        (lambda job: job.give_up("no stock"), {}, "dead"),
        (lambda job: object(), {}, "dead"),
        (lambda job: "x" * 2**21, {}, "dead"),
        (outlasts_its_limit, {"time_limit": 0.01, "retries": 0}, "dead"),
        (lambda job: object(), {"keep_result": False}, "done"),
    ],
)
def test_a_handler_that_returns_has_the_stored_outcome(spans_of, handler, options, state):
    info, named = spans_of(handler, **options)
    [span] = named("process work")
    assert (info.state, span.status.description) == (state, info.error)
    assert span.attributes.get("error.type") == ("task_failed" if state == "dead" else None)
    assert len(named("send work")) == 1


def test_each_try_of_a_step_has_a_span_and_a_replay_has_none(spans_of):
    def work(job):
        job.once("reserve", lambda: 1)
        job.once("charge", lambda: 1 / (job.attempt - 1))

    _, named = spans_of(work, runs=2, retry_after=0.001)
    runs = [span.context.span_id for span in named("process work")]
    assert [span.parent.span_id for span in named("step reserve")] == runs[:1]
    assert [(span.parent.span_id, span.attributes.get("error.type")) for span in named("step charge")] == [
        (runs[0], "ZeroDivisionError"),
        (runs[1], None),
    ]
