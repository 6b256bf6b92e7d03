// The spans of a pool have the names that were asked for, and the outcome that the pool stores.
// It has a folder of its own because it needs the SDK, which the installed package is tested without.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { SpanStatusCode } from "@opentelemetry/api";
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
import { json, open } from "@ponos/ponos";
import { instrument } from "@ponos/ponos/otel";

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();

function raise(error) {
  throw error;
}

/** Runs a task to its end. Returns its state, and a function that finds spans by name. `outer` is middleware around the spans. */
async function traced(mail, { options, outer, ...taskOptions } = {}) {
  exporter.reset();
  const client = await open("memory://");
  const pool = await client.pool("shop", { codec: json() });
  if (outer) pool.use({ handle: outer });
  instrument(pool, options);
  await pool.work({ mail }, { onError: () => {} });
  const task = await pool.enqueue("mail", null, { retries: 0, ...taskOptions });
  await task.result().catch(() => {});
  const { state } = await task.info();
  await client.close();
  return { state, named: (name) => exporter.getFinishedSpans().filter((span) => span.name === name) };
}

const hasFailed = (span) => span.status.code === SpanStatusCode.ERROR;

for (const [options, title] of [
  [undefined, "shop"],
  [{ nameByKind: true }, "mail"],
]) {
  test(`with the options ${JSON.stringify(options)}, spans are named after "${title}"`, async () => {
    const { named } = await traced(() => {}, { options });
    const spans = [...named(`send ${title}`), ...named(`process ${title}`)];
    assert.deepEqual(
      spans.map((span) => span.attributes["messaging.destination.name"]),
      ["shop", "shop"],
    );
  });
}

for (const [what, handler, options, message] of [
  ["throws", () => raise(new Error("busy")), {}, /busy/],
  ["gives up", (job) => job.giveUp("no such address"), {}, /no such address/],
  [
    "returns after its time limit",
    (_job, { signal }) => once(signal, "abort").then(() => {}),
    { timeLimitMs: 20 },
    /time limit/,
  ],
  ["returns what cannot be encoded", () => 1n, {}, /cannot be encoded/],
  ["returns too much", () => "x".repeat(16 << 20), {}, /max_value/],
  [
    "is failed by outer middleware",
    () => {},
    { outer: (_job, next) => next().then(() => raise(new Error("late"))) },
    /late/,
  ],
]) {
  test(`the span of a handler that ${what} has the error`, async () => {
    const { state, named } = await traced(handler, options);
    const spans = named("process shop");
    assert.deepEqual([state, spans.map(hasFailed)], ["dead", [true]]);
    assert.match(spans[0].status.message, message);
  });
}

for (const [what, handler, options] of [
  ["returns what nobody gets", () => 1n, { keepResult: false }],
  ["returns what outer middleware converts", () => 1n, { outer: (_job, next) => next().then(String) }],
  [
    "throws what outer middleware catches",
    () => raise("busy"),
    { outer: (_job, next) => next().catch(String) },
  ],
]) {
  test(`the span of a handler that ${what} has no error`, async () => {
    const { state, named } = await traced(handler, options);
    assert.deepEqual([state, named("process shop").map(hasFailed)], ["done", [false]]);
  });
}

test("a result is encoded once", async () => {
  let calls = 0;
  await traced(() => ({ toJSON: () => ++calls }));
  const whenTraced = calls;
  calls = 0;
  json().encode({ toJSON: () => ++calls });
  assert.equal(whenTraced, calls);
});

test("each try of a step has a span below that of its handler, and a replay has none", async () => {
  let tries = 0;
  const { state, named } = await traced(async (job) => {
    const charge = () => (++tries === 1 ? raise(new Error("busy")) : "paid");
    await job.once("charge", charge, { retries: 1, retryAfterMs: 0 });
    await job.sleep("nap", 300);
  });
  const [steps, runs] = [named("step charge"), named("process shop")];
  assert.deepEqual([state, steps.map(hasFailed), runs.some(hasFailed)], ["done", [true, false], false]);
  const parents = runs.map((span) => span.spanContext().spanId);
  assert(steps.every((span) => parents.includes(span.parentSpanContext.spanId)));
});

for (const [what, step, options] of [
  ["runs into its timeout", () => new Promise(() => {}), { timeoutMs: 20 }],
  ["returns what cannot be encoded", () => 1n, {}],
]) {
  test(`the span of a step that ${what} has an error`, async () => {
    const { state, named } = await traced((job) => job.once("charge", step, { retries: 0, ...options }));
    assert.deepEqual([state, named("step charge").map(hasFailed)], ["dead", [true]]);
  });
}
