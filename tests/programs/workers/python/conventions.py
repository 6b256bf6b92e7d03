"""The role `conventions`: the cases of test_conventions.py. Prints their spans as the SDK has exported them."""

import asyncio
import json
from contextlib import suppress

import ponos
from opentelemetry import baggage, context, trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from ponos import otel

GIVEN = {"traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}
SPANS = 31

exporter = InMemorySpanExporter()
provider = TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(exporter))
trace.set_tracer_provider(provider)


async def work(job: ponos.Job[str]) -> None:
    if job.payload == "fail":
        raise TimeoutError("no answer")
    if job.payload == "sleep":
        await job.sleep("nap", 3_600)
    if job.payload == "steps":
        await job.once("reserve", lambda: "reserved")
        with suppress(ZeroDivisionError):
            await job.once("charge", lambda: str(1 // 0))
    if job.payload == "give up":
        job.give_up("no stock")
    if job.payload == "hang":
        await asyncio.Event().wait()


async def tasks(client: ponos.Client) -> None:
    async def pool(name: str) -> ponos.Pool[str]:
        traced = otel.instrument(await client.pool(name, codec=ponos.text))
        await traced.work({"work": work})
        return traced

    await (await pool("plain")).enqueue("work", "")
    await (await pool("given")).enqueue("work", "fail", retries=0, headers=GIVEN)
    await (await pool("many")).enqueue_many("work", ["", ""], headers=GIVEN)
    await (await pool("then")).enqueue_batch_with("work", ["", ""], "work", "", then_priority=1)
    await (await pool("sleeps")).enqueue("work", "sleep")
    await (await pool("late")).enqueue("work", "hang", retries=0, time_limit=0.05)
    await (await pool("steps")).enqueue("work", "steps")
    await (await pool("dead")).enqueue("work", "give up")
    with suppress(ponos.InvalidError):
        await (await pool("refused")).enqueue("", "")


async def events(client: ponos.Client) -> None:
    served = await client.stream("served", codec=ponos.text)

    async def bill(event: ponos.Delivery[str]) -> None:
        with otel.process(served, event):
            pass

    await served.serve("billing", bill)
    with otel.send(served, GIVEN) as headers:
        await served.publish("placed", "", headers=headers)

    batch = await client.stream("batch", codec=ponos.text)
    sink = await batch.sink("billing")
    given = [ponos.Message("placed", "", headers=each) for each in (GIVEN, {"traceparent": b"broken"})]
    with otel.send_batch(batch, given) as messages:
        await batch.publish_batch(messages)
    for _ in given:
        with otel.process(batch, await anext(sink)):
            pass

    read = await client.stream("read", codec=ponos.text)
    context.attach(baggage.set_baggage("of", "process"))
    with otel.send(read, {"baggage": "of=caller"}) as headers:
        await read.publish("placed", "", headers=headers)
    event = await anext(await read.reader(from_="first"))
    assert event.headers["baggage"] == b"of=caller"
    with trace.get_tracer("shop").start_as_current_span("around read"), otel.process(read, event):
        pass

    unpublished = await client.stream("unpublished", codec=ponos.text)
    with suppress(ponos.InvalidError), otel.send(unpublished) as headers:
        await unpublished.publish("no topic", "", headers=headers)


async def main() -> None:
    async with await ponos.open("memory://") as client:
        await tasks(client)
        await events(client)
        while len(exporter.get_finished_spans()) < SPANS:
            await asyncio.sleep(0.005)
    for span in exporter.get_finished_spans():
        printed = {
            "name": span.name,
            "kind": span.kind.name.lower(),
            "id": f"{span.context.span_id:016x}",
            "parent": span.parent and f"{span.parent.span_id:016x}",
            "links": [f"{link.context.span_id:016x}" for link in span.links],
            "attributes": dict(span.attributes),
            "failed": not span.status.is_ok,
        }
        print(json.dumps(printed))
