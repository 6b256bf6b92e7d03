// The role `conventions`: the cases of test_conventions.py. Prints their spans as the SDK has exported them.

import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { context, propagation } from "@opentelemetry/api";
import { open, text } from "@ponos/ponos";
import * as otel from "@ponos/ponos/otel";
import { exporter, provider } from "./exporter.mjs";

const GIVEN = { traceparent: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01" };
const SPANS = 31;
const KINDS = ["internal", "server", "client", "producer", "consumer"];

const client = await open("memory://");
const nothing = () => {};

async function work(job, { signal }) {
  if (job.payload === "fail") throw new RangeError("no answer");
  if (job.payload === "sleep") await job.sleep("nap", 3_600_000);
  if (job.payload === "steps") {
    await job.once("reserve", () => "reserved");
    await job.once("charge", () => Promise.reject(new Error("declined"))).catch(nothing);
  }
  if (job.payload === "give up") job.giveUp("no stock");
  if (job.payload === "hang" && !signal.aborted) await once(signal, "abort");
  signal.throwIfAborted();
}

async function pool(name) {
  const traced = otel.instrument(await client.pool(name, { codec: text }));
  await traced.work({ work }, { onError: nothing });
  return traced;
}

await (await pool("plain")).enqueue("work", "");
await (await pool("given")).enqueue("work", "fail", { retries: 0, headers: GIVEN });
await (await pool("many")).enqueueMany("work", ["", ""], { headers: new Map(Object.entries(GIVEN)) });
await (await pool("then")).enqueueBatchWith("work", ["", ""], "work", "", { thenPriority: 1 });
await (await pool("sleeps")).enqueue("work", "sleep");
await (await pool("late")).enqueue("work", "hang", { retries: 0, timeLimitMs: 50 });
await (await pool("steps")).enqueue("work", "steps");
await (await pool("dead")).enqueue("work", "give up");
await (await pool("refused")).enqueue("", "").catch(nothing);

const served = await client.stream("served", { codec: text });
await served.serve("billing", (event) => otel.process(served, event, nothing));
await otel.sendWith(served, GIVEN, (headers) => served.publish("placed", "", { headers }));

const batch = await client.stream("batch", { codec: text });
const sink = await batch.sink("billing");
const given = [GIVEN, { traceparent: Buffer.from("broken") }];
const messages = given.map((headers) => ({ topic: "placed", payload: "", headers }));
await otel.sendBatch(batch, messages, (traced) => batch.publishBatch(traced));
for (const _ of given) await otel.process(batch, (await sink.next()).value, nothing);

const read = await client.stream("read", { codec: text });
const baggage = propagation.createBaggage({ of: { value: "process" } });
await context.with(propagation.setBaggage(context.active(), baggage), () =>
  otel.sendWith(read, { baggage: "of=caller" }, (headers) => read.publish("placed", "", { headers })),
);
const reader = await read.reader({ from: "first" });
const { value: event } = await reader.next();
assert.equal(event.header("baggage"), "of=caller");
await provider.getTracer("shop").startActiveSpan("around read", async (span) => {
  await otel.process(read, event, nothing);
  span.end();
});

const unpublished = await client.stream("unpublished", { codec: text });
await otel.send(unpublished, (headers) => unpublished.publish("no topic", "", { headers })).catch(nothing);

while (exporter.getFinishedSpans().length < SPANS) await setTimeout(5);
await client.close();
for (const span of exporter.getFinishedSpans()) {
  const printed = {
    name: span.name,
    kind: KINDS[span.kind],
    id: span.spanContext().spanId,
    parent: span.parentSpanContext?.spanId,
    links: span.links.map((link) => link.context.spanId),
    attributes: span.attributes,
    failed: span.status.code !== 0,
  };
  console.log(JSON.stringify(printed));
}
