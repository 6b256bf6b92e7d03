"""One trace through three languages, read from the exporters of their SDKs."""

import json
import shutil
import subprocess
from pathlib import Path

import ponos
import ponos.sync
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from ponos import otel
from ponos_testing.paths import INSTALLED
from ponos_testing.workers import WORKER_SOURCES

HERE = Path(__file__).parent


def node_command(folder, role):
    """Puts the worker and the installed package beside the SDK. The tests of the package itself run without that."""
    modules = folder / "node_modules"
    shutil.copytree(INSTALLED / "node/node_modules/@ponos", modules / "@ponos")
    (modules / "@opentelemetry").symlink_to(HERE.parents[2] / "bindings-node/node_modules/@opentelemetry")
    shutil.copytree(WORKER_SOURCES / "node", folder / "worker")
    return ["node", folder / "worker/main.mjs", role]


def as_printed(span):
    parent = span.parent and f"{span.parent.span_id:016x}"
    return {
        "name": span.name,
        "trace": f"{span.context.trace_id:032x}",
        "id": f"{span.context.span_id:016x}",
        "parent": parent,
    }


def test_a_trace_follows_a_request_of_python_through_handlers_in_node_and_go(redis, tmp_path):
    exporter, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    trace.set_tracer_provider(provider)
    with ponos.sync.open(redis.url) as client:
        mails = otel.instrument(client.pool("mails", codec=ponos.text))
        with trace.get_tracer("shop").start_as_current_span("POST /orders"):
            task = mails.enqueue("send", "ann", headers={"own": "of python"}, retry_after=0.01)
            mails.schedule("daily", "report", "", every=86_400)
        with subprocess.Popen(
            [*node_command(tmp_path, "traces"), redis.url], stdout=subprocess.PIPE, text=True
        ) as node:
            try:
                task.result(timeout=120)
                archive = mails.task(mails.find(kind="archive").tasks[0].id)
                mails.work({"archive": lambda job: job.header("own")})
                assert archive.result(timeout=60) == "of node"
                mails.shutdown()
                printed = node.communicate(timeout=60)[0]
            finally:
                node.kill()
        printed += subprocess.check_output(
            ["go", "run", ".", "traces", redis.url], cwd=HERE / "go", text=True, timeout=900
        )
        billed = client.stream("billed", codec=ponos.text)
        event = next(iter(billed.reader(from_="first")))
        with otel.process(billed, event), otel.send(billed) as headers:
            assert event.value == "of python"
    spans = [*map(json.loads, printed.splitlines()), *map(as_printed, exporter.get_finished_spans())]
    by_id = {span["id"]: span for span in spans}

    def path(span):
        return f"{path(by_id[span['parent']])} > {span['name']}" if span["parent"] else span["name"]

    assert len({span["trace"] for span in spans}) == 1
    in_node = "POST /orders > send mails > process mails"
    in_go = "process sent > send bills > process bills > send billed"
    last = by_id[headers["traceparent"].split("-")[2]]
    assert path(last) == f"{in_node} > send sent > {in_go} > process billed > send billed"
    paths = [path(span) for span in spans]
    assert f"{in_node} > send mails > process mails" in paths
    assert paths.count("POST /orders > send mails") == 1, "a schedule is no part of the request"
    attempts = [
        (span["attributes"]["messaging.ponos.attempt"], span.get("error"))
        for span in spans
        if path(span) == in_node
    ]
    assert attempts == [(1, "SMTP timeout"), (2, None)]
