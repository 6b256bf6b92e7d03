// What a client of a server goes through: it is lost and comes back.

import assert from "node:assert/strict";
import { on } from "node:events";
import { test } from "node:test";
import { Worker } from "node:worker_threads";
import { json, open } from "@ponos/ponos";
import { redis } from "../server.mjs";

test("a program hears that the server is lost, and that it is back", {
  timeout: 600_000,
}, async (context) => {
  const server = await redis(context);
  const client = await open(server.url);
  const statuses = client.statuses();
  assert.equal((await statuses.next()).value, "live");
  await server.kill();
  assert.equal((await statuses.next()).value, "lost");
  await server.start();
  assert.equal((await statuses.next()).value, "live");
  await client.close();
  assert.equal((await statuses.next()).value, "closed");
  assert.ok((await statuses.next()).done);
});

const BLOCKED = 9_000; // nearly twice as long as others wait for a consumer that gives no sign of life

/** Serves a group in a thread of its own, whose handler blocks the event loop there. */
const BLOCKING = `
  import { parentPort, workerData } from "node:worker_threads";
  import { json, open, setLogger } from "${import.meta.resolve("@ponos/ponos")}";

  const warnings = [];
  setLogger((record) => warnings.push(record.message), "warn");
  const client = await open(workerData.url);
  const stream = await client.stream("s", { codec: json() });
  const handler = () => {
    parentPort.postMessage("begun");
    Atomics.wait(workerData.released, 0, 0, 120_000);
  };
  const serving = await stream.serve("g", handler, { from: "first", ackWaitMs: 5_000 });
  while (serving.counts().done === 0) await new Promise((resume) => setTimeout(resume, 5));
  parentPort.postMessage({ blocked: serving.counts().blocked, warnings });
  await client.close();`;

test("a handler that blocks its event loop keeps its event, and that is told", {
  timeout: 600_000,
}, async (context) => {
  const server = await redis(context);
  const client = await open(server.url);
  const stream = await client.stream("s", { codec: json() });
  await stream.publish("t", 1);
  const released = new Int32Array(new SharedArrayBuffer(4));
  const thread = new Worker(new URL(`data:text/javascript,${encodeURIComponent(BLOCKING)}`), {
    workerData: { url: server.url, released },
  });
  const told = on(thread, "message");
  assert.equal((await told.next()).value[0], "begun");
  const signal = AbortSignal.timeout(BLOCKED);
  const other = await stream.sink("g", { ackWaitMs: 5_000, signal });
  await assert.rejects(other.next(), { name: "TimeoutError" });
  Atomics.store(released, 0, 1);
  Atomics.notify(released, 0);
  const { blocked, warnings } = (await told.next()).value[0];
  assert.equal(blocked, 1);
  assert.match(warnings.join(), /a handler blocks its event loop/);
  await client.close();
});
