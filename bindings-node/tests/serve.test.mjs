// Serving a group: what becomes of events by how their handlers end, and threads that end while handlers run.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { json, open } from "@ponos/ponos";
import { DIVISOR } from "./scale.mjs";

const client = await open("memory://serve");
let count = 0;

async function filled(events) {
  const stream = await client.stream(`s${count++}`, { codec: json() });
  await stream.publishBatch(Array.from({ length: events }, (_, payload) => ({ topic: "t", payload })));
  return stream;
}

async function becomes(wanted) {
  for (const end = Date.now() + 20_000; !(await wanted()); await pause(2))
    assert.ok(Date.now() < end, `never: ${wanted}`);
}

const settled = (stream) => async () =>
  (await stream.info()).groups.every(({ lag, pending }) => lag + pending === 0);

test("no more handlers run at once than allowed, and what they return does not matter", async () => {
  const stream = await filled(60);
  let [running, most] = [0, 0];
  const seen = new Set();
  const handler = async (event) => {
    most = Math.max(most, ++running);
    seen.add(event.value);
    await pause(1);
    running--;
    return { any: "thing" };
  };
  const serving = await stream.serve("g", handler, { from: "first", concurrency: 3 });
  await becomes(() => serving.counts().done >= 30);
  assert.equal(most, 3);
  serving.setConcurrency(7);
  await becomes(() => serving.counts().done === 60);
  assert.ok(most > 3 && most <= 7, `${most} at once`);
  assert.equal(seen.size, 60);
  await serving.close();
  await serving.close();
  assert.ok(await settled(stream)());
  const plain = await stream.serve("plain", (event) => seen.delete(event.value), { from: "first" });
  await becomes(() => seen.size === 0);
  await plain.close();
});

test("who fails is told, and the event comes again", async () => {
  const stream = await filled(2);
  const told = [];
  const handler = ({ value, count }) => {
    if (value === 1 && count < 3) throw new Error("not yet");
  };
  const onError = (error, event) => {
    told.push(`${error.message} ${event.value}`);
    throw error; // its own fault, which ends nothing
  };
  const [printed, print] = [[], console.error];
  console.error = (...all) => printed.push(all);
  try {
    const serving = await stream.serve("g", handler, { from: "first", backoffMs: [5], onError });
    await becomes(() => serving.counts().done === 2);
    await serving[Symbol.asyncDispose]();
    assert.deepEqual(told, ["not yet 1", "not yet 1"]);
    await stream.serve("loud", handler, { from: "first" });
    await becomes(() => printed.length === 4);
    assert.match(String(printed.at(-1)), /the handler of \d+-2 failed:,Error: not yet/);
  } finally {
    console.error = print;
  }
});

test("a handler whose time is over has its signal fired, and one that does not care is not waited for", async () => {
  const stream = await filled(2);
  const reasons = [];
  const handler = (event, { signal }) => {
    assert.equal(signal.aborted, false);
    return new Promise((_, reject) => {
      signal.addEventListener("abort", () => {
        reasons.push(signal.reason);
        if (event.value === 0) reject(signal.reason);
      });
    });
  };
  const options = { from: "first", graceMs: 20, onError: assert.fail };
  const serving = await stream.serve("g", handler, options);
  await becomes(() => serving.counts().running === 2);
  // This one closes earlier, so its time would be over first if both had the default grace.
  const held = [];
  const hold = (_, { signal }) => new Promise((finish) => held.push({ signal, finish }));
  const patient = await stream.serve("patient", hold, { from: "first", graceMs: 600_000 });
  await becomes(() => held.length === 2);
  const patientClosed = patient.close();
  await serving.close();
  for (const { signal, finish } of held) {
    assert.equal(signal.aborted, false);
    finish();
  }
  await patientClosed;
  assert.equal(reasons.length, 2);
  assert.equal(reasons[0].kind, "closed");
  const { running, failed, abandoned } = serving.counts();
  assert.deepEqual({ running, failed, abandoned }, { running: 0, failed: 1, abandoned: 1 });
});

test("a signal closes it, and what is no handler is refused", async () => {
  const stream = await client.stream("signalled", { codec: json() });
  const stop = new AbortController();
  const serving = await stream.serve("g", () => {}, { signal: stop.signal });
  await stream.publish("t", 1);
  await becomes(() => serving.counts().done === 1);
  stop.abort();
  await serving.ended();
  await assert.rejects(stream.serve("g", "bill"), /a handler is a function, not 'bill'/);
  await assert.rejects(
    stream.serve("g", () => {}, { acks: 1 }),
    /unknown option "acks"/,
  );
  await assert.rejects(
    stream.serve("g", () => {}, { concurrency: 0 }),
    { kind: "invalid" },
  );
});

test("threads are terminated while handlers run", { timeout: 600_000 }, async () => {
  const program = `
    const { open, json } = await import("${import.meta.resolve("@ponos/ponos")}");
    const { parentPort, threadId } = await import("node:worker_threads");
    const client = await open("memory://terminated");
    const stream = await client.stream("s" + threadId, { codec: json() });
    await stream.serve("slow", () => new Promise(() => {}));
    await stream.serve("quick", async (event) => {
      await stream.publish("t", event.value);
      parentPort.postMessage("busy");
    });
    await stream.publishBatch(Array.from({ length: 50 }, (_, payload) => ({ topic: "t", payload })));`;
  for (let round = 0; round < 50 / DIVISOR; round++) {
    const source = new URL(`data:text/javascript,${encodeURIComponent(program)}`);
    const worker = new Worker(source);
    await new Promise((resolve, reject) => worker.once("message", resolve).once("error", reject));
    await worker.terminate();
  }
});

test("a context has a signal of its own, which a copy, a child or a proxy of it has too", async () => {
  const stream = await filled(2);
  const contexts = [];
  const serving = await stream.serve("g", (_, context) => contexts.push(context), { from: "first" });
  await becomes(() => contexts.length === 2);
  await serving.close();
  const [context, other] = contexts;
  assert.ok(context.signal instanceof AbortSignal);
  assert.notEqual(context.signal, other.signal);
  assert.deepEqual(Reflect.ownKeys({ ...context }), ["signal"]);
  for (const derived of [{ ...context }, Object.create(context), new Proxy(context, {})])
    assert.equal(derived.signal, context.signal);
});

test.after(() => client.close());
