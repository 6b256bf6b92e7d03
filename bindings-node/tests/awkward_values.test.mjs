// The table of values that the tests of all languages share, through the calls that carry a value.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { exactJson, joinRing, json, open, SignalKind, TaskKind, typedJson } from "@ponos/ponos";
import { ROOT } from "./tree.mjs";

const HANG_MS = 300_000;
const LIMIT = { timeout: HANG_MS };
const exact = exactJson();
const TABLE = Object.entries(exact.decode(readFileSync(join(ROOT, "tests/vectors/values.json"), "utf8")));

// It cannot read a value that has passed it by.
const flip = (bytes) => Buffer.from(bytes).map((byte) => byte ^ 0xa5);
const cipher = {
  name: "cipher",
  encode: (value) => flip(exact.encode(value)),
  decode: (bytes) => exact.decode(flip(bytes).toString()),
};
const CODECS = Object.entries({ exact, typed: typedJson((plain) => plain), cipher });

async function opened(context) {
  const client = await open("memory://?timeout=10m");
  context.after(() => client.close());
  return client;
}

/** Returns what has arrived, by call. */
async function passThroughPool(pool, value) {
  const arrived = {};
  const echo = new TaskKind("echo");
  const signal = new SignalKind("signal");
  let giveToken;
  const token = new Promise((resolve) => {
    giveToken = resolve;
  });
  const worker = await pool.work({
    ...echo.handler((payload) => payload),
    async flow(job) {
      [arrived.results] = await job.results();
      arrived.once = await job.once("once", () => value);
      await job.remember("cursor", value);
      arrived.recall = job.recall("cursor");
      arrived.signal = await signal.wait(job);
      arrived.call = await echo.call(job, "child", value);
      for (const call of ["enqueueAndNotify", "notify", "ask"]) arrived[call] = await job.nextMessage("box");
      job.answerTo("box", value);
      return job.payload;
    },
    async resident(job) {
      arrived.dispatch = job.payload;
      for await (const message of job) {
        job.keep(message);
        job.answer(job.kept);
      }
    },
    again: (job) => (job.payload === "other" ? job.again(value) : job.payload),
    open: (job) => giveToken(job.leaveOpen(HANG_MS)),
  });
  const { tasks } = await pool.enqueueMany("echo", [value]);
  await pool.enqueue("flow", value, { taskId: "flow", after: tasks, retries: 0 });
  const task = await pool.enqueueAndNotify("flow", value, "box", value, { taskId: "flow" });
  arrived.payload = await task.payload();
  await signal.send(task, value);
  await task.notify("box", value);
  arrived.answer = await task.ask("box", value, HANG_MS);
  arrived.result = await task.result();

  await echo.schedule(pool, "yearly", value, { cron: "0 0 1 1 *" });
  arrived.schedule = await pool.schedulePayload("yearly");
  arrived.trigger = await (await pool.trigger("yearly")).result();

  await pool.dispatch("resident", "key", value);
  arrived.resident = await pool.ask("key", value, HANG_MS);

  await pool.reconcileEach("idle", { each: value });
  arrived.reconcile = await (await pool.resident("each")).payload();
  arrived.again = await (await pool.enqueue("again", "other")).result();

  const leftOpen = await pool.enqueue("open", value);
  await pool.complete(await token, value);
  arrived.complete = await leftOpen.result();

  const cancelled = await pool.enqueue("unserved", "other");
  await cancelled.cancel();
  await cancelled.resumeWith(value);
  arrived.resume = await cancelled.payload();
  await worker.close();
  return arrived;
}

for (const [codecName, codec] of CODECS) {
  test(`awkward values pass through a pool: ${codecName}`, LIMIT, async (context) => {
    const client = await opened(context);
    for (const [name, value] of TABLE) {
      const arrived = await passThroughPool(await client.pool(name, { codec }), value);
      for (const call in arrived) assert.deepEqual([name, call, arrived[call]], [name, call, value]);
    }
  });

  test(`awkward values pass through maps, streams and rings: ${codecName}`, LIMIT, async (context) => {
    const client = await opened(context);
    const ring = await joinRing("ring://127.0.0.1:0?timeout=60s");
    context.after(() => ring.close());
    const map = await client.map("m", { codec });
    const store = await ring.store("s", { codec });
    const stream = await client.stream("s", { codec });
    const reader = await stream.reader();
    for (const [name, value] of TABLE) {
      await map.set(name, value);
      await store.set(name, value);
      await stream.publish("t", value);
      const arrived = [map.get(name), await store.get(name), (await reader.next()).value.value];
      assert.deepEqual(arrived, [value, value, value]);
    }
  });
}

test("signals and schedules use the codecs of their kinds", LIMIT, async (context) => {
  const pool = await (await opened(context)).pool("p", { codec: json() });
  const numbers = typedJson((plain) => new Set(plain));
  const count = new TaskKind("count", { payload: numbers });
  const more = new SignalKind("more", numbers);
  await pool.work(count.handler(async (first, job) => first.size + (await more.wait(job)).size));
  await count.schedule(pool, "yearly", new Set([1]), { cron: "0 0 1 1 *" });
  const task = await pool.trigger("yearly");
  await assert.rejects(more.send(task, [2]), TypeError);
  await more.send(task, new Set([2, 3]));
  assert.equal(await task.result(), 3);
});

test("a Date is no duration", LIMIT, async (context) => {
  const client = await opened(context);
  const pool = await client.pool("p", { codec: json() });
  const map = await client.map("m", { codec: json() });
  const task = await pool.enqueue("k", 0, { notBefore: new Date() });
  for (const date of [new Date(), new Date(-1), new Date(Number.NaN)]) {
    for (const call of [
      () => pool.enqueue("k", 0, { delayMs: date }),
      () => pool.schedule("s", "k", 0, { everyMs: date }),
      () => task.result({ timeoutMs: date }),
      () => task.ask("box", 0, date),
      () => map.set("k", 0, { ttlMs: date }),
      () => client.stream("s", { maxAgeMs: date }),
    ])
      await assert.rejects(call, { name: "TypeError", message: /not (a|an invalid) Date/ }, String(call));
  }
});
